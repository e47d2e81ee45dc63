package registry

import (
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// EarlierWeights are the weights that an item had before a task at the bench.
type EarlierWeights struct {
	Item    ledger.ItemID
	Weights []book.Figure // with the stable numbers of their lines
}

// Plan plans the restatement that gives the item those weights. The batch has one plan. mark is a sentence on the
// mark that papers will get, or "".
//
// An error with a code says why the record cannot take the weights now. That includes a restatement that would end a
// document for good, since a person should decide on that separately. Suppliers' answers are filed again instead.
func (earlier EarlierWeights) Plan(ctx context.Context, s *Service) (_ *planning.Batch, mark string, _ error) {
	item := earlier.Item
	r, err := s.readRecord(ctx, stock.Target{Item: item})
	if err != nil {
		return nil, "", err
	}
	numbers, err := s.book.LineNumbers()
	if err != nil {
		return nil, "", err
	}
	for _, weight := range earlier.Weights {
		figure, isOnRecord := r.presentFigure(weight, numbers.Removed(item))
		if !isOnRecord {
			return nil, "", fault.New(NotFixable, "", "the record of %s no longer has that metal", r.Goods.Title())
		}
		r.Goods.Figures = append(slices.Clip(r.Goods.Figures), figure)
	}
	lot, err := s.LotOf(item)
	if err != nil {
		return nil, "", err
	}
	r.undoesWork = true
	if r.plans, err = s.revise(ctx, r, Fix{Surplus: SurplusOnRecord}, lot); err != nil {
		return nil, "", err
	}
	if len(r.plans) != 1 {
		return nil, "", fault.New(NothingToFix, "", "the record of %s has that weight already", r.Goods.Title())
	}
	if at := slices.IndexFunc(r.Warnings, func(w business.Warning) bool { return w.Code == DocumentsLapse }); at >= 0 {
		return nil, "", fault.New(NotFixable, "", "%s To accept that, fix the weight by itself", r.Warnings[at].Message)
	}

	// Readers excuse a restatement that only drops metal, or only gives back the last loss; see telling.UndoesMetalWork.
	dropsLine := slices.ContainsFunc(earlier.Weights, isAbsent)
	onlyDrops := !slices.ContainsFunc(earlier.Weights, func(f book.Figure) bool { return !isAbsent(f) })
	onlyGivesBack := !dropsLine && r.endsWithLossBy(s.book.Party)
	if onlyGivesBack {
		r.Warnings = slices.DeleteFunc(r.Warnings, func(w business.Warning) bool { return w.Code == LastingWarning })
	}
	if isExcused := onlyDrops || onlyGivesBack; !isExcused || r.mayHideGrownShare(dropsLine) {
		mark = r.mark
	} else {
		r.Warnings = slices.DeleteFunc(r.Warnings, func(w business.Warning) bool { return w.Code == GoodsRestated })
	}
	b, err := s.fixBatch(ctx, []*record{r}, nil)
	return b, mark, err
}

// mayHideGrownShare reports whether readers mark even an undone sizing, because the share of some origin of the item's
// own metal could have grown unseen. That is so for a mix, and for a reported origin beside a dropped line.
func (r *record) mayHideGrownShare(dropsLine bool) bool {
	recorded := r.Goods.RawSummary()
	for i, part := range recorded.Parts {
		if recorded.Places[i].Item != r.Item || telling.IsStone(part.Matter.Material) {
			continue
		}
		seen := map[custodyv1.Metal]bool{}
		for _, o := range part.Origins {
			if seen[o.Metal] || dropsLine && o.Recorded != nil {
				return true
			}
			seen[o.Metal] = true
		}
	}
	return false
}

// presentFigure applies the gain of an earlier weight to what its part weighs today, under the line's present number.
func (r *record) presentFigure(weight book.Figure, removed book.RemovedLines) (_ book.Figure, isOnRecord bool) {
	goods := r.told()
	present, part := book.Figure{Item: r.Item}, telling.MatterOf(goods)
	for i, line := range goods.Bill {
		if removed.Stable(uint32(i+1)) == weight.Line {
			present.Line, part = uint32(i+1), telling.MatterOf(line)
		}
	}
	if weight.Line != 0 && present.Line == 0 {
		return present, false
	}
	present.Change = summary.Change{Of: summary.MaterialOf(part), Field: summary.FieldWeight, Was: fmt.Sprint(part.Mass)}
	if isAbsent(weight) {
		return present, true
	}
	if part.Mass == 0 { // only the piece has a weight
		part.Mass = goods.Mass.GetMicrograms()
		present.Change = summary.Change{Field: summary.FieldWeight, Was: fmt.Sprint(part.Mass)}
	}
	present.Now = fmt.Sprint(int64(part.Mass) + unrecorded.Gain(weight.Change))
	return present, true
}

// endsWithLossBy reports whether the last change of a piece's matter was a party's taking metal off a line.
// Buyers get no warning of a restatement that gives that metal back; see provenance.Amendment.StaysWithinOwnLoss.
func (r *record) endsWithLossBy(party ledger.PartyID) bool {
	for _, entry := range slices.Backward(r.Record().History) {
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Transform:
			if onlySetsIt := body.Filings == nil && wire.ItemID(body.Inputs[0].Item) != r.Item; onlySetsIt {
				continue
			}
			return body.LineLoss != nil && entry.Event.Party == party
		case *custodyv1.Amend, *custodyv1.Reweigh, *custodyv1.Specify, *custodyv1.Downgrade, *custodyv1.Correct:
			return false
		}
	}
	return false
}
