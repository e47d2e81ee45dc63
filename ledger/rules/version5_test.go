package rules_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Examples of each rule are in ledgertest/testdata/version5.txt.
func TestUndoRestoresTheRecord(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	cast, _ := ledgertest.New(t, 2, ledgertest.OnVersion5).Cast(1)
	undosInPieces := 0
	for seed := range uint64(30) {
		w := play.New(cast, play.Options{Seed: seed, Mix: play.Version5, StepMs: 1000})
		stateBefore := map[ledger.EventID]*rules.Memory{}
		for range 120 {
			before := w.Ledger.Memory.Clone()
			step := w.Next()
			if step.Got != nil {
				continue
			}
			event := step.Submission[0].Event
			stateBefore[event.ID] = before
			if amend, ok := event.Body.(*custodyv1.Amend); !ok || amend.Goods != nil {
				continue
			}
			undosInPieces += len(event.Items) - 1
			for _, ref := range event.Items {
				got, want := recordOf(w.Ledger.Memory, ref.Item), recordOf(stateBefore[ref.Prev], ref.Item)
				if !reflect.DeepEqual(got, want) {
					t.Fatalf("seed %d: got %+v, want %+v", seed, got, want)
				}
			}
		}
	}
	if undosInPieces == 0 {
		t.Error("no history undoes the restatement of a set item")
	}
}

// recordOf returns the state of an item, without what tells of its last entries and without lapsed offers.
func recordOf(state *rules.Memory, id ledger.ItemID) []any {
	item := state.Items[id]
	item.Last, item.LastIndex, item.Occurred = ledger.EventID{}, 0, 0
	item.Revisions, item.Offers = nil, nil
	claims := map[rules.OutsideID]bool{}
	for _, claim := range state.Claims(id) {
		claims[claim] = true
	}
	return []any{item, state.Matters[id], claims}
}

func TestRestatementReachesAsDeepAsADocument(t *testing.T) {
	l := ledgertest.New(t, 1, ledgertest.OnVersion5)
	shop := l.Admit(l.Founders[0], custodyv1.Role_ROLE_RETAILER)
	nested := []ledger.ItemID{l.Register(shop, ledgertest.Stone())}
	for depth := 1; depth <= ledger.NestingMax+1; depth++ {
		nested = append(nested, ledger.NewItemID(l.Do(shop, &custodyv1.Transform{
			Process: custodyv1.Process_PROCESS_ASSEMBLE,
			Inputs:  []*custodyv1.ItemRef{l.Ref(nested[depth-1])},
			Outputs: []*custodyv1.Output{{Form: custodyv1.Form_FORM_PIECE}},
		}), 0))
		mass := uint64(depth) * 1000
		body := l.Amendment(nested[0], ledgertest.Stone())
		body.Goods.Mass.Micrograms, body.Goods.Origin[0].Micrograms = mass, mass
		body.Revision = &custodyv1.Revision{Kind: custodyv1.RevisionKind_REVISION_KIND_RESTATE}
		for _, piece := range nested[1:] {
			body.Revision.Pieces = append(body.Revision.Pieces, l.Ref(piece))
		}
		if depth > ledger.NestingMax {
			l.Want(ledger.TooLarge, l.Try(shop, body))
			return
		}
		l.Do(shop, body)
		if slices.ContainsFunc(nested, func(id ledger.ItemID) bool { return l.Matters[id].Mass != mass }) {
			t.Fatalf("at depth %d, a piece does not weigh %d micrograms", depth, mass)
		}
	}
}
