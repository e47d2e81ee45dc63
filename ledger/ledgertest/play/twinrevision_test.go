package play_test

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The naive model of rules version 5.

// twinRestatement is a restatement, with everything that it replaced.
type twinRestatement struct {
	event    ledger.EventID
	by       ledger.PartyID
	matters  []*twinMatter // of the item, and then of the pieces around it
	claims   []twinClaim
	outdated []*twinAttest
}

func (t *twin) revise(b *custodyv1.Amend) ledger.Reason {
	isUndo := b.Revision.Kind == custodyv1.RevisionKind_REVISION_KIND_UNDO
	items, reason := t.revisedItems()
	reason = cmp.Or(when(t.who.takesNoGoods(), ledger.TakesNoGoods),
		when(isUndo && (b.Goods != nil || len(b.Revision.Dropped) > 0), ledger.InvalidField), reason)
	switch {
	case reason != "":
	case isUndo:
		reason = t.undo(items)
	default:
		reason = t.restate(items, b)
	}
	if reason != "" {
		return reason
	}
	for _, i := range items {
		t.forget(i)
		t.moved(i)
	}
	return ""
}

func (t *twin) revisedItems() (items []*twinItem, _ ledger.Reason) {
	for _, ref := range t.e.Items {
		i, reason := t.advanced(ref)
		if reason != "" {
			return nil, reason
		}
		items = append(items, i)
	}
	outer := items[len(items)-1]
	speaksFor := outer.owned(t.who.id) || outer.title[0].owner.outside() && outer.releasedBy == t.who.id
	reason := cmp.Or(when(outer.within == ledger.ItemID{} && !speaksFor, outer.notOwner()), outer.blocked("change"),
		when(len(t.standing(outer)) > 0, ledger.OfferOpen))
	for n := len(items) - 1; n > 0; n-- {
		reason = cmp.Or(reason, (&twinChange{items: items[n:]}).partOf(items[n-1]))
	}
	return items, reason
}

func (t *twin) restate(items []*twinItem, b *custodyv1.Amend) ledger.Reason {
	i := items[0]
	recent := i.restatements[max(len(i.restatements)-16, 0):]
	if len(without(recent, func(r twinRestatement) bool { return r.by != t.who.id })) == 16 {
		return ledger.TooLarge
	}
	if len(i.m.children) > 0 && (b.Goods.Form != custodyv1.Form_FORM_PIECE || b.Goods.Count != 0) {
		return ledger.FormInvalid
	}
	m, reason := t.stated(b.Goods, i.m.children...)
	dropped := b.Revision.Dropped
	for n, d := range dropped {
		reason = cmp.Or(reason, when(n > 0 && d.Line <= dropped[n-1].Line, ledger.NonCanonical),
			when(i.m.line(d.Line) == nil, ledger.NotPart))
	}
	if reason = cmp.Or(reason, when(len(b.Goods.Bill)+len(dropped) < len(i.m.bill), ledger.MissingField)); reason != "" {
		return reason
	}

	r := twinRestatement{event: t.e.ID, by: t.who.id, claims: i.claims}
	for _, item := range items {
		r.matters = append(r.matters, item.m)
	}
	if reason := t.replaceMatter(items, m); reason != "" {
		r.restoreMatter(items)
		return reason
	}
	i.claims = nil
	for _, id := range b.Goods.OutsideIds {
		i.claims = append(i.claims, twinClaim{id.Kind, id.Issuer, id.Number})
	}
	for _, a := range t.attests {
		if a.item == i.id && !a.outdated {
			a.outdated = true
			r.outdated = append(r.outdated, a)
		}
	}
	i.restatements = append(i.restatements, r)
	return ""
}

// replaceMatter gives the first item new matter, and the pieces around it the mass that follows.
func (t *twin) replaceMatter(items []*twinItem, m *twinMatter) ledger.Reason {
	old := items[0].m
	if len(items) == 1 || old.mass.Cmp(m.mass) == 0 {
		items[0].m = m
		return ""
	}
	piece := items[1].m.copied()
	isDerived := piece.massless() || t.exact(piece)
	items[0].m = m
	switch known := t.accounted(piece); {
	case isDerived && t.exact(piece):
		piece.mass = known
	case isDerived:
		piece.mass = num(0)
	case !old.massless() && !m.massless():
		piece.mass = add(sub(piece.mass, old.mass), m.mass)
	case t.exact(piece) && sub(piece.mass, known).Cmp(scales(known)) > 0:
		return ledger.MassMismatch
	}
	if reason := t.within(piece); reason != "" {
		return reason
	}
	return t.replaceMatter(items[1:], piece)
}

func (t *twin) undo(items []*twinItem) ledger.Reason {
	i := items[0]
	if len(i.restatements) == 0 {
		return ledger.BuiltOn
	}
	r := i.restatements[len(i.restatements)-1]
	if r.by != t.who.id || slices.ContainsFunc(items, func(item *twinItem) bool { return item.lastNamed != r.event }) {
		return ledger.BuiltOn
	}
	r.restoreMatter(items)
	i.claims = r.claims
	for _, a := range r.outdated {
		a.outdated = false
	}
	return ""
}

func (r twinRestatement) restoreMatter(items []*twinItem) {
	for n, item := range items {
		item.m = r.matters[n]
	}
}
