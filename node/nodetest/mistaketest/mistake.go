// Package mistaketest builds this module with a deliberate mistake, to show that a test
// finds it. The go command's -overlay flag swaps the edited files in, so the
// product has no switches and the working tree is not touched.
package mistaketest

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Edit replaces Old by New in File, a path from the module's root. Old must occur there
// exactly once.
type Edit struct{ File, Old, New string }

// Overlay returns the flag that makes `go build` or `go test` apply the edits. It is valid
// until the test ends. The test fails if an edit no longer fits the code.
func Overlay(tb testing.TB, edits ...Edit) string {
	tb.Helper()
	root, replace := Root(tb), map[string]string{}
	for _, edit := range edits {
		original := filepath.Join(root, edit.File)
		from, edited := replace[original]
		if !edited {
			from = original
		}
		source, err := os.ReadFile(from)
		if err != nil {
			tb.Fatal(err)
		}
		if count := strings.Count(string(source), edit.Old); count != 1 {
			tb.Fatalf("%s contains %q %d times, expected once; adapt the mistake to the code", edit.File, edit.Old, count)
		}
		replace[original] = write(tb, filepath.Base(original), []byte(strings.Replace(string(source), edit.Old, edit.New, 1)))
	}
	overlay, err := json.Marshal(struct{ Replace map[string]string }{replace})
	if err != nil {
		tb.Fatal(err)
	}
	return "-overlay=" + write(tb, "overlay.json", overlay)
}

// Root returns the module's root folder.
func Root(tb testing.TB) string {
	tb.Helper()
	output, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		tb.Fatalf("go env GOMOD: %v", err)
	}
	return filepath.Dir(strings.TrimSpace(string(output)))
}

func write(tb testing.TB, name string, content []byte) string {
	tb.Helper()
	path := filepath.Join(tb.TempDir(), name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		tb.Fatal(err)
	}
	return path
}
