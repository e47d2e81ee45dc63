package demo

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyAStoppedDemoIsReplaced(t *testing.T) {
	for name, test := range map[string]struct {
		isFromDemo, isRunning, replace bool
		want                           error
	}{
		"somebody's folder":                 {want: errFolderNotEmpty},
		"somebody's folder, with --replace": {replace: true, want: errFolderNotEmpty},
		"a running demo, with --replace":    {isFromDemo: true, isRunning: true, replace: true, want: errFolderInUse},
		"a stopped demo":                    {isFromDemo: true, want: errFolderNotEmpty},
		"a stopped demo, with --replace":    {isFromDemo: true, replace: true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if test.isFromDemo {
				_, lock, err := claimFolder(dir, false)
				if err != nil {
					t.Fatal(err)
				}
				defer lock.Close()
				if !test.isRunning {
					check(lock.Unlock())
				}
			}
			file := filepath.Join(dir, "keys", "a.key")
			check(os.Mkdir(filepath.Dir(file), 0o700))
			check(os.WriteFile(file, nil, 0o600))

			// The second attempt shows that a refusal leaves neither a mark nor a lock behind.
			for range 2 {
				_, lock, err := claimFolder(dir, test.replace)
				if !errors.Is(err, test.want) {
					t.Fatalf("got %v, want %v", err, test.want)
				}
				if err == nil {
					check(lock.Unlock())
				}
			}
			_, err := os.Stat(file)
			if isKept, wantKept := err == nil, test.want != nil; isKept != wantKept {
				t.Errorf("the file is kept: %t, want %t", isKept, wantKept)
			}
		})
	}
}
