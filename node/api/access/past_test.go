package access

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// played is the part of Ledger that timelines read.
type played struct {
	Ledger
	events []*ledger.Event // by index
}

func (l played) Head() ledger.Head { return ledger.Head{Size: uint64(len(l.events))} }

func (l played) Event(index uint64) ([]byte, *ledger.Entry, *ledger.Event, error) {
	return nil, nil, l.events[index], nil
}

func (l played) EventIndex(id ledger.EventID) (uint64, bool) {
	return uint64(slices.IndexFunc(l.events, func(e *ledger.Event) bool { return e != nil && e.ID == id })), true
}

func (l played) ItemEntries(item ledger.ItemID, from uint64, use func(uint64, []byte) (bool, error)) error {
	for ; from < l.Head().Size; from++ {
		if e := l.events[from]; e != nil && slices.Contains(e.Touches(), item) {
			if more, err := use(from, nil); !more {
				return err
			}
		}
	}
	return nil
}

func TestPastAgreesWithTheRules(t *testing.T) {
	cast, _ := ledgertest.New(t, 2, ledgertest.OnVersion5).Cast(1)
	w := play.New(cast, play.Options{Seed: 1, Mix: play.Version5, StepMs: 1000})
	var l played
	var states []rules.Item
	for range 1500 {
		w.Next()
		for _, raw := range w.Ledger.Entries[len(l.events):] {
			entry, _ := ledger.DecodeEntry(raw)
			event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
			if l.events = append(l.events, event); rejection != nil {
				continue
			}
			for _, id := range event.Touches() {
				item, _ := w.Ledger.Item(id)
				states = append(states, item)
			}
		}
	}
	if !slices.ContainsFunc(states, rules.Item.Set) {
		t.Fatal("the history sets no stone")
	}
	same := func(a, b rules.Holder) bool {
		if a.Outside != nil && b.Outside != nil {
			return a.Outside.ReleasedBy == b.Outside.ReleasedBy
		}
		return a == b
	}
	var cache Cache
	for _, i := range rand.New(rand.NewPCG(1, 1)).Perm(len(states)) {
		want := states[i]
		got := cache.Past(l).Stage(want.ID, want.LastIndex)
		owners := slices.EqualFunc(got.Title, want.Title, func(a, b rules.Share) bool { return same(a.Owner, b.Owner) })
		if got.Within != want.Within || !want.Set() && (!owners || !same(got.Custody, want.Custody)) {
			t.Fatalf("after %v:\n%+v, want\n%+v", l.events[want.LastIndex].Body, got, want)
		}
	}
}
