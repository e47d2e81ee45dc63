package store

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Entries and leaves are written once: their files leave L0 as they are, and the rest stays there.
func TestOrderedFilesAreMovedNotRewritten(t *testing.T) {
	const flushes, each = 4, 1000
	s := bareStore(t, Options{FS: vfs.NewMem(), MemTableBytes: 512 << 10})
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	defer s.Close()
	value := func(index uint64) []byte {
		hash := sha256.Sum256(fmt.Append(nil, index))
		return hash[:]
	}
	for index := range uint64(flushes * each) {
		for _, key := range [][]byte{entryKey(index), treeKey(0, index), treeKey(1, index/each), append([]byte{prefixEvent}, value(index)...)} {
			check(s.db.Set(key, value(index), pebble.NoSync))
		}
		if (index+1)%each == 0 {
			check(s.db.Flush())
			s.mover.start(s.db, s.failure)
			s.mover.running.Wait()
		}
	}
	check(s.Err())
	metrics := s.db.Metrics()
	if moves := metrics.Compact.MoveCount; moves < 2*flushes || metrics.Compact.Count != moves || metrics.Levels[0].Sublevels < flushes {
		t.Errorf("%d flushes: %d moves of %d compactions, %d sublevels in L0", flushes, moves, metrics.Compact.Count, metrics.Levels[0].Sublevels)
	}
	for index := range uint64(flushes * each) {
		if got, err := (reading{from: s.db}).entry(index); err != nil || !bytes.Equal(got, value(index)) {
			t.Fatalf("entry %d: %x, %v", index, got, err)
		}
	}
}
