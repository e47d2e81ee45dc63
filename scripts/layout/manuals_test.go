package layout

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	designLinesMax = 90
	designBytesMax = 9000
	mainLinesMax   = 3000
)

var diaryTable = regexp.MustCompile(`(?im)^\|(.*\|)? *(before|was) *\| *(now|after) *\|`)

// texts gives the manuals and the hand-written Go of the product, by path.
func texts(t *testing.T) map[string]string {
	root, found := os.DirFS(moduleRoot(t)), map[string]string{}
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case entry.IsDir() && slices.Contains([]string{".git", "bin", "testdata", "node_modules"}, entry.Name()):
			return fs.SkipDir
		case strings.HasSuffix(name, "_test.go"), strings.HasSuffix(name, ".pb.go"):
		case path.Ext(name) == ".md", path.Ext(name) == ".go":
			text, err := fs.ReadFile(root, name)
			found[name] = string(text)
			return err
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestManualsAreShortAndOfToday(t *testing.T) {
	for name, text := range texts(t) {
		if lines := strings.Count(text, "\n"); path.Base(name) == "DESIGN.md" && (lines > designLinesMax || len(text) > designBytesMax) {
			t.Errorf("%s has %d lines and %d bytes, at most %d and %d; give its reference tables a page of their own", name, lines, len(text), designLinesMax, designBytesMax)
		}
		if row := diaryTable.FindString(text); row != "" {
			t.Errorf("%s compares with the past (%s); say what holds today", name, row)
		}
	}
}

func TestMainPackagesAreSmall(t *testing.T) {
	lines := map[string]int{}
	for name, text := range texts(t) {
		if path.Ext(name) == ".go" && strings.Contains("\n"+text, "\npackage main\n") {
			lines[path.Dir(name)] += strings.Count(text, "\n")
		}
	}
	for dir, n := range lines {
		if n > mainLinesMax {
			t.Errorf("package main of %s has %d lines, at most %d; move a group of commands into a package", dir, n, mainLinesMax)
		}
	}
}
