package store

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// slowDisk does not get on with writing tables out until it is told to.
type slowDisk struct {
	vfs.FS
	goOn chan struct{}
}

func (d slowDisk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if strings.HasSuffix(name, ".sst") {
		<-d.goOn
	}
	return d.FS.Create(name, category)
}

// bareStore is Pebble with no ledger in it.
func bareStore(t *testing.T, opts Options) *Store {
	t.Helper()
	opts = opts.withDefaults()
	if err := opts.FS.MkdirAll("ledger", 0o755); err != nil {
		t.Fatal(err)
	}
	s, err := openPebble("ledger", opts, func(p *pebble.Options) { p.ErrorIfExists = true })
	if err != nil {
		t.Fatal(err)
	}
	s.state.Store(&state{})
	return s
}

// TestRestWaitsForItself: a store that rests on a slow disk begins nothing more until what
// it began is out. Each table more would take one of four places, and then appends wait.
func TestRestWaitsForItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := slowDisk{vfs.NewMem(), make(chan struct{})}
		s := bareStore(t, Options{FS: disk, MemTableBytes: 512 << 10})
		if err := s.db.Set([]byte("z"), make([]byte, s.flushBytes), pebble.NoSync); err != nil {
			t.Fatal(err)
		}
		for range 3 {
			s.FlushIdle()
			synctest.Wait()
		}
		if n := s.db.Metrics().MemTable.Count; n != 2 {
			t.Errorf("%d tables in memory, want the one that is written out and the next", n)
		}
		close(disk.goOn)
		synctest.Wait()
		if n := s.db.Metrics().MemTable.Count; n != 1 {
			t.Errorf("%d tables in memory after one was written out", n)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
}

// TestPausesStartNoCompaction writes a third of what L0 takes, with a pause after
// every little. Without pauses that is too little for a compaction, and so it must be with them.
func TestPausesStartNoCompaction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := bareStore(t, Options{FS: vfs.NewMem(), MemTableBytes: 512 << 10})
		for range l0Tables / 3 * flushPart {
			if err := s.db.Set([]byte("z"), make([]byte, s.flushBytes), pebble.NoSync); err != nil {
				t.Fatal(err)
			}
			s.FlushIdle()
			synctest.Wait()
		}
		if m := s.db.Metrics(); m.Compact.Count > 0 || m.Flush.Count < l0Tables/2 {
			t.Errorf("%d compactions after %d tables, expected none after at least %d", m.Compact.Count, m.Flush.Count, l0Tables/2)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
}
