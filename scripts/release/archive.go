package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
)

// file is one member of an archive. The name of a folder ends with a slash.
type file struct {
	name  string
	mode  fs.FileMode
	owner int
	data  []byte
}

// readFiles reads the regular files that match patterns, in a fixed order.
func readFiles(dir string, mode fs.FileMode, patterns ...string) (files []file, err error) {
	tree := os.DirFS(dir)
	for _, pattern := range patterns {
		names, err := fs.Glob(tree, pattern)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if info, err := fs.Stat(tree, name); err == nil && info.IsDir() {
				continue
			}
			data, err := fs.ReadFile(tree, name)
			if err != nil {
				return nil, err
			}
			files = append(files, file{name: name, mode: mode, data: data})
		}
	}
	return files, nil
}

func under(dir string, files []file) []file {
	files = slices.Clone(files)
	for i := range files {
		files[i].name = dir + "/" + files[i].name
	}
	return files
}

// withFolders sorts files, and adds the folders that they lie in.
func withFolders(files []file) []file {
	all := slices.Clone(files)
	for _, f := range files {
		for i, r := range f.name {
			if r == '/' {
				all = append(all, file{name: f.name[:i+1], mode: 0o755})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b file) int { return strings.Compare(a.name, b.name) })
	return slices.CompactFunc(all, func(a, b file) bool { return a.name == b.name })
}

func (r release) tar(files []file) []byte {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, f := range withFolders(files) {
		check(w.WriteHeader(&tar.Header{
			Name: f.name, Mode: int64(f.mode), Uid: f.owner, Gid: f.owner, Size: int64(len(f.data)), ModTime: r.time,
			Format: tar.FormatGNU, // dpkg does not read PAX
		}))
		write(w, f.data)
	}
	check(w.Close())
	return archive.Bytes()
}

func (r release) zip(files []file) []byte {
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for _, f := range files {
		header := &zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: r.time}
		header.SetMode(f.mode)
		member, err := w.CreateHeader(header)
		check(err)
		write(member, f.data)
	}
	check(w.Close())
	return archive.Bytes()
}

func gzipped(data []byte) []byte {
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	write(w, data)
	check(w.Close())
	return compressed.Bytes()
}

// object is a JSON object; its keys are written in sorted order.
type object = map[string]any

func jsonOf(value any) []byte {
	text, err := json.MarshalIndent(value, "", "  ")
	check(err)
	return append(text, '\n')
}

func write(w io.Writer, data []byte) {
	_, err := w.Write(data)
	check(err)
}

// check is for writes to memory, which fail only by a mistake of this program.
func check(err error) {
	if err != nil {
		panic(err)
	}
}
