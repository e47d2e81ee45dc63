// Package policies builds the shipped screening rule files into the program.
package policies

import (
	"embed"
	"io/fs"
	"strings"
)

//go:embed *.yaml
var files embed.FS

// Names returns the names of the rule files, sorted and without their extension.
func Names() []string {
	names, _ := fs.Glob(files, "*.yaml") // the pattern is valid
	for i, name := range names {
		names[i] = strings.TrimSuffix(name, ".yaml")
	}
	return names
}

// Read returns a rule file by its name, with or without the extension, or nil if there is none.
func Read(name string) []byte {
	content, _ := files.ReadFile(strings.TrimSuffix(strings.ToLower(name), ".yaml") + ".yaml")
	return content
}
