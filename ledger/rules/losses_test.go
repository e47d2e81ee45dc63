package rules_test

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestLossesWithinAGroup: who had an item only between two events of one submission lost it
// too, by the entry that took it.
func TestLossesWithinAGroup(t *testing.T) {
	w := newWorld(t)
	a, b := w.dealer(), w.dealer()
	item := w.stone(a)
	offer := w.do(a.id, w.offerOf(item, b, custodyv1.Mode_MODE_SALE), a.key)
	grouped := func(position uint32, body any) ledger.Candidate {
		e := w.event(b.id, body)
		e.Group = &custodyv1.Group{Id: make([]byte, 16), Position: position, Count: 2}
		return w.candidate(e, b.key)
	}
	bought := grouped(0, w.accept(item, offer))
	sold := grouped(1, &custodyv1.Release{Item: &custodyv1.ItemRef{Item: item[:], Prev: bought.ID[:]}, Reason: custodyv1.OutsideReason_OUTSIDE_REASON_SOLD, Country: "US"})

	s := w.Sequencer()
	outcome, appended := s.Append(ledger.Submission{bought, sold}, w.Now)
	if outcome.Rejection != nil {
		t.Fatal(outcome.Rejection)
	}
	want := []rules.Loss{
		{Item: item, Party: a.id, Index: appended[0].Entry.Index, Owned: true},
		{Item: item, Party: b.id, Index: appended[1].Entry.Index, Owned: true},
	}
	if got := s.Changes().Losses; !slices.Equal(got, want) {
		t.Fatalf("losses %+v, want %+v", got, want)
	}
}
