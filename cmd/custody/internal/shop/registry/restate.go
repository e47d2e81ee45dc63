package registry

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// In a fix, an owner restates its goods whatever they have been through.

// Codes of warnings about a restatement.
const (
	NameOutdated  fault.Code = "name-outdated"  // the shop's own name for goods contradicts their fixed record
	GoodsRestated fault.Code = "goods-restated" // papers will say that an owner restated the goods
)

// piecesAround asks for the pieces that an item is set in, the innermost first. It stops at a piece that the node does
// not show, which is then not the business's.
func (s *Service) piecesAround(ctx context.Context, view *custodyv1.ItemView) (pieces []*custodyv1.ItemView, _ error) {
	for len(view.Within) > 0 && len(pieces) < ledger.NestingMax {
		piece, err := s.core.Client.GetItem(ctx, wire.ItemID(view.Within), client.Linearizable)
		if wire.RefusedFor(err, client.ReasonNotFound) {
			break
		}
		if err != nil {
			return nil, err
		}
		view = piece.Item
		pieces = append(pieces, view)
	}
	return pieces, nil
}

// outermost returns the view whose holder and owner count: that of the outermost piece, or else the item's own.
func (r *record) outermost() *custodyv1.ItemView {
	if len(r.pieces) > 0 {
		return r.pieces[len(r.pieces)-1]
	}
	return r.Goods.Raw().View
}

// setMasses returns the masses of the items that are set in a piece, with nil for an unknown mass.
func (r *record) setMasses() []*custodyv1.Mass {
	masses := make([]*custodyv1.Mass, len(r.Goods.Raw().View.GetMatter().GetChildren()))
	for i, part := range r.Record().Parts {
		if part.Goods.GetMass().GetMicrograms() > 0 {
			masses[i] = part.Goods.Mass
		}
	}
	return masses
}

func (r *record) revision(kind custodyv1.RevisionKind) *custodyv1.Revision {
	revision := &custodyv1.Revision{Kind: kind}
	for _, piece := range r.pieces {
		revision.Pieces = append(revision.Pieces, &custodyv1.ItemRef{Item: piece.Item, Prev: piece.Prev})
	}
	return revision
}

// speaksFor reports whether the business may revise goods that are not set in anything: it is their managing owner, or
// has sold them to somebody outside the ledger.
func (s *Service) speaksFor(view *custodyv1.ItemView) bool {
	isWhole := view.GetStatus() == custodyv1.ItemStatus_ITEM_STATUS_LIVE && len(view.Within) == 0
	return isWhole && (s.core.IsMe(view.GetTitle().GetManagingOwner().GetParty()) || s.core.SoldToCustomer(view))
}

// waitsFor says, by the ledger's reason, what must happen before blocked goods can be revised.
var waitsFor = map[ledger.Reason]string{
	ledger.ItemStolen:   "is reported stolen; report it found first",
	ledger.ItemLost:     "is reported lost; report it found first",
	ledger.ItemHeld:     "is on hold; wait until the hold is released",
	ledger.ItemDisputed: "is in dispute; wait until the dispute has ended",
}

// checkRevisable says why the ledger would refuse a restatement of an item, or its undo.
func (s *Service) checkRevisable(r *record) error {
	item, outermost := r.Goods, r.outermost()
	switch {
	case outermost.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED:
		return fault.New(NotFixable, "", "%s was used up; fix the goods that were made of it", item.Title())
	case item.State != stock.Gone && s.core.Owns(outermost) && !s.speaksFor(outermost):
		return fault.New(NotFixable, "", "%s has several owners; ask its managing owner to fix it", item.Title())
	case !s.speaksFor(outermost):
		return fault.New(NotFixable, "", "%s is not in your stock (%s); tell its owner what is wrong", item.Title(), item.Status())
	}
	for _, view := range append([]*custodyv1.ItemView{item.Raw().View}, r.pieces...) {
		loose := &custodyv1.ItemView{Stolen: view.Stolen, Lost: view.Lost, Holds: view.Holds, Disputes: view.Disputes}
		if reason := records.Blocked(loose, records.Altering); reason != "" {
			return fault.New(NotFixable, "", "%s %s", s.core.ItemName(wire.ItemID(view.Item)), waitsFor[reason])
		}
	}
	for _, offer := range outermost.OpenOffers {
		if hasLapsed := offer.Expired && !offer.GoodsLeft; hasLapsed {
			continue
		}
		name := s.core.ItemName(wire.ItemID(outermost.Item))
		if s.core.IsMe(offer.From) {
			return fault.New(NotFixable, "", "%s is on offer to %s; withdraw the offer, fix the goods, and send them again",
				name, s.core.PartyName(wire.PartyID(offer.To)))
		}
		return fault.New(NotFixable, "", "%s was sent and is not accepted yet; fix it once it has arrived", name)
	}
	return nil
}

// revise plans the fix of one item. Every fix takes this path, whether a person, a list or a supplier gave its
// values. It also records the corrections that the book has kept of the item.
func (s *Service) revise(ctx context.Context, r *record, f Fix, lot *Lot) ([]*planning.Plan, error) {
	if err := s.checkRevisable(r); err != nil {
		return nil, err
	}

	// The book's own correction is about to end, so it is no reason to hesitate.
	r.Warnings = slices.DeleteFunc(r.Warnings, func(w business.Warning) bool { return w.Concern != nil && w.Concern.Corrects() })

	// Work out the goods as they should be.
	values, endsKept := r.withKeptValues(f.Values)
	d, err := r.draftOf(values)
	if invalid, ok := errors.AsType[*fault.Error](err); ok && r.Goods.HasSetItems() {
		return nil, fault.New(invalid.Code, invalid.Field, "%w. %s", invalid.Err, s.setItemsHint(r))
	}
	if err != nil {
		return nil, err
	}
	if err := s.settleMelt(ctx, r, d, f.WrongInput); err != nil {
		return nil, err
	}
	if !endsKept {
		if isUndo, err := s.undoIfRestoring(ctx, r, d); isUndo || err != nil {
			return []*planning.Plan{r.Plan}, err
		}
	}
	if d, err = s.settleSurplus(ctx, r, d, f); err != nil {
		return nil, err
	}

	// If a new item gets the surplus, the item itself may need no event.
	plans, err := s.reviseTo(ctx, r, d, endsKept, lot)
	if err == nil && plans != nil {
		r.carryGemNames(d)
	}
	switch {
	case r.surplus == nil:
		return plans, err
	case fault.CodeOf(err) == NothingToFix:
		r.harmless = true
	case err != nil:
		return nil, err
	}
	r.change = words.Join("; ", r.change, r.surplusChange)
	r.result = ""
	r.undoable = false
	return append(plans, r.surplus), nil
}

// reviseTo plans the mildest events that turn the item into a draft.
func (s *Service) reviseTo(ctx context.Context, r *record, d *draft, endsKept bool, lot *Lot) ([]*planning.Plan, error) {
	present, err := r.edit(r.public, nil)
	if err != nil {
		return nil, err
	}
	x := &itemFix{record: r, wanted: d.goods}
	if x.signed, err = r.toSign(d.goods); err != nil {
		return nil, err
	}
	if sameGoods(present, x.signed) {
		if endsKept {
			s.withdrawKept(r)
			return nil, nil
		}
		if r.renameGems(d) {
			return nil, nil
		}
		return nil, fault.New(NothingToFix, "", "the record of %s says that already; change what is wrong", r.Goods.Label)
	}
	x.changes = summary.ChangesOf(provenance.PreviewRevision(r.goods, d.goods, d.dropped))
	x.describe()
	r.Warnings = slices.DeleteFunc(r.Warnings, func(w business.Warning) bool { return w.Concern != nil && x.ends(*w.Concern) })
	if err := s.prepare(ctx, x); err != nil {
		return nil, err
	}

	// Two older events leave every document in force, so they go first.
	if d.dropped == nil && !endsKept {
		switch body, filled := s.fillsIn(x, present); {
		case body == nil:
		case sameGoods(filled, x.signed):
			warnOfWeights(x.Plan, body)
			return x.fixMildly(body), nil
		case x.avoidsMarkAfter(filled):
			return []*planning.Plan{r.Plan}, s.fillInAndRestate(ctx, x, body, filled, lot)
		}
		if body := s.savesDocuments(x, present); body != nil {
			return x.fixMildly(body), nil
		}
	}
	if estimate := s.beforeRecount(x); estimate != nil {
		err = s.recount(ctx, x, present, estimate, lot)
	} else {
		err = s.restate(ctx, x, d.dropped, lot)
	}
	if err != nil {
		return nil, err
	}
	if endsKept {
		x.Change().Notes = append(x.Change().Notes, book.CorrectionsRecorded.Note(r.Item, s.core.Synced()))
	}
	return []*planning.Plan{r.Plan}, s.restoreNotesOnUndo(r.Plan)
}

// fillsIn returns the event that fills in the unknown values of a piece that a fix gives, and the goods after that event.
// It returns nil if there are none, or if the ledger would refuse the event.
func (s *Service) fillsIn(x *itemFix, present *custodyv1.ItemRegister) (_ *custodyv1.Specify, filled *custodyv1.ItemRegister) {
	isOwnPiece := present.Form == custodyv1.Form_FORM_PIECE && x.pieces == nil && s.core.Owns(x.outermost())
	if !isOwnPiece || len(x.signed.Bill) < len(present.Bill) || present.Count != x.signed.Count {
		return nil, nil
	}
	filled = proto.CloneOf(present)
	body := fillIn(filled, x.signed)
	if proto.Size(body) == 0 {
		return nil, nil
	}
	body.Item = x.Ref()
	return body, filled
}

// avoidsMarkAfter reports whether a fix ends an origin only if its restatement also gives the values that can be filled
// in. The rest of the fix must leave the weights alone, since those that are filled in have to agree with the record.
func (x *itemFix) avoidsMarkAfter(filled *custodyv1.ItemRegister) bool {
	rest := provenance.PreviewRevision(filled, x.signed, nil)
	isWeight := func(c summary.Change) bool { return c.Field == summary.FieldWeight }
	return endsAnOrigin(provenance.PreviewRevision(x.public, x.signed, nil)) &&
		!endsAnOrigin(rest) && !slices.ContainsFunc(summary.ChangesOf(rest), isWeight)
}

// fillInAndRestate plans a fix as one group of two events: body, which leaves the goods filled, and a restatement.
func (s *Service) fillInAndRestate(
	ctx context.Context, x *itemFix, body *custodyv1.Specify, filled *custodyv1.ItemRegister, lot *Lot,
) error {
	warnOfWeights(x.Plan, body)

	// Buyers see only what the restatement changes.
	x.public, x.goods = filled, proto.CloneOf(x.goods)
	fillIn(x.goods, x.wanted)
	x.changes = summary.ChangesOf(provenance.PreviewRevision(x.goods, x.wanted, nil))
	if err := s.restate(ctx, x, nil, lot); err != nil {
		return err
	}
	restatement := proto.Clone(x.Body())
	x.SetBody(body)
	x.Then(x.Step(restatement, x.Item))
	x.undoable = false
	return nil
}

// savesDocuments returns the event that corrects a number of untouched stock, if that is the whole fix and a
// restatement would cost documents.
func (s *Service) savesDocuments(x *itemFix, present *custodyv1.ItemRegister) *custodyv1.Correct {
	lost := x.lapsing(provenance.PreviewRevision(x.public, x.signed, nil).LeavesUnchanged)
	view := x.Goods.Raw().View
	if isOwn := s.core.Owns(view) && len(view.Within) == 0; len(lost) == 0 || !view.Amendable || !isOwn || !s.mayCorrect(view) {
		return nil
	}
	corrected := proto.CloneOf(present)
	body := correction(corrected, x.signed, x.inherited)
	if proto.Size(body) == 0 || !sameGoods(corrected, x.signed) {
		return nil
	}
	body.Item, body.Reason = x.Ref(), custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA
	return body
}

// restate makes the plan of a fix a restatement, and warns of what that costs.
func (s *Service) restate(ctx context.Context, x *itemFix, dropped []*custodyv1.DroppedLine, lot *Lot) error {
	view := x.Goods.Raw().View
	switch {
	case view.Revisions >= ledger.RevisionsMax:
		return fault.New(NotFixable, "", "you have fixed %s %d times, which is the limit; add a document with the right values",
			x.Goods.Title(), view.Revisions)
	case x.Goods.HasSetItems() && x.wanted.Count != x.goods.Count:
		return fault.New(fault.Invalid, "count", "%s was made of items from your stock, so it stays one piece; leave its count as it is, or take it apart", x.Goods.Label)
	case !x.Goods.RawSummary().Current: // only the summary has the grades of lines
		return fault.New(planning.GoodsNotChecked, "", "the full record of %s did not arrive; try again later", x.Goods.Title())
	}
	if err := checkWanted(x.withoutSetItems()); err != nil {
		return err
	}
	revision := x.revision(custodyv1.RevisionKind_REVISION_KIND_RESTATE)
	revision.Dropped = dropped
	x.SetBody(&custodyv1.Amend{Item: x.Ref(), Goods: x.signed, Revision: revision})
	preview := provenance.PreviewRevision(x.public, x.signed, dropped)
	if err := s.refileAnswers(x, preview); err != nil {
		return err
	}
	x.undoable = len(x.refiled) == 0

	x.warnOfLapsing(preview)
	look, err := s.lookOfWarning(ctx, x, preview)
	if err != nil {
		return err
	}
	x.warnOfRestatement(lot, look)
	if x.isMarked || endsAnOrigin(preview) {
		if x.mark, err = s.markSentence(x.record); err != nil {
			return err
		}
	}
	if x.mark != "" && !x.isMarked { // otherwise the warning GoodsAdded has the mark
		x.isMarked = true
		x.Warn(business.Warning{Code: GoodsRestated, Routine: true}.About(x.Goods.Label, x.mark))
	}
	x.warnIfPublished()
	if !x.Goods.NameSurvives(x.wanted) {
		x.warn(NameOutdated, fmt.Sprintf("its name %q no longer fits, so papers leave it out; change the name", x.Goods.Name))
	}
	if view.Amendable { // only then does the fix reach the rest of the lot
		return s.whoIsTold(ctx, x)
	}
	return nil
}

// withoutSetItems returns the wanted goods in a form that can be checked like a registration, which has no set items.
func (x *itemFix) withoutSetItems() *custodyv1.ItemRegister {
	if !x.Goods.HasSetItems() {
		return x.wanted
	}
	goods := proto.CloneOf(x.wanted)
	goods.BillIncomplete = true
	goods.HsCode = ""
	return goods
}

// warnOfLapsing names the documents that a restatement takes from the item's own parts.
func (x *itemFix) warnOfLapsing(preview *provenance.Amendment) {
	var lost, narrowed, opinions []string
	recorded := x.Goods.RawSummary()
	for i, part := range recorded.Parts {
		line := int(recorded.Places[i].Line)
		if recorded.Places[i].Item != x.Item || preview.LeavesUnchanged(line) {
			continue
		}
		for _, report := range part.Reports {
			opinions = words.AppendOnce(opinions, documentName(report.Document, part))
		}
		for _, d := range part.Documents {
			switch {
			case isAnswer(d) && x.refiled[uint32(line)]:
			case !preview.KeepsOriginOf(line):
				lost = words.AppendOnce(lost, documentName(d, part))
			case !isAnswer(d):
				narrowed = words.AppendOnce(narrowed, documentName(d, part))
			}
		}
	}
	x.warnOfLost(lost)
	if narrowed != nil {
		x.warn(DocumentsLapse, "these documents no longer confirm the identity, weight or fineness of the goods: "+telling.List(narrowed, "and"))
	}
	if opinions != nil {
		x.warn(DocumentsLapse, "papers will no longer show the findings of "+telling.List(opinions, "and")+". File each report again that fits the new values")
	}
}

// warnOfRestatement says whether buyers will see a warning about the fix.
func (x *itemFix) warnOfRestatement(lot *Lot, look string) {
	var marked summary.Changes
	warnsOfUpgrades := !x.onlyRecalculates()
	for _, c := range x.changes {
		replacesCountry := c.Field == summary.FieldCountries && c.Was != "" && c.Now != ""
		if c.Upgrade && warnsOfUpgrades || replacesCountry || c.Field == summary.FieldNature || c.Field == summary.FieldTreatments {
			marked = append(marked, c)
		}
	}
	change := strings.Join(x.inTradeWords(marked), "; ")
	onlyGainsWeight := marked != nil && !slices.ContainsFunc(marked, func(c summary.Change) bool { return c.Field != summary.FieldWeight })
	if onlyGainsWeight && x.goods.Form == custodyv1.Form_FORM_PIECE && !x.Goods.Raw().View.Amendable {
		x.warn(LastingWarning, "buyers will see a lasting warning, unless this only takes back your last sizing: "+change+words.After(". ", look))
		return
	}
	x.warnIfLasting(lot, change, look)
}

// restoreNotesOnUndo has an undo of the plan give each of its notes the value that the book has now.
func (s *Service) restoreNotesOnUndo(p *planning.Plan) error {
	notes := p.Change().Notes
	p.Change().Notes = nil
	for _, note := range notes {
		before, err := s.book.Stored(note.Slot())
		if err != nil {
			return err
		}
		p.NoteUntilUndone(note, before)
	}
	return nil
}
