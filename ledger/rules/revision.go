package rules

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A revision is an amendment of rules version 5: an owner restates its goods, or undoes its last restatement.
// The owner could register the goods anew at any time, so a revision gives it no new power.

// Revisions is what the rules remember of an item's restatements.
type Revisions struct {
	By    ledger.PartyID // the party that restated the item last
	Count uint32         // of that party's restatements since another party made one
	// Before is nil unless the last entry that names the item is a restatement of it.
	Before *Replaced `json:",omitempty"`
}

// Replaced is the state that a restatement has replaced, and that an undo restores.
type Replaced struct {
	Matter  Matter
	Claims  []OutsideID `json:",omitempty"`
	Amended uint64      `json:",omitempty"` // as in Item
	Pieces  []Gross     `json:",omitempty"` // around the item, the innermost first
}

// Gross is the mass of a piece.
type Gross struct {
	Mass  uint64
	Basis custodyv1.MassBasis
}

// RevisionsBy returns how many of its ledger.RevisionsMax restatements of the item a party has used.
func (i Item) RevisionsBy(party ledger.PartyID) uint32 {
	if i.Revisions == nil || i.Revisions.By != party {
		return 0
	}
	return i.Revisions.Count
}

// UndoableBy reports whether a party's restatement is the last entry on the item and on all the pieces around it.
func (i Item) UndoableBy(party ledger.PartyID, pieces []Item) bool {
	hasLaterEntry := func(piece Item) bool { return piece.LastIndex != i.LastIndex }
	return i.RevisionsBy(party) > 0 && i.Revisions.Before != nil && !slices.ContainsFunc(pieces, hasLaterEntry)
}

// expireUndo forgets the replaced state once a later entry names the item.
func (i *Item) expireUndo() {
	if i.Revisions != nil && i.LastIndex != i.Amended {
		i.endUndo()
	}
}

func (i *Item) endUndo() {
	if r := i.Revisions; r != nil && r.Before != nil {
		i.Revisions = &Revisions{By: r.By, Count: r.Count}
	}
}

// restate replaces the matter and the numbers of an item. The items that are set in it stay as they are.
func (j *judge) restate(body *custodyv1.Amend) *ledger.Rejection {
	item, pieces, rejection := j.revisedItem()
	if rejection != nil {
		return rejection
	}
	count := item.RevisionsBy(j.party.ID)
	if count >= ledger.RevisionsMax {
		return ledger.RejectField(ledger.TooLarge, "amend.revision",
			"item %s was restated %d times by this owner, which is the limit", item.ID, count)
	}
	before := j.matter(item.ID)
	after, rejection := j.restatedMatter(item, before, body.Goods)
	if rejection != nil {
		rejection.Field = "amend.goods." + rejection.Field
		return rejection
	}
	if rejection := checkDropped(body.Revision.Dropped, len(before.Bill), len(after.Bill)); rejection != nil {
		return rejection
	}
	reweighed, rejection := j.reweighPieces(pieces, before, after)
	if rejection != nil {
		return rejection
	}

	// Remember what an undo needs. A view may list claims in any order, so they are sorted.
	replaced := &Replaced{Matter: before, Amended: item.Amended}
	replaced.Claims = slices.SortedFunc(slices.Values(j.state.Claims(item.ID)), compareOutsideIDs)
	for _, piece := range pieces {
		m := j.matter(piece.ID)
		replaced.Pieces = append(replaced.Pieces, Gross{m.Mass, m.Basis})
	}
	item.Revisions = &Revisions{By: j.party.ID, Count: count + 1, Before: replaced}
	item.Amended = j.index

	j.dropClaims(item.ID)
	j.claim(item.ID, body.Goods.OutsideIds)
	j.state.putMatter(after)
	for _, m := range reweighed {
		j.state.putMatter(m)
	}
	j.putWithPieces(item, pieces)
	return nil
}

// undoRevision restores the state from before the item's last restatement. The event does not repeat that state,
// because no registration can express it after some reweighings and melts.
func (j *judge) undoRevision(body *custodyv1.Amend) *ledger.Rejection {
	if body.Goods != nil || len(body.Revision.Dropped) > 0 {
		return ledger.RejectField(ledger.InvalidField, "amend.revision", "an undo has no goods and no dropped lines; leave them out")
	}
	item, pieces, rejection := j.revisedItem()
	if rejection != nil {
		return rejection
	}
	if !item.UndoableBy(j.party.ID, pieces) {
		return ledger.RejectField(ledger.BuiltOn, "amend.item",
			"the last entry on item %s, or on a piece around it, is not the party's restatement of it; restate the item instead", item.ID)
	}
	before := item.Revisions.Before
	item.Amended = before.Amended
	j.dropClaims(item.ID)
	for _, id := range before.Claims {
		j.state.putClaim(Claim{ID: id, Item: item.ID, Stands: true})
	}
	j.state.putMatter(before.Matter)
	for i, piece := range pieces {
		if m, gross := j.matter(piece.ID), before.Pieces[i]; gross != (Gross{m.Mass, m.Basis}) {
			m.Mass = gross.Mass
			m.Basis = gross.Basis
			j.state.putMatter(m)
		}
	}
	j.putWithPieces(item, pieces)
	return nil
}

// revisedItem returns the item of a revision and the pieces around it, if the acting party may revise the item now.
func (j *judge) revisedItem() (item Item, pieces []Item, rejection *ledger.Rejection) {
	all := make([]Item, len(j.event.Items))
	for i, ref := range j.event.Items {
		if all[i], rejection = j.itemAt(ref); rejection != nil {
			return Item{}, nil, rejection
		}
	}

	// The title of the outermost piece counts. An owner outside the ledger has no key, so its seller speaks for it.
	outermost := &all[len(all)-1]
	owner := outermost.Owner()
	isSeller := owner.Outside != nil && owner.Outside.ReleasedBy == j.party.ID
	if !outermost.Set() && !owner.Is(j.party.ID) && !isSeller {
		return Item{}, nil, j.notOwner(*outermost)
	}
	if rejection := free(*outermost, change); rejection != nil {
		return Item{}, nil, rejection
	}
	outermost.Offers = j.standing(outermost.Offers)
	if len(outermost.Offers) > 0 {
		return Item{}, nil, ledger.RejectField(ledger.OfferOpen, "amend.item",
			"an offer of entry %d stands on item %s; withdraw it first", outermost.Offers[0].Index, outermost.ID)
	}

	// Going inward, each item is set in the one before. So a party learns nothing of goods that are not its own.
	for i := len(all) - 2; i >= 0; i-- {
		if rejection := isPart(all[i], all[i+1], "amend.revision.pieces"); rejection != nil {
			return Item{}, nil, rejection
		}
	}
	return all[0], all[1:], nil
}

// restatedMatter checks the goods of a restatement like a registration, and returns the item's new matter.
func (j *judge) restatedMatter(item Item, before Matter, goods *custodyv1.ItemRegister) (Matter, *ledger.Rejection) {
	set := j.parts(Matter{Children: before.Children})
	if len(set) > 0 && (goods.Form != piece || goods.Count != before.Count) {
		return Matter{}, ledger.RejectField(ledger.FormInvalid, "form", "items are set in these goods, so they stay one piece")
	}
	if rejection := checkRegistration(goods, set...); rejection != nil {
		return Matter{}, rejection
	}
	if rejection := j.checkAsOf(goods); rejection != nil {
		return Matter{}, rejection
	}
	if isStronger := weaker(before.Model, goods.Model) != goods.Model; isStronger && !item.Amendable {
		return Matter{}, ledger.RejectField(ledger.InvalidField, "model",
			"the custody model follows from what happened to the goods, so it cannot become a stronger one")
	}
	return Restated(item.ID, goods, set), nil
}

// Restated returns what a recorded restatement says that an item is made of, given the items that are set in it.
func Restated(id ledger.ItemID, goods *custodyv1.ItemRegister, set []Matter) Matter {
	m := Registered(id, goods)
	for _, child := range set {
		m.Children = append(m.Children, child.Item)
	}
	if len(set) > 0 && goods.Mass == nil { // Registered has added up only the bill
		m.Mass = 0
		m.Basis = 0
		m.deriveGross(weightOf(slices.Concat(m.Bill, set)))
	}
	return m
}

// checkDropped checks that the lines which are not dropped all continue in the new bill.
func checkDropped(dropped []*custodyv1.DroppedLine, linesBefore, linesAfter int) *ledger.Rejection {
	const field = "amend.revision.dropped"
	for i, d := range dropped {
		switch {
		case i > 0 && d.Line <= dropped[i-1].Line:
			return ledger.RejectField(ledger.NonCanonical, field, "lines must stand in ascending order, each once")
		case int(d.Line) > linesBefore:
			return ledger.RejectField(ledger.NotPart, field, "there is no line %d; the bill has %d", d.Line, linesBefore)
		}
	}
	if continued := linesBefore - len(dropped); linesAfter < continued {
		return ledger.RejectField(ledger.MissingField, field,
			"%d lines are not dropped, and the new bill has %d; name each dropped line", continued, linesAfter)
	}
	return nil
}

// reweighPieces returns the new matter of those pieces whose mass changes with that of an item that is set in them.
func (j *judge) reweighPieces(pieces []Item, before, after Matter) (changed []Matter, _ *ledger.Rejection) {
	const field = "amend.goods.mass"
	for _, piece := range pieces {
		if before.Mass == after.Mass {
			break
		}
		old := j.matter(piece.ID)
		parts := j.parts(old)
		wasExact := weightOf(parts).exact(old.Incomplete)
		parts[len(old.Bill)+slices.Index(old.Children, after.Item)] = after
		total := weightOf(parts)

		whole := old
		switch {
		case old.Mass == 0 || wasExact:
			whole.Mass = 0
			whole.Basis = 0
			whole.deriveGross(total)
		case before.Mass != 0 && after.Mass != 0: // the gross mass includes unweighed parts, which stay as they are
			whole.Mass = old.Mass - before.Mass + after.Mass
			whole.Basis = custodyv1.MassBasis_MASS_BASIS_CALCULATED
		case total.exact(old.Incomplete) && !WithinTolerance(total.known, old.Mass): // as in settleGross
			return nil, ledger.RejectField(ledger.MassMismatch, field,
				"the parts would weigh %d micrograms and piece %s weighs %d; restate that piece first", total.known, piece.ID, old.Mass)
		}
		if rejection := total.within(whole.Mass, field); rejection != nil {
			return nil, rejection
		}
		if rejection := (weight{known: whole.Mass}).within(0, field); rejection != nil {
			return nil, rejection
		}
		if whole.Mass != old.Mass {
			changed = append(changed, whole)
		}
		before, after = old, whole
	}
	return changed, nil
}

func (j *judge) putWithPieces(item Item, pieces []Item) {
	j.put(item)
	for _, piece := range pieces {
		j.put(piece)
	}
}

func compareOutsideIDs(a, b OutsideID) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Issuer, b.Issuer), cmp.Compare(a.Number, b.Number))
}
