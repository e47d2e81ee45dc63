package registry

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PlanFixes is PlanFix for several items with values of their own, which a supplier has given.
// It also returns the items that the batch fixes. A warning names each item that has to wait. isFinal says that the
// caller adds a document, after which no undo is possible. Call Sync first.
func (s *Service) PlanFixes(
	ctx context.Context, fixes map[ledger.ItemID]typedgoods.Values, isFinal bool,
) (_ *planning.Batch, ids []ledger.ItemID, _ error) {
	items, err := s.core.Stock.Items(book.WithID(slices.Collect(maps.Keys(fixes))...))
	if err != nil {
		return nil, nil, err
	}
	slices.SortFunc(items, stock.ByNumber)
	refusal := fault.New(NothingToFix, "", "your book has none of these goods; check their stock numbers")
	fixed, warnings, err := planEach(items, func(item *stock.Item, planned []*record) (*record, error) {
		return s.planAdoption(ctx, item.ID, fixes[item.ID], planned)
	}, func(label string, reason error) string {
		refusal = fault.New(fault.CodeOf(reason), "", "%s is not fixed: %v", label, reason)
		return refusal.Error() + "."
	})
	if err != nil {
		return nil, nil, err
	}
	if fixed == nil {
		return nil, nil, refusal
	}
	for i, r := range fixed {
		ids = append(ids, r.Item)
		r.undoable = r.undoable && !isFinal
		if !s.core.SoldToCustomer(r.outermost()) || r.sharesPieceWith(fixed[:i]) {
			continue
		}
		sold := wire.ItemID(r.outermost().Item)
		sales, err := s.book.TradesOf(sold, book.Sales)
		if err != nil {
			return nil, nil, err
		}
		if len(sales) > 0 {
			warnings = append(warnings, s.tellBuyer(sales[len(sales)-1], s.core.ItemName(sold), ""))
		}
	}
	chainInPieces(fixed)
	b, err := s.fixBatch(ctx, fixed, warnings)
	return b, ids, err
}

// planEach plans the fixes of as many items as one action takes. An item that cannot be fixed just now gets a warning,
// which explain words.
func planEach(
	items []*stock.Item,
	plan func(item *stock.Item, planned []*record) (*record, error),
	explain func(label string, reason error) string,
) (fixed []*record, waiting []business.Warning, _ error) {
	wait := func(message string) {
		waiting = append(waiting, business.Warning{Code: CorrectionWaits, Routine: true, Message: message})
	}
	for i, item := range items {
		if len(fixed) == amendmentsMax {
			wait(fmt.Sprintf("Do this again for %d more.", len(items)-i))
			break
		}
		r, err := plan(item, fixed)
		switch {
		case err == nil:
			fixed = append(fixed, r)
		case fault.CodeOf(err) == "" || records.IsUnavailable(err):
			return nil, nil, err
		default:
			wait(explain(item.Label, err))
		}
	}
	return fixed, waiting, nil
}

// chainInPieces makes one plan of the fixes within each piece, so that each event builds on the one before. A piece goes
// before its stones, because its new weight counts their old ones. The ledger could undo only the last of those events.
func chainInPieces(fixed []*record) {
	byDepth := func(a, b *record) int { return len(a.pieces) - len(b.pieces) }
	firsts := map[ledger.ItemID]*record{}
	for _, r := range slices.SortedStableFunc(slices.Values(fixed), byDepth) {
		if r.plans == nil {
			continue
		}
		piece := wire.ItemID(r.outermost().Item)
		first := firsts[piece]
		if first == nil {
			firsts[piece] = r
			continue
		}
		first.Then(r.plans...)
		first.Warnings = append(first.Warnings, r.Warnings...)
		first.Concerns = append(first.Concerns, r.Concerns...)
		first.undoable = false
		r.plans = nil
	}
}

// planAdoption plans to give one item a supplier's values.
func (s *Service) planAdoption(
	ctx context.Context, item ledger.ItemID, values typedgoods.Values, planned []*record,
) (*record, error) {
	r, err := s.readRecord(ctx, stock.Target{Item: item})
	if err != nil {
		return nil, err
	}
	// That the supplier contradicts the record is the reason for the fix, and no reason to hesitate.
	r.Warnings = slices.DeleteFunc(r.Warnings, func(w business.Warning) bool {
		return w.Concern != nil && w.Concern.IsContraryAnswer()
	})

	// An undo must be the first event on its piece, and chainInPieces may put another event before it.
	undos := slices.DeleteFunc(slices.Clone(planned), func(other *record) bool { return !wire.IsUndo(other.Body()) })
	if r.sharesPieceWith(undos) {
		return nil, errSamePiece
	}
	r.followsFixInPiece = r.sharesPieceWith(planned)

	lot, err := s.LotOf(item)
	if err != nil {
		return nil, err
	}
	if r.plans, err = s.revise(ctx, r, Fix{Values: values}, lot); err != nil {
		return nil, err
	}
	return r, nil
}

// CheckValues returns an error if no owner could give goods some values. setItems is as for typedgoods.Restate.
func CheckValues(goods *custodyv1.ItemRegister, values typedgoods.Values, setItems []*custodyv1.Mass) error {
	wanted, _, err := typedgoods.Restate(goods, values, setItems)
	if err != nil {
		return err
	}
	if len(setItems) > 0 { // a registration has none
		wanted.BillIncomplete = true
		wanted.HsCode = ""
	}
	return checkWanted(wanted)
}
