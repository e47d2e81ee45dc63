package proposals

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
)

// PlanKept is registry.Service.PlanKept that also proposes each correction to the buyers of the parts that were sold out
// of its item. It syncs first.
func (s *Service) PlanKept(ctx context.Context) (*planning.Batch, error) {
	b, items, err := s.registry.PlanKept(ctx)
	if err != nil {
		return nil, err
	}
	var drafts []*draft
	for _, item := range items {
		values, err := s.registry.WithKeptValues(ctx, item, nil)
		if err != nil {
			return nil, err
		}
		if drafts, err = s.draftForBuyers(ctx, drafts, item, values, b); err != nil {
			return nil, err
		}
	}
	return b, s.addDrafts(b, drafts)
}

// PlanMisread is registry.Service.PlanMisread that also proposes each correction to the buyers of the goods.
func (s *Service) PlanMisread(ctx context.Context, request registry.Misread) (*planning.Batch, error) {
	var items []ledger.ItemID
	right := map[ledger.ItemID]typedgoods.Values{}
	b, err := s.registry.PlanMisread(ctx, request, func(item ledger.ItemID, values typedgoods.Values) (bool, error) {
		if len(values) == 0 {
			return false, nil
		}
		items, right[item] = append(items, item), values
		return s.IsSold(ctx, item)
	})
	if err != nil {
		return nil, err
	}
	var drafts []*draft
	for _, item := range items {
		if drafts, err = s.draftForBuyers(ctx, drafts, item, right[item], b); err != nil {
			return nil, err
		}
	}
	if len(drafts) == 0 && b.Action.Text == "" {
		return nil, fault.New(registry.NothingToFix, "", "these goods are sold, and their buyers have your proposal already")
	}
	return b, s.addDrafts(b, drafts)
}

// draftForBuyers adds the proposals that give the buyers of an item, or of its parts, some values.
func (s *Service) draftForBuyers(
	ctx context.Context, drafts []*draft, item ledger.ItemID, values typedgoods.Values, b *planning.Batch,
) ([]*draft, error) {
	x, err := s.readSubject(ctx, item)
	if err != nil || len(x.sales) == 0 {
		return drafts, err
	}
	changes, err := s.changesOf(x, values)
	if err != nil {
		return nil, err
	}
	return s.draft(drafts, x, x.sales, changes, b)
}
