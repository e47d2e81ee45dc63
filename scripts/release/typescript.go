package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

const typeScriptFolder = "node/client/typescript"

// packTypeScript returns the TypeScript package. npm lists its files, but does not pack them, because the bytes of
// npm's archive depend on the umask and on the version of Node.js.
func (r release) packTypeScript() (file, error) {
	var listing []byte
	for _, arguments := range [][]string{
		{"ci", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline"},
		{"run", "--silent", "build"},
		{"pack", "--dry-run", "--json", "--ignore-scripts"},
	} {
		command := exec.Command("npm", arguments...)
		command.Dir, command.Stderr = typeScriptFolder, os.Stderr
		var err error
		if listing, err = command.Output(); err != nil {
			return file{}, fmt.Errorf("npm %s in %s: %w\n%s", arguments[0], typeScriptFolder, err, listing)
		}
	}
	var packages [1]struct {
		Version string
		Files   []struct{ Path string }
	}
	if err := json.Unmarshal(listing, &packages); err != nil {
		return file{}, fmt.Errorf("the output of npm pack: %w", err)
	}

	var files []file
	for _, listed := range packages[0].Files {
		data, err := os.ReadFile(filepath.Join(typeScriptFolder, listed.Path))
		if err != nil {
			return file{}, err
		}
		if listed.Path == "package.json" { // a build between two releases has a version of its own
			data = bytes.Replace(data, fmt.Appendf(nil, `"version": %q`, packages[0].Version), fmt.Appendf(nil, `"version": %q`, r.version[1:]), 1)
		}
		files = append(files, file{name: listed.Path, mode: 0o644, data: data})
	}
	name := fmt.Sprintf("%s_%s_typescript.tgz", product, r.version[1:])
	return file{name: name, data: gzipped(r.tar(under("package", files)))}, nil
}
