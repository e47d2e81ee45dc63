package main

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// flipEachPage flips a bit in the first byte of each page of a bbolt file but the first two, and so in its root page.
func flipEachPage(path string) {
	content := must(os.ReadFile(path))
	for at := 2 * os.Getpagesize(); at < len(content); at += os.Getpagesize() {
		content[at] ^= 1
	}
	must(0, os.WriteFile(path, content, 0o600))
}

// A start and the doctor give one diagnosis and one next step, which never counts on other nodes, and which works.
func TestLoneNodeIsToldItsWayBack(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	const keepsLedger, fromBackup = "recover prepare", "recover prepare --from BACKUP"
	for name, c := range map[string]struct {
		harm      func(n *loneNode)
		diagnosis string
		step      string
	}{
		"a bit of raft.db flips":    {func(n *loneNode) { flipEachPage(n.path("data/raft/raft.db")) }, "raft.db is damaged", keepsLedger},
		"raft.db is cut short":      {func(n *loneNode) { must(0, os.Truncate(n.path("data/raft/raft.db"), 9000)) }, "raft.db is damaged", keepsLedger},
		"raft.db is missing":        {func(n *loneNode) { must(0, os.Remove(n.path("data/raft/raft.db"))) }, "its raft log is gone", keepsLedger},
		"the WAL's list is damaged": {func(n *loneNode) { flipEachPage(n.path("data/raft/raft-journal/wal-meta.db")) }, "wal-meta.db is damaged", keepsLedger},
		"the ledger is damaged": {func(n *loneNode) {
			for _, table := range must(filepath.Glob(n.path("data/ledger/*.sst"))) {
				must(0, os.Truncate(table, 10))
			}
		}, "Move the data folder", fromBackup},
		"the ledger lacks what was signed": {func(n *loneNode) {
			note := n.path("identity/signed.json")
			must(0, os.WriteFile(note, bytes.Replace(must(os.ReadFile(note)), []byte(`"size": 1`), []byte(`"size": 2`), 1), 0o600))
		}, "newest writes are damaged", fromBackup},
		"the folder is lost": {func(n *loneNode) { must(0, os.RemoveAll(n.path("data"))) }, "no data folder", fromBackup},
	} {
		t.Run(name, func(t *testing.T) {
			n := foundLoneNode(t)
			process := n.start(io.Discard)
			n.awaitMetric(`custody_final_size 1`)
			n.run(0, "backup -c node.yaml --to BACKUP")
			must(0, process.Process.Signal(syscall.SIGTERM))
			wantExit(t, process, 0)
			n.run(0, "doctor -c node.yaml")

			c.harm(n)
			for _, command := range []string{"doctor", "run"} {
				said := n.run(1, command+" -c node.yaml")
				has := func(part string) bool { return strings.Contains(said, part) }
				isMisleading := slices.ContainsFunc([]string{"rejoin", "other nodes", "other associations", "start it with", "panic"}, has)
				if !has(c.diagnosis) || !has("`custodyd "+c.step+"`") || isMisleading {
					t.Errorf("%s says:\n%s", command, said)
				}
			}
			if c.diagnosis == "Move the data folder" {
				must(0, os.Rename(n.path("data"), n.path("data.damaged")))
			}
			n.run(0, c.step+" --no-checkpoint -c node.yaml")
		})
	}
}
