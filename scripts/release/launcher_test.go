//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestLaunchScriptFindsTheProgramBesideIt(t *testing.T) {
	for _, system := range []string{"darwin", "linux"} {
		dir := filepath.Join(t.TempDir(), "Gems & Gold #1")
		check(os.Mkdir(dir, 0o700))
		launcher := launchers(system)[0]
		for _, f := range []file{launcher, {name: "custody", mode: 0o755, data: []byte("#!/bin/sh\necho \"$@\"\n")}} {
			check(os.WriteFile(filepath.Join(dir, f.name), f.data, f.mode))
		}
		if out, err := exec.Command(filepath.Join(dir, launcher.name)).CombinedOutput(); err != nil || string(out) != "open --launch\n" {
			t.Errorf("%s: %q, %v", launcher.name, out, err)
		}
	}
}
