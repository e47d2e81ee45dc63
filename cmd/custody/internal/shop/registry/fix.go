package registry

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of a fix. The first three are errors, and the others warnings.
const (
	NothingToFix    fault.Code = "nothing-to-fix"
	NotFixable      fault.Code = "not-fixable"
	NeedsNewID      fault.Code = "needs-new-id"
	NewID           fault.Code = "new-id"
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
	Sold   bool              // also fix those that customers and other non-members have bought; it needs rules version 5
	NewID  bool              // the item may be voided and registered anew, if the rules have no other way
	// RecordOnly refuses what only the book could keep.
	RecordOnly bool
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
// From rules version 5 on, it fills in unknown values, and otherwise restates the item. Under older rules it picks the
// mildest events: fill-in, downgrade and correction, else an amendment, else a new registration. Where none of those
// can lower a fineness, the book keeps the correction.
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
	if f.Sold {
		if err := s.core.NeedRules(ctx, ledger.RulesVersion5, "fixing the sold pieces of a lot"); err != nil {
			return nil, err
		}
	}
	lot, err := s.LotOf(t.Item)
	if err != nil {
		return nil, err
	}
	r.plans, err = s.fixItem(ctx, r, f, lot)
	meansSoldPieces := f.Sold || len(f.Values) == 0 && r.revises // a fix that changes nothing has no other purpose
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
	var kept []business.Warning
	for _, r := range fixed {
		plans, notes, kept = append(plans, r.plans...), append(notes, r.kept...), append(kept, r.keptWarnings...)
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
	b.Warnings = append(joinWarnings(append(b.Warnings, kept...), fixed), warnings...)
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

// fixItem returns no plans if the book keeps the whole fix.
func (s *Service) fixItem(ctx context.Context, r *record, f Fix, lot *Lot) (plans []*planning.Plan, err error) {
	if r.revises {
		return s.revise(ctx, r, f, lot)
	}
	if !s.mayFix(r.Goods.Raw().View) {
		return nil, fault.New(NotFixable, "", "%s is not in your stock (%s); tell its owner what is wrong", r.Goods.Title(), r.Goods.Status())
	}
	if !f.RecordOnly {
		if f.Values, err = s.keepKarats(ctx, r, f.Values); err != nil {
			return nil, err
		}
	}
	kept := r.change
	plans, err = s.fixRecord(ctx, r, f, lot)
	switch {
	case r.kept == nil:
	case fault.CodeOf(err) == NothingToFix:
		return nil, nil
	default:
		r.change, r.result, r.harmless = kept+"; "+r.change, "", false
	}
	return plans, err
}

// mayFix reports whether the business owns goods, or has sold them to a customer. A set item is as its piece.
func (s *Service) mayFix(v *custodyv1.ItemView) bool {
	if len(v.Within) > 0 {
		if piece, err := s.core.Stock.Item(wire.ItemID(v.Within)); err == nil && s.mayFix(piece.Raw().View) {
			return true
		}
	}
	return v.Status == custodyv1.ItemStatus_ITEM_STATUS_LIVE && (s.core.Owns(v) || s.core.IsCustomers(v))
}

func (s *Service) fixRecord(ctx context.Context, r *record, f Fix, lot *Lot) ([]*planning.Plan, error) {
	wanted, err := r.edit(r.goods, f.Values)
	if err != nil {
		return nil, err
	}
	x := &itemFix{record: r, wanted: wanted}
	if err := s.core.FitRules(ctx, wanted); err != nil {
		return nil, err
	}
	present, presentErr := r.edit(r.public, nil)
	if x.signed, err = r.toSign(wanted); err != nil || presentErr != nil {
		return nil, cmp.Or(err, presentErr)
	}
	// Goods that were worked on may have a form that no registration has. The ledger then judges the mild steps.
	invalid := checkWanted(wanted)
	if invalid != nil && checkWanted(present) == nil {
		return nil, invalid
	}
	if sameGoods(present, x.signed) {
		return nil, fault.New(NothingToFix, "", "the record of %s says that already; change what is wrong", r.Goods.Label)
	}
	x.changes = summary.Compare(r.goods, wanted)
	x.describe()
	if err := s.prepare(ctx, x); err != nil {
		return nil, err
	}
	if err := s.whoIsTold(ctx, x); err != nil {
		return nil, err
	}
	if steps := s.mildSteps(r, present, x.signed); steps != nil && (invalid != nil || !s.prefersAmendment(ctx, x, steps)) {
		return s.fixMildly(ctx, x, steps, lot)
	}
	if err := cmp.Or(s.checkRestatable(r), invalid); err != nil {
		return nil, err
	}
	err = s.core.NeedRules(ctx, ledger.RulesVersion4, "changing these values of "+r.Goods.Label)
	if fault.CodeOf(err) == account.OldRules && s.canVoid(r.Record()) {
		return s.replace(ctx, x, f.NewID)
	}
	if err != nil {
		return nil, err
	}
	r.SetBody(&custodyv1.Amend{Item: r.Ref(), Goods: x.signed})
	if err := s.refileAnswers(x, x.amendment()); err != nil {
		return nil, err
	}
	if err := s.core.Stock.Describe(lot.Unsold...); err != nil {
		return nil, err
	}
	x.warnOfDocuments(x.amendment().Keeps)
	x.warnOfAmendment(lot)
	x.warnIfPublished()
	return []*planning.Plan{r.Plan}, nil
}

func (x *itemFix) amendment() *provenance.Amendment {
	return &provenance.Amendment{Before: provenance.RecordOf(x.public), After: provenance.RecordOf(x.signed)}
}

// prefersAmendment reports whether an amendment can replace a downgrade at no cost. A downgrade would warn even those
// who buy the goods as what they are.
func (s *Service) prefersAmendment(ctx context.Context, x *itemFix, steps []proto.Message) bool {
	downgrades := slices.ContainsFunc(steps, func(step proto.Message) bool {
		_, ok := step.(*custodyv1.Downgrade)
		return ok
	})
	v := x.Goods.Raw().View
	return downgrades && v.Amendable && len(v.Within) == 0 && records.Blocked(v, records.Altering) == "" &&
		s.checkRestatable(x.record) == nil && len(x.changes.Upgrades()) == 0 && len(x.lapsing(x.amendment().Keeps)) == 0 &&
		s.core.NeedRules(ctx, ledger.RulesVersion4, "") == nil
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

func (s *Service) fixMildly(ctx context.Context, x *itemFix, steps []proto.Message, lot *Lot) ([]*planning.Plan, error) {
	v := x.Goods.Raw().View
	if !s.core.Owns(v) {
		if err := s.core.NeedRules(ctx, ledger.RulesVersion4, "correcting a piece that is sold"); err != nil {
			return nil, err
		}
	}
	for _, body := range steps {
		if err := s.core.NeedRulesOf(ctx, body, "this correction"); err != nil {
			return nil, err
		}
	}
	x.warnOfSteps(steps, lot)
	x.warnIfPublished()
	if body, ok := steps[0].(*custodyv1.Downgrade); ok && len(v.Within) > 0 {
		if len(steps) > 1 {
			return nil, fault.New(NotFixable, "", "%s is set in a piece; fix one of its parts at a time", x.Goods.Title())
		}
		piece, err := s.onPiece(ctx, x.Plan, body)
		return []*planning.Plan{piece}, err
	}
	x.SetBody(steps[0])
	for _, body := range steps[1:] {
		x.Then(x.Step(body, x.Item))
	}
	return []*planning.Plan{x.Plan}, nil
}

// checkRestatable says why goods can be neither amended nor registered anew.
func (s *Service) checkRestatable(r *record) error {
	const downgrades = "that stones are not natural, or were treated"
	l := r.Goods
	switch {
	case !s.core.Owns(l.Raw().View):
		return fault.New(NotFixable, "", "%s is sold, so you can only lower its karat, and record %s. For anything else, take it back first", l.Title(), downgrades)
	case len(l.Raw().View.Within) == 0 && l.State != stock.InStock:
		return fault.New(NotFixable, "", "%s is not on your shelf (%s); get it back, or withdraw the offer, first", l.Title(), l.Status())
	case !l.Raw().View.Amendable && !s.canVoid(r.Record()):
		return fault.New(NotFixable, "", "%s was worked on, or another business has had it, so these values stay. You can fill in what "+
			"is unknown, weigh it again, lower its karat, and record %s. For anything else, add a document with the right values", l.Title(), downgrades)
	case !l.RawSummary().Current:
		return fault.New(planning.GoodsNotChecked, "", "the full record of %s did not arrive; try again later", l.Title())
	}
	return nil
}

// replace voids an item and registers the wanted goods, which take over all that the book has on it.
func (s *Service) replace(ctx context.Context, x *itemFix, permitted bool) (_ []*planning.Plan, err error) {
	const vote = "until the associations have voted for rules version 4, this takes a new record"
	if err := s.CheckVoid(x.Goods); err != nil {
		return nil, fault.New(fault.CodeOf(err), "", "%s: %s; %v", x.Goods.Title(), vote, err)
	}
	first := x.Goods.Raw().View.Registration
	goods, sealed := proto.CloneOf(x.wanted), ""
	goods.Acquisition = first.Acquisition
	goods.Reference = first.Reference
	goods.EarlierItem = first.EarlierItem
	if err := s.core.NeedRulesOf(ctx, goods, noveltyOf(goods)); err != nil {
		return nil, err
	}
	if !permitted {
		return nil, fault.New(NeedsNewID, "", "%s: %s with a new id", x.Goods.Title(), vote)
	}
	if x.sealed {
		if goods, sealed, err = seal(goods); err != nil {
			return nil, err
		}
	}
	p := x.Step(goods, ledger.ItemID{})
	p.Question = x.Question
	p.SetPrivate(custodyv1.PrivateField_PRIVATE_FIELD_STOCK_NUMBER, x.Goods.Stock)
	p.SetPrivate(custodyv1.PrivateField_PRIVATE_FIELD_DESCRIPTION, sealed)
	*p.Change() = planning.Change{Sealed: sealed, Replaces: &planning.Replacement{Event: ledger.EventID(x.Goods.Raw().View.CreatedBy), Outputs: 1}}
	x.SetBody(&custodyv1.ItemVoid{Item: x.Ref(), Reason: custodyv1.VoidReason_VOID_REASON_MISTAKE})
	x.Say("Take back the registration of", "Took back the registration of")
	x.warnOfDocuments(func(int) bool { return false })
	x.warn(NewID, "it gets a new record, with the same stock number, price, photo and supplier. Print its tag and papers again")
	return []*planning.Plan{x.Plan, p}, nil
}
