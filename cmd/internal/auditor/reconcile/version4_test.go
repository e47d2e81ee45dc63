package reconcile

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

func statementIn(w *pt.World, shop *pt.Party) *Statement {
	b := NewBook(shop.ID, Period{})
	state := &trade{matter: map[ledger.ItemID]rules.Matter{}}
	for _, a := range w.Applied {
		for _, m := range a.Changes.Matters {
			state.matter[m.Item] = m
		}
		b.Apply(a, state.matters)
	}
	return b.Close(state.matters)
}

func TestGoodsRevisedOutsideComeBackAsRevised(t *testing.T) {
	w := pt.NewVersion5(t)
	_, shop := w.Revised()
	s := statementIn(w, shop)
	want := Account{Received: pt.Carat, Released: pt.Carat, CameBack: 2 * pt.Carat, Closing: 2 * pt.Carat}
	if len(s.Findings) > 0 || s.Lines[0].Account != want {
		t.Errorf("findings %v; diamonds %+v, want %+v", s.Findings, s.Lines[0].Account, want)
	}
}

func TestMistakesPutRightBalance(t *testing.T) {
	w := pt.NewVersion4(t)
	_, shop := w.PutRight()
	s := statementIn(w, shop)
	want := Account{
		Produced: 8 * pt.Carat, Registered: 3 * pt.Carat, AmendedUp: pt.Carat, AmendedDown: 3 * pt.Carat,
		Released: 4 * pt.Carat, NeverLeft: 4 * pt.Carat, Removed: pt.Carat, Closing: 8 * pt.Carat,
	}
	if len(s.Findings) > 0 || s.Lines[0].Account != want {
		t.Errorf("findings %v; diamonds %+v, want %+v", s.Findings, s.Lines[0].Account, want)
	}
}
