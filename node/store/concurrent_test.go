package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// TestConcurrentReaders reads snapshots while entries are applied. Each must be
// the state after one of the applies, and after none older than the last that had returned.
func TestConcurrentReaders(t *testing.T) {
	trade := storetest.NewTrade(picks(12))
	steps := script(trade, 40, 8)
	opts := storetest.NewCrashable().Options()
	opts.MemTableBytes = 64 << 10
	s := found(t, trade, opts)
	roots := map[uint64]merkle.Hash{}
	for _, st := range steps {
		roots[st.size] = st.root
	}
	done := make(chan struct{})
	var readers sync.WaitGroup
	for range 3 {
		readers.Go(func() {
			for {
				select {
				case <-done:
					return
				default:
				}
				if err := readSnapshot(s, trade.Twin, roots); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for _, st := range steps[1:] {
		if _, err := s.Apply(st.position, st.batches); err != nil {
			t.Fatal(err)
		}
		if err := readSnapshot(s, trade.Twin, roots); err != nil {
			t.Error(err)
		}
	}
	close(done)
	readers.Wait()
	closeStore(t, s)
}

func readSnapshot(s *store.Store, twin *storetest.Twin, roots map[uint64]merkle.Hash) error {
	before, _ := s.Head()
	snapshot := s.Snapshot()
	defer snapshot.Close()
	size := snapshot.Size()
	if size < before {
		return fmt.Errorf("a snapshot of size %d, taken of a ledger of %d", size, before)
	}
	if want, ok := roots[size]; !ok || snapshot.Root() != want {
		return fmt.Errorf("a snapshot of size %d has root %s", size, snapshot.Root())
	}
	if root, err := merkle.RootAt(snapshot, size); err != nil || root != snapshot.Root() {
		return fmt.Errorf("tree of size %d: %s, %w", size, root, err)
	}
	last, err := snapshot.Entry(size - 1)
	if err != nil || !bytes.Equal(last, twin.Entries[size-1]) {
		return fmt.Errorf("last entry of %d: %w", size, err)
	}
	for _, id := range twin.ItemsWhere(func(i rules.Item) bool { return i.Registered < size }) {
		if _, ok := snapshot.Item(id); !ok {
			return fmt.Errorf("item %s is missing at size %d", id, size)
		}
	}
	return snapshot.Err()
}

// TestASnapshotOutlivesThoseItSharesWith closes its neighbours, twice each, and lets the ledger grow.
func TestASnapshotOutlivesThoseItSharesWith(t *testing.T) {
	trade := storetest.NewTrade(picks(12))
	steps := script(trade, 12, 8)
	s := found(t, trade, storetest.NewCrashable().Options())
	defer closeStore(t, s) // Pebble refuses to close while a snapshot of its own is open
	for _, st := range steps[1:] {
		first, kept, last := s.Snapshot(), s.Snapshot(), s.Snapshot()
		defer kept.Close()
		if err := errors.Join(first.Close(), first.Close()); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Apply(st.position, st.batches); err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(last.Close(), last.Close()); err != nil {
			t.Fatal(err)
		}
		if entry, err := kept.Entry(kept.Size() - 1); err != nil || !bytes.Equal(entry, trade.Twin.Entries[kept.Size()-1]) {
			t.Fatalf("last entry of %d: %v", kept.Size(), err)
		}
	}
	if err := s.Snapshot().Close(); err != nil {
		t.Fatal(err)
	}
}

// TestSnapshotsKeepTheirItems reads every item in old and new snapshots in turn, which
// share one cache.
func TestSnapshotsKeepTheirItems(t *testing.T) {
	trade := storetest.NewTrade(picks(12))
	s := found(t, trade, storetest.NewCrashable().Options())
	defer closeStore(t, s)
	taken := map[*store.Snapshot]map[ledger.ItemID]ledger.EventID{}
	for index := range uint64(40) {
		submissions := []ledger.Submission{trade.Next(), trade.Next(), trade.Next(), trade.Next()}
		trade.Twin.Apply(trade.Now, submissions...)
		if _, err := s.Apply(at(index+1), []store.Batch{{At: trade.Now, Submissions: submissions}}); err != nil {
			t.Fatal(err)
		}
		last := map[ledger.ItemID]ledger.EventID{}
		items := trade.Twin.ItemsWhere(func(i rules.Item) bool { last[i.ID] = i.Last; return true })
		newest := s.Snapshot()
		defer newest.Close()
		taken[newest] = last
		for snapshot, want := range taken {
			for _, id := range items {
				if item, _ := snapshot.Item(id); item.Last != want[id] {
					t.Fatalf("at size %d of %d, item %s ends with %s, expected %s", snapshot.Size(), newest.Size(), id, item.Last, want[id])
				}
			}
		}
	}
}
