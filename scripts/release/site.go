package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
)

// buildSite returns the files of the manual's site, which are the same for every target.
func buildSite() (files []file, err error) {
	dir, err := os.MkdirTemp("", "custody-release-site-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	command := exec.Command(cmp.Or(os.Getenv("GO"), "go"), "run", "./scripts/site", dir)
	command.Stderr = os.Stderr
	if err := command.Run(); err != nil {
		return nil, fmt.Errorf("building the manual's site: %w", err)
	}
	site := os.DirFS(dir)
	err = fs.WalkDir(site, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(site, name)
		files = append(files, file{name: name, mode: 0o644, data: data})
		return err
	})
	return files, err
}
