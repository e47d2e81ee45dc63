package store

import (
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// A node asks for the root of a new size every second. Those rows must neither fill its
// memory nor push out the full rows that proofs need.
func TestRootsOfManySizesLeaveLittleInTheCache(t *testing.T) {
	suitetest.NeedLong(t)
	s := bareStore(t, Options{FS: vfs.NewMem()})
	defer s.Close()
	var frontier merkle.Frontier
	var full *merkle.Row
	for size := uint64(1); size <= hashesMax+2*fullRowsMax; size++ {
		frontier.Append(merkle.LeafHash(entryKey(size)), func(level uint8, at uint64, h merkle.Hash) {
			if err := s.db.Set(treeKey(level, at), h[:], pebble.NoSync); err != nil {
				t.Fatal(err)
			}
		})
		if root, err := s.rootAt(size); err != nil || root != frontier.Root() {
			t.Fatalf("size %d has root %s, expected %s: %v", size, root, frontier.Root(), err)
		}
		if size == hashesMax {
			full, _ = s.tree.row(s.reading(), 0, 0, hashesMax)
		}
	}
	if kept := len(s.tree.edge.recent) + len(s.tree.edge.older); kept > edgeRowsMax {
		t.Errorf("%d rows of edges are kept, expected at most %d", kept, edgeRowsMax)
	}
	if again, err := s.tree.row(s.reading(), 0, 0, hashesMax); err != nil || again != full {
		t.Errorf("a full row was read again: %v", err)
	}
}
