package store

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sync/errgroup"
)

// writeTables writes so many tables to L0, each over the one before.
func writeTables(t *testing.T, s *Store, count int) {
	t.Helper()
	for n := range count {
		for _, key := range []string{"y", "z"} {
			if err := s.db.Set([]byte(key), fmt.Append(nil, n), pebble.NoSync); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.db.Flush(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestOpenWaitsForNoCompaction crashes a store whose log, once written out, fills L0. Open must
// return while the compaction that follows cannot write, and that must then end with no further write.
func TestOpenWaitsForNoCompaction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := vfs.NewCrashableMem()
		s := bareStore(t, Options{FS: memory, MemTableBytes: 512 << 10})
		writeTables(t, s, l0Tables-1)
		if err := s.db.Set([]byte("z"), []byte("last"), pebble.Sync); err != nil {
			t.Fatal(err)
		}
		disk := slowDisk{memory.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 1))}), make(chan struct{}, 1)}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}

		disk.goOn <- struct{}{} // for the table of the log
		var err error
		opened := make(chan struct{})
		go func() {
			defer close(opened)
			s, err = openPebble("ledger", Options{FS: disk, MemTableBytes: 512 << 10}.withDefaults(), func(*pebble.Options) {})
		}()
		synctest.Wait()
		select {
		case <-opened:
		default:
			t.Error("Open waits for a compaction")
		}
		close(disk.goOn)
		if <-opened; err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if m := s.db.Metrics(); m.Compact.Count == 0 || m.Levels[0].Sublevels > 0 {
			t.Errorf("%d tables are left in L0 after %d compactions, expected none", m.Levels[0].Sublevels, m.Compact.Count)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
}

// TestRefusedCompactionsRun asks for more compactions at once than may run. Each must have its turn.
func TestRefusedCompactionsRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ranges = 8
		disk := slowDisk{vfs.NewMem(), make(chan struct{}, 2*ranges)}
		s := bareStore(t, Options{FS: disk, MemTableBytes: 512 << 10})
		for n := range 2 * ranges {
			disk.goOn <- struct{}{}
			if err := errors.Join(s.db.Set([]byte{'z', byte(n / 2)}, nil, pebble.NoSync), s.db.Flush()); err != nil {
				t.Fatal(err)
			}
		}
		var compactions errgroup.Group
		for n := range byte(ranges) {
			compactions.Go(func() error { return s.db.Compact(t.Context(), []byte{'z', n}, []byte{'z', n, 0}, false) })
		}
		synctest.Wait()
		if n := s.db.Metrics().Compact.NumInProgress; n < 1 || n > 2 {
			t.Errorf("%d compactions run, expected one or two", n)
		}
		close(disk.goOn)
		if err := compactions.Wait(); err != nil {
			t.Error(err)
		}
		if n := s.db.Metrics().Levels[0].TablesCount; n > 0 {
			t.Errorf("%d tables are left in L0", n)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
}
