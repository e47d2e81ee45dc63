package raftlog

import (
	"path/filepath"
	"testing"

	wal "github.com/hashicorp/raft-wal"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// A node whose WAL had a full file and no next one when the power went stores what
// raft gives it, at this start and at each later one.
func TestJournalAfterPowerCutAtRotation(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	for name, cut := range map[string]func(*wal.WAL, uint64) error{"full": fillUp, "newest removed": removeNewest} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			log, err := openForTest(t, dir)
			if err != nil {
				t.Fatal(err)
			}
			if err := log.Close(); err != nil {
				t.Fatal(err)
			}
			last := cutBeforeRotation(t, filepath.Join(dir, WALDir), walFileBytes, 1<<20, cut)
			for range 3 {
				log, err := openForTest(t, dir)
				if err != nil {
					t.Fatal(err)
				}
				if got := len(contents(t, log.Logs)); got != int(last) {
					t.Errorf("%d entries are left of %d", got, last)
				}
				if err := log.Logs.StoreLogs(commands(last+1, last+1)); err != nil {
					t.Errorf("the next entry: %v", err)
				}
				last++
				if err := log.Close(); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}
