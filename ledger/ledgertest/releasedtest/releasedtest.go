// Package releasedtest holds what released versions wrote: small ledgers of made-up
// parties, with a file of every kind that the programs of a version make. What they
// wrote must open for ever. testdata has a folder for each version, with a README;
// the scripts in scripts/released make them.
package releasedtest

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"embed"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

//go:embed testdata/*/*.tar.gz
var archives embed.FS

// Versions lists the versions by the commits that they were built from.
func Versions(t testing.TB) []string {
	t.Helper()
	folders, err := archives.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	var commits []string
	for _, f := range folders {
		commits = append(commits, f.Name())
	}
	return commits
}

// The archives of a version. All have the nodes as node/nodetest/localnet lays them out:
// genesis.json, and for each node a folder with identity, data and custodyd.yaml.
const (
	// Ledger has three nodes that ended well, and every other kind of file.
	Ledger = "ledger"
	// Killed has the nodes as they were some time before, ended with SIGKILL in the
	// middle of an import: part of the entries lies in raft's log only. Only 652f64c has one.
	Killed = "killed"
	// Kept has books on rules version 4 with corrections that the ledger lacks. Only 10cfb50d has one.
	Kept = "kept"
)

// Unpack writes an archive of a version into a folder that is there.
func Unpack(t testing.TB, commit, archive, dir string) {
	t.Helper()
	packed, err := archives.ReadFile("testdata/" + commit + "/" + archive + ".tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	unzipped, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	files := tar.NewReader(unzipped)
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		if err == nil {
			err = write(root, header, files)
		}
		if err != nil {
			t.Fatalf("unpack %s of %s: %v", archive, commit, err)
		}
	}
}

func write(root *os.Root, header *tar.Header, content io.Reader) error {
	name, mode := filepath.Clean(filepath.FromSlash(header.Name)), header.FileInfo().Mode().Perm()
	if header.Typeflag == tar.TypeDir {
		return root.MkdirAll(name, mode)
	}
	f, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Close())
}

// Results is what the programs of the version made of its files.
type Results struct {
	Commit string `json:"commit"`
	// Size and Root are of the ledger in Ledger.
	Size uint64 `json:"size"`
	Root string `json:"root"`
	// Audited is how many entries verified.state remembers.
	Audited uint64 `json:"audited"`
	Killed  struct {
		Stored []uint64 `json:"stored"` // entries in each node's store
		Size   uint64   `json:"size"`   // with those that raft held
		Root   string   `json:"root"`
	} `json:"killed"`
	// Names are the ids of parties, items and events in Ledger, by what the script
	// that made them calls them.
	Names   map[string]string `json:"names"`
	Results []Result          `json:"results"`
}

// Result is what custody said in JSON, without sentences for people.
type Result struct {
	// Kind is "file" if no node was needed, and "read" if they were asked.
	Kind      string          `json:"kind"`
	Arguments []string        `json:"arguments"` // paths count from the archive's folder
	Output    json.RawMessage `json:"output"`
}

// ReadResults reads the results in a folder that Unpack wrote.
func ReadResults(t testing.TB, dir string) Results {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(dir, "results.json"))
	if err != nil {
		t.Fatal(err)
	}
	var r Results
	if err := json.Unmarshal(b, &r); err != nil {
		t.Fatal(err)
	}
	return r
}
