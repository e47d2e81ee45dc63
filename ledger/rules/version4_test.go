package rules_test

import (
	"maps"
	"reflect"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// fixHistory checks the properties of amendments, downgrades, voided sales and removals on one random history.
// Examples of each rule are in ledgertest/testdata/version4.txt.
type fixHistory struct {
	*testing.T
	before, after *rules.Memory
	members       map[ledger.ItemID]map[ledger.PartyID]bool // all who owned or held the item, or what it was made of
	released      map[ledger.ItemID]rules.Item              // as it was before its last release
	seen          map[string]int
}

func TestVersion4Properties(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	cast, _ := ledgertest.New(t, 2, ledgertest.OnVersion4).Cast(1)
	mix := play.Version4
	mix.Sales = 20
	mix.Outside = 10
	mix.Incidents = 12
	mix.Fixes = 30
	seen := map[string]int{}
	for seed := range uint64(60) {
		w := play.New(cast, play.Options{Seed: seed, Mix: mix, StepMs: 3_600_000})
		h := fixHistory{
			T: t, after: w.Ledger.Memory, seen: seen,
			members: map[ledger.ItemID]map[ledger.PartyID]bool{}, released: map[ledger.ItemID]rules.Item{},
		}
		for n := range 80 {
			h.before = h.after.Clone()
			step := w.Next()
			if step.Got == nil {
				h.check(step.Submission[0].Event)
			} else {
				h.same("the items after a refusal", h.after.Items, h.before.Items)
				h.same("the matter after a refusal", h.after.Matters, h.before.Matters)
			}
			if t.Failed() {
				t.Fatalf("seed %d, step %d: %s", seed, n, step.Action)
			}
		}
	}
	for _, kind := range []string{"amendment", "downgrade", "seller's downgrade", "voided sale", "removal"} {
		if seen[kind] == 0 {
			t.Errorf("no history has a recorded %s: %v", kind, seen)
		}
	}
}

func (h fixHistory) same(what string, got, want any) {
	h.Helper()
	if !reflect.DeepEqual(got, want) {
		h.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func (h fixHistory) check(e *ledger.Event) {
	defer h.noteMembers(e)
	if len(e.Items) == 0 {
		return
	}
	id := e.Items[0].Item
	item := h.before.Items[id]
	switch b := e.Body.(type) {
	case *custodyv1.Release:
		h.released[id] = item
	case *custodyv1.Amend:
		h.checkFix("amendment", item)
		h.same("the members who had amended goods", h.members[id], map[ledger.PartyID]bool{e.Party: true})
	case *custodyv1.Downgrade:
		if buyer := item.Owner().Outside; buyer != nil {
			h.checkFix("seller's downgrade", item)
			h.same("the seller", buyer.ReleasedBy, e.Party)
		} else {
			h.checkFix("downgrade", item)
			h.same("the owner", item.Owner().Party, e.Party)
		}
	case *custodyv1.Reenter:
		if b.NeverLeft {
			want := h.released[id]
			if item.Owner().Outside == nil { // the owners of lent goods may have agreed on new shares
				want.Title = item.Title
			}
			h.checkFix("voided sale", want)
			h.same("the matter", h.after.Matters[id], h.before.Matters[id])
		}
	case *custodyv1.Transform:
		if b.LineRemoval != nil {
			h.checkFix("removal", item)
		}
		if b.LineRemoval != nil && len(b.Outputs) > 0 {
			h.same("the book", bookOfBill(h.after.Matters[id])+h.after.Matters[e.Outputs()[0]].Book(), bookOfBill(h.before.Matters[id]))
		}
	}
}

func bookOfBill(m rules.Matter) (book uint64) {
	for _, line := range m.Bill {
		book += line.Book()
	}
	return book
}

// checkFix checks that the event leaves its item with the custody and title of want, lifts no stop, and changes
// neither stopped goods nor any but its own item and that item's parts.
func (h fixHistory) checkFix(kind string, want rules.Item) {
	h.seen[kind]++
	got := h.after.Items[want.ID]
	h.same("custody and title", []any{got.Custody, got.Title}, []any{want.Custody, want.Title})
	stops := func(i rules.Item) []any {
		return []any{i.Status, i.Within, i.Stolen, i.Lost, i.Damaged, i.Holds, i.Disputes}
	}
	for id, old := range h.before.Items {
		h.same("the stops", stops(h.after.Items[id]), stops(old))
		other := id != want.ID && old.Within != want.ID
		if other || old.Stolen || old.Lost {
			h.same("another or a missing item", h.after.Items[id], old)
		}
		if other || old.Stolen || old.Lost || len(old.Holds)+len(old.Disputes) > 0 {
			h.same("other or stopped matter", h.after.Matters[id], h.before.Matters[id])
			h.same("its numbers", h.after.Claims(id), h.before.Claims(id))
		}
	}
}

func (h fixHistory) noteMembers(e *ledger.Event) {
	for _, id := range e.Outputs() {
		h.members[id] = map[ledger.PartyID]bool{}
		for _, input := range e.Items {
			maps.Copy(h.members[id], h.members[input.Item])
		}
	}
	for _, id := range e.Touches() {
		item := h.after.Items[id]
		h.members[id][item.Custody.Party] = true
		for _, share := range item.Title {
			h.members[id][share.Owner.Party] = true
		}
		delete(h.members[id], ledger.PartyID{}) // somebody outside
	}
}
