package registry

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ErrChangedSinceFix is returned by PlanUndo once anything else was recorded about the item or its piece.
var ErrChangedSinceFix = errors.New("the goods were moved, changed or given a document since this fix; fix the value again instead")

// IsUndoable reports whether the ledger would still take an item's restatement back.
func IsUndoable(view *custodyv1.ItemView, restatement ledger.EventID) bool {
	return view.GetUndoable() && bytes.Equal(view.GetPrev(), restatement[:])
}

// PlanUndo plans to take back the restatement that a step of the book's log has made. The plan is nil if the ledger has
// that undo already. Its warnings name the stolen numbers that the record loses or gets back.
func (s *Service) PlanUndo(ctx context.Context, item ledger.ItemID, restatement book.Step) (*planning.Plan, error) {
	p, err := s.core.StartPlan(ctx, stock.Target{Item: item})
	if err != nil {
		return nil, err
	}
	for _, entry := range p.Record().History {
		if wire.IsUndo(entry.Event.Body) && entry.Event.Items[0].Prev == restatement.Event {
			return nil, nil
		}
	}
	view := p.Goods.Raw().View
	if !IsUndoable(view, restatement.Event) {
		return nil, ErrChangedSinceFix
	}
	r := &record{Plan: p}
	if r.pieces, err = s.piecesAround(ctx, view); err != nil {
		return nil, err
	}
	p.Say("Undo the fix of", "Undid the fix of")
	p.SetBody(&custodyv1.Amend{Item: p.Ref(), Revision: r.revision(custodyv1.RevisionKind_REVISION_KIND_UNDO)})
	before, err := restatement.GoodsBeforeFix()
	if err != nil {
		return nil, err
	}
	return p, s.warnOfRestoredNumbers(ctx, r, restatement, before)
}

// undoIfRestoring plans a true undo if a draft only takes back the item's last restatement, and reports whether it has.
// A second restatement would leave the warnings of the first, and could add its own.
func (s *Service) undoIfRestoring(ctx context.Context, r *record, d *draft) (bool, error) {
	view := r.Goods.Raw().View
	if !view.Undoable || r.followsFixInPiece {
		return false, nil
	}
	actions, err := s.book.ActionsOn(book.RestateAction, r.Item)
	if err != nil || len(actions) == 0 {
		return false, err
	}
	steps, err := s.book.Steps(actions[0].ID)
	if err != nil {
		return false, err
	}
	at := slices.IndexFunc(steps, func(step book.Step) bool { return bytes.Equal(step.Event[:], view.Prev) })
	if at < 0 {
		return false, nil
	}
	before, err := steps[at].GoodsBeforeFix()
	if err != nil || before == nil || fingerprint(before) != fingerprint(d.goods) {
		return false, err
	}
	// If the last fix put the book's own corrections on the record, its undo would bring those corrections back.
	if slices.ContainsFunc(steps[at].Edits, func(e book.Edit) bool { return e.Kind == book.CorrectionsRecorded.Kind() }) {
		return false, nil
	}

	x := &itemFix{record: r, wanted: d.goods, changes: summary.ChangesOf(provenance.PreviewRevision(r.goods, d.goods, d.dropped))}
	x.describe()
	ends := func(c summary.Concern) bool { return isTakenBack(c, steps[at].Event, x.changes) }
	r.Warnings = slices.DeleteFunc(r.Warnings, func(w business.Warning) bool { return w.Concern != nil && ends(*w.Concern) })
	r.Concerns = slices.DeleteFunc(r.Concerns, func(c stock.ItemConcern) bool { return ends(c.Concern.Concern) })
	r.remarks = append(r.remarks, "This takes back the last fix, so buyers see no warning about that fix.")
	r.SetBody(&custodyv1.Amend{Item: r.Ref(), Revision: r.revision(custodyv1.RevisionKind_REVISION_KIND_UNDO)})

	// Restore the book, and mark the step as package undo would.
	notes := []book.Note{book.Undone.Note(actions[0].ID+" "+steps[at].Key(), true)}
	if len(steps) == 1 {
		notes = append(notes, book.Undone.Note(actions[0].ID, true))
	}
	for _, e := range steps[at].Edits {
		notes = append(notes, e.Slot.Note(e.Was))
	}
	r.Change().Notes = notes
	return true, s.warnOfRestoredNumbers(ctx, r, steps[at], before)
}

// isTakenBack reports whether a concern is the warning of a fix, and so ends with the undo that makes some changes.
func isTakenBack(c summary.Concern, fix ledger.EventID, undo summary.Changes) bool {
	if c.Code != summary.Upgraded && c.Code != summary.OriginCorrected && c.Code != summary.Downgraded {
		return false
	}
	if c.Cause.Event != (ledger.EventID{}) {
		return c.Cause.Event == fix
	}

	// A signed summary names no events, so the values must show it.
	reverses := func(made summary.Change) bool {
		return slices.ContainsFunc(undo, func(back summary.Change) bool {
			return back.Field == made.Field && back.Was == made.Now && back.Now == made.Was
		})
	}
	if c.Code == summary.Upgraded {
		return len(c.Changes) > 0 && !slices.ContainsFunc(c.Changes, func(made summary.Change) bool { return !reverses(made) })
	}
	return slices.ContainsFunc(undo, func(back summary.Change) bool {
		raised, ok := retractionOf(summary.Change{Field: back.Field, Was: back.Now, Now: back.Was})
		return ok && raised.Code == c.Code && raised.Found.Nature == c.Found.Nature &&
			slices.Equal(raised.Found.Treatments, c.Found.Treatments) && slices.Equal(raised.Found.Countries, c.Found.Countries) &&
			slices.Equal(raised.Was.Countries, c.Was.Countries)
	})
}

// warnOfRestoredNumbers is warnOfStolenNumbers for the undo of a step. before is nil if the step lacks the earlier goods.
func (s *Service) warnOfRestoredNumbers(ctx context.Context, r *record, step book.Step, before *custodyv1.ItemRegister) error {
	sealed, err := book.Sealed.Get(s.book, r.Item)
	if err != nil {
		return err
	}
	wasSealed := slices.ContainsFunc(step.Edits, func(e book.Edit) bool { return e.Kind == book.Sealed.Kind() })
	return s.warnOfStolenNumbers(ctx, r, before.GetOutsideIds(), sealed != "" || wasSealed)
}

// fingerprint is equal for goods with the same values. It ignores the order of lines, since a dropped line comes back
// as the last one.
func fingerprint(goods *custodyv1.ItemRegister) string {
	text := func(line *custodyv1.BillLine) string {
		return book.JSONText(typedgoods.ValuesOf(&custodyv1.ItemRegister{Form: goods.Form, Bill: []*custodyv1.BillLine{line}}))
	}
	sorted := proto.CloneOf(derived(goods))
	slices.SortFunc(sorted.Bill, func(a, b *custodyv1.BillLine) int { return cmp.Compare(text(a), text(b)) })
	return business.Digest(book.JSONText(typedgoods.ValuesOf(sorted)))
}
