package registry

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of a fix. The first two are errors, and the others warnings.
const (
	NothingToFix    fault.Code = "nothing-to-fix"
	NotFixable      fault.Code = "not-fixable"
	DocumentsLapse  fault.Code = "documents-lapse"
	LastingWarning  fault.Code = "lasting-warning"
	WarningsStay    fault.Code = "warnings-stay"
	GradesPublished fault.Code = "grades-published"
	LotNotFixed     fault.Code = "lot-not-fixed"
	TellBuyer       fault.Code = "tell-buyer"
)

// Fix says what an item really is.
type Fix struct {
	Values typedgoods.Values // those that were wrong; see stocklist.Edit
	Lot    bool              // also fix the unsold items that were split off the same goods
	Sold   bool              // also fix those that customers and other non-members have bought
	// Proposed has the sales whose buyers get the fix as a proposal, so that nobody has to tell them.
	Proposed []ledger.EventID

	// The fields below answer the Questions of an earlier plan. They are ignored if the fix raises no such question.

	Surplus SurplusWay
	// SurplusOrigin is the origin that the owner states for SurplusAsOwn, typed like the value "origin". Empty is unknown.
	SurplusOrigin string
	// WrongInput is the Value of one of MeltQuestion.Inputs, or the stock number of an item that went into the melt.
	WrongInput string
}

// PlanFix plans the events that give an item the wanted values. All of them are recorded, or none. It syncs first.
//
// It fills in unknown values, and otherwise restates the item.
func (s *Service) PlanFix(ctx context.Context, t stock.Target, f Fix) (*planning.Batch, error) {
	switch {
	case f.Surplus != "" && f.Surplus != SurplusAsOwn && f.Surplus != SurplusOnRecord:
		return nil, fault.New(fault.Invalid, "surplus", "%.40q: expected %s or %s", f.Surplus, SurplusAsOwn, SurplusOnRecord)
	case f.SurplusOrigin != "" && f.Surplus != SurplusAsOwn:
		return nil, fault.New(fault.Invalid, "surplus-origin", "only a surplus that you register as your own goods has an origin of its own; leave it out")
	}
	if err := s.core.Sync(ctx); err != nil {
		return nil, err
	}
	r, err := s.readRecord(ctx, t)
	if err != nil {
		return nil, err
	}
	lot, err := s.LotOf(t.Item)
	if err != nil {
		return nil, err
	}
	r.plans, err = s.revise(ctx, r, f, lot)
	meansSoldPieces := f.Sold || len(f.Values) == 0 // a fix that changes nothing has no other purpose
	if fault.CodeOf(err) == NothingToFix && meansSoldPieces && !s.core.IsCustomers(r.Goods.Raw().View) {
		if b, err := s.fixSoldPieces(ctx, r, f, lot); b != nil || err != nil {
			return b, err
		}
	}
	if err != nil {
		return nil, err
	}
	others, warnings, err := s.fixLot(ctx, r, f, lot)
	if err != nil {
		return nil, err
	}
	return s.fixBatch(ctx, append([]*record{r}, others...), warnings)
}

// fixBatch makes one action of the planned fixes of some items.
func (s *Service) fixBatch(ctx context.Context, fixed []*record, warnings []business.Warning) (*planning.Batch, error) {
	var plans []*planning.Plan
	var notes []book.Note
	for _, r := range fixed {
		plans, notes = append(plans, r.plans...), append(notes, r.kept...)
		toHolders, err := s.tellHolders(r.Goods)
		if err != nil {
			return nil, err
		}
		warnings = append(warnings, toHolders...)
	}
	b, err := planning.Several(plans, nil)
	if err != nil {
		return nil, err
	}
	b.Warnings = append(joinWarnings(b.Warnings, fixed), warnings...)
	b.Action = planning.NotesAction()
	if len(plans) > 0 {
		b.Warnings = append(b.Warnings, planning.ForGood)
		b.Action.Notes = notes
	} else {
		b.Action.Store = func(tx *book.Tx) {
			_, action := s.core.Planner.BeginAction(ctx, book.FixAction, "")
			tx.LogNotes(action, notes...)
		}
	}
	b.Action.Question, b.Action.Text = describeFixes(fixed)
	b.Action.Source = fixed[0].questions
	return b, nil
}

// itemFix is the fix of one item.
type itemFix struct {
	*record
	wanted  *custodyv1.ItemRegister // like record.goods
	signed  *custodyv1.ItemRegister // like record.public
	changes summary.Changes
	refiled map[uint32]bool // the lines whose supplier's answer is filed again
}

func checkWanted(goods *custodyv1.ItemRegister) error {
	goods = proto.CloneOf(goods)
	goods.Acquisition = custodyv1.Acquisition_ACQUISITION_TRADE_IN // any will do
	field, rejection := typedgoods.Rejection(goods)
	if rejection == nil {
		return nil
	}
	if field == "hs_code" {
		field = "hs"
	} else if !slices.Contains(typedgoods.MatterNames, field) {
		field = ""
	}
	return fault.New(fault.Invalid, field, "the goods cannot be recorded like that: %s", rejection.Message)
}

// prepare looks up new numbers, and has the book keep the wrong goods, by which an import knows an uncorrected list.
func (s *Service) prepare(ctx context.Context, x *itemFix) error {
	note, err := s.book.FixedNote(x.Item, x.goods)
	x.Change().Notes = []book.Note{note}
	if err != nil {
		return err
	}
	if err := s.warnOfStolenNumbers(ctx, x.record, x.signed.OutsideIds, false); err != nil {
		return err
	}
	if x.sealed || s.core.IsDiscreet() { // a lookup would tell the node a sealed number
		return nil
	}
	x.Duplicates, err = s.core.Records.Duplicates(ctx, x.Item, newNumbers(x.public, x.signed))
	x.WarnOfDuplicates()
	return err
}

// fixMildly plans a fix as one event that is no restatement, and so adds no warning.
func (x *itemFix) fixMildly(step proto.Message) []*planning.Plan {
	x.harmless = true
	x.warnIfPublished()
	x.SetBody(step)
	return []*planning.Plan{x.Plan}
}
