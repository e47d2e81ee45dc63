// Command site builds the manual as a web site with search, which also works offline from a folder.
//
//	go run ./scripts/site FOLDER
//
// It runs in the repository's root, needs mdbook, and fails if the site has a broken link.
package main

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// book has mdbook's configuration, and our additions to its theme.
//
//go:embed book
var book embed.FS

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "site: expected the folder to write, such as bin/site")
		os.Exit(2)
	}
	if err := build(os.DirFS("."), os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "site:", err)
		os.Exit(1)
	}
}

// build replaces the content of a folder with the site of a repository.
func build(repository fs.FS, folder string) error {
	if _, err := exec.LookPath("mdbook"); err != nil {
		return errors.New("mdbook is not on PATH; install version 0.5, for example from conda-forge")
	}
	sources, err := collect(repository)
	if err != nil {
		return err
	}
	work, err := os.MkdirTemp("", "custody-site-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	if err := stage(work, sources); err != nil {
		return err
	}
	if folder, err = filepath.Abs(folder); err != nil {
		return err
	}

	// mdbook only warns of text that it takes for an HTML tag, although readers would miss that text.
	printed, err := exec.Command("mdbook", "build", work, "--dest-dir", folder).CombinedOutput()
	if err != nil || strings.Contains(string(printed), "WARN") {
		return fmt.Errorf("mdbook did not build the site cleanly:\n%s", printed)
	}
	return checkLinks(os.DirFS(folder))
}

// stage writes mdbook's input to a folder.
func stage(folder string, sources map[string][]byte) error {
	settings, err := fs.Sub(book, "book")
	if err != nil {
		return err
	}
	if err := os.CopyFS(folder, settings); err != nil {
		return err
	}
	for name, content := range sources {
		file := filepath.Join(folder, "src", filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
