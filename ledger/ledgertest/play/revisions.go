package play

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The actions of this file need rules version 5.

// restate has an owner or a seller state any goods anew. It prefers set items, because their pieces change too.
func (w *World) restate() *plan {
	t, ok := w.find(func(t thing) bool { return t.Status == rules.Live && t.Set() })
	if !ok || w.chance(50) {
		t, ok = w.find(func(t thing) bool { return t.Status == rules.Live || w.rarely() })
	}
	if !ok {
		return nil
	}
	by, body := w.revision(t, custodyv1.RevisionKind_REVISION_KIND_RESTATE)
	body.Goods = w.amendedGoods(t, by)
	body.Goods.Model = 0 // the reference model does not follow custody models
	if len(t.m.Children) > 0 && w.chance(80) {
		body.Goods = w.mounting(t)
	}

	// Drop as many lines as the new bill lacks, and sometimes a wrong number of them.
	surplus := max(len(t.m.Bill)-len(body.Goods.Bill), 0)
	dropped := w.random.Perm(len(t.m.Bill))[:surplus]
	slices.Sort(dropped)
	if w.chance(10) {
		dropped = oneOf(w, nil, append(dropped, w.random.IntN(3)))
	}
	for _, at := range dropped {
		body.Revision.Dropped = append(body.Revision.Dropped, &custodyv1.DroppedLine{Line: uint32(at + 1)})
	}
	return &plan{by: by, body: body, want: Unsure}
}

// mounting returns new goods for a piece in which items are set.
func (w *World) mounting(t thing) *custodyv1.ItemRegister {
	goods := &custodyv1.ItemRegister{Form: custodyv1.Form_FORM_PIECE, BillIncomplete: w.chance(30)}
	for range w.between(0, 2) {
		goods.Bill = append(goods.Bill, w.openLine(1))
	}
	if w.chance(50) {
		goods.Mass = mass(t.m.Mass + w.between(1, 20_000_000))
	}
	return goods
}

// undoRestatement takes a restatement back, sometimes too late.
func (w *World) undoRestatement() *plan {
	anyTime := w.chance(20)
	t, ok := w.find(func(t thing) bool { return t.Revisions != nil && (anyTime || t.Revisions.Before != nil) })
	if !ok {
		return nil
	}
	by, body := w.revision(t, custodyv1.RevisionKind_REVISION_KIND_UNDO)
	if w.rarely() {
		body.Goods = w.amendedGoods(t, by)
	}
	return &plan{by: by, body: body, want: Unsure}
}

// revision returns a revision without goods, and its signer. Rarely, the signer is wrong or a piece is left out.
func (w *World) revision(t thing, kind custodyv1.RevisionKind) (*Actor, *custodyv1.Amend) {
	body := &custodyv1.Amend{Item: w.ref(t.ID), Revision: &custodyv1.Revision{Kind: kind}}
	outermost := t
	for outermost.Set() && len(body.Revision.Pieces) < ledger.NestingMax {
		outermost = w.thing(outermost.Within)
		if !w.rarely() {
			body.Revision.Pieces = append(body.Revision.Pieces, w.ref(outermost.ID))
		}
	}
	if buyer := outermost.Owner().Outside; buyer != nil && !w.rarely() {
		if seller := w.actor(buyer.ReleasedBy); seller != nil {
			return seller, body
		}
	}
	return w.ownerOrAnybody(outermost), body
}
