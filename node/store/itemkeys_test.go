package store_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// A key that the filter missed would show an item as it was registered, and have a node
// judge events otherwise than the others. Keys are written before, while and after it learns.
func TestNoKeyOfAnItemIsMissed(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	trade := storetest.NewTrade(picks(5))
	opts := storetest.NewCrashable().Options()
	s := found(t, trade, opts)
	defer func() { closeStore(t, s) }()
	record := func(count int) {
		var batches []store.Batch
		for range count {
			submission := trade.Next()
			trade.Twin.Apply(trade.Now, submission)
			batches = append(batches, store.Batch{At: trade.Now, Submissions: []ledger.Submission{submission}})
		}
		applyAll(t, s, [][]store.Batch{batches})
	}
	spared := func() (count int) {
		snapshot := s.Snapshot()
		defer snapshot.Close()
		for id, want := range trade.Twin.Matters {
			if got, ok := snapshot.Matter(id); !ok || !reflect.DeepEqual(got, normalMatter(want)) {
				t.Fatalf("item %s is made of %+v, want %+v: %v", id, got, want, snapshot.Err())
			}
			if got := snapshot.Claims(id); !slices.Equal(got, trade.Twin.Standing[id]) {
				t.Fatalf("item %s has outside ids %v, want %v", id, got, trade.Twin.Standing[id])
			}
			if store.LacksMatter(s, id) {
				count++
			}
		}
		return count
	}
	record(1000)
	for _, step := range []int{7, 1 << 10} {
		closeStore(t, s)
		s = open(t, opts)
		store.LearnBy(s, step)
		for calls := 0; spared() == 0; calls++ {
			if calls > len(trade.Twin.Matters) {
				t.Fatalf("no lookup is spared after %d calls", calls)
			}
			s.LearnItemKeys()
			record(2)
		}
		record(200)
		if spared() == len(trade.Twin.Matters) {
			t.Fatal("no item of the trade has a key: this test shows nothing")
		}
	}
}
