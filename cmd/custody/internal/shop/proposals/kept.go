package proposals

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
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
		x, err := s.readSubject(ctx, item)
		if err != nil {
			return nil, err
		}
		if len(x.sales) == 0 {
			continue
		}
		values, err := s.registry.WithKeptValues(ctx, item, nil)
		if err != nil {
			return nil, err
		}
		changes, err := s.changesOf(x, values)
		if err != nil {
			return nil, err
		}
		if drafts, err = s.draft(drafts, x, x.sales, changes, b); err != nil {
			return nil, err
		}
	}
	return b, s.addDrafts(b, drafts)
}
