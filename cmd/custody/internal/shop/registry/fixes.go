package registry

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PlanFixes is PlanFix under rules version 5 for several items with values of their own, which a supplier has given.
// A warning names each item that has to wait. Call Sync first.
func (s *Service) PlanFixes(ctx context.Context, fixes map[ledger.ItemID]typedgoods.Values) (*planning.Batch, error) {
	if err := s.core.NeedRules(ctx, ledger.RulesVersion5, "adopting a supplier's correction"); err != nil {
		return nil, err
	}
	items, err := s.core.Stock.Items(book.WithID(slices.Collect(maps.Keys(fixes))...))
	if err != nil {
		return nil, err
	}
	slices.SortFunc(items, stock.ByNumber)
	var fixed []*record
	var waiting []business.Warning
	var refusal error
	wait := func(message string) {
		waiting = append(waiting, business.Warning{Code: CorrectionWaits, Routine: true, Message: message})
	}
	for i, item := range items {
		if len(fixed) == amendmentsMax {
			wait(fmt.Sprintf("Do this again for %d more.", len(items)-i))
			break
		}
		r, err := s.planOneOfSeveral(ctx, item.ID, fixes[item.ID], fixed)
		switch {
		case err == nil:
			fixed = append(fixed, r)
		case fault.CodeOf(err) == "" || records.IsUnavailable(err):
			return nil, err
		default:
			refusal = fault.New(fault.CodeOf(err), "", "%s is not fixed: %v", item.Label, err)
			wait(refusal.Error() + ".")
		}
	}
	if fixed == nil {
		return nil, cmp.Or[error](refusal, fault.New(NothingToFix, "", "your book has none of these goods"))
	}
	return s.fixBatch(ctx, fixed, waiting)
}

func (s *Service) planOneOfSeveral(
	ctx context.Context, item ledger.ItemID, values typedgoods.Values, planned []*record,
) (*record, error) {
	r, err := s.readRecord(ctx, stock.Target{Item: item})
	if err != nil {
		return nil, err
	}
	if r.sharesPieceWith(planned) {
		return nil, fault.New(NotFixable, "", "another part of the same piece is fixed first; then do this again")
	}
	lot, err := s.LotOf(item)
	if err != nil {
		return nil, err
	}
	// That the supplier contradicts the record is the reason for the fix, and no reason to hesitate.
	r.Warnings = slices.DeleteFunc(r.Warnings, func(w business.Warning) bool {
		return w.Concern != nil && w.Concern.IsContraryAnswer()
	})
	r.plans, err = s.revise(ctx, r, values, lot)
	return r, err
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
