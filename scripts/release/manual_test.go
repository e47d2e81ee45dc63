package main

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"path"
	"regexp"
	"testing"
)

func TestArchiveHasTheWholeManual(t *testing.T) {
	t.Chdir("../..")
	var b build
	if err := b.readManuals(); err != nil {
		t.Fatal(err)
	}
	packed := b.zip(b.manuals)
	archive, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	if err != nil {
		t.Fatal(err)
	}
	require := func(name, source string) {
		if _, err := fs.Stat(archive, name); err != nil {
			t.Errorf("the archive lacks %s, which %s needs; add it to manualFiles", name, source)
		}
	}
	err = fs.WalkDir(os.DirFS("."), "docs", func(name string, _ fs.DirEntry, err error) error {
		require(name, "the manual")
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	relativeLink := regexp.MustCompile(`\]\(([\w./-]+)[#)]`)
	for _, page := range b.manuals {
		if path.Ext(page.name) != ".md" {
			continue
		}
		for _, link := range relativeLink.FindAllStringSubmatch(string(page.data), -1) {
			require(path.Join(path.Dir(page.name), link[1]), page.name)
		}
	}
}
