package planning

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PlansFromCopy starts a plan for each item from the book's copy, which saves a request per item. CheckCurrent reads
// each item again before the plans are signed.
func (s *Planner) PlansFromCopy(ctx context.Context, items []ledger.ItemID) ([]*Plan, error) {
	if err := s.syncer.UpdateSummaries(ctx, items...); err != nil && !book.IsFull(err) {
		return nil, err
	}
	behind, err := s.Book.AdvisoriesBehind()
	if err != nil {
		return nil, err
	}
	rows, err := s.Book.RowsByID(items)
	if err != nil {
		return nil, err
	}
	n := s.stock.Builder()
	plans := make([]*Plan, len(items))
	seen := map[ledger.ItemID]bool{}
	for i, item := range items {
		row := rows[item]
		if row == nil {
			return nil, fault.New(business.UnknownItem, "lines", "%w: %s is not among your goods", business.ErrUnknown, item)
		}
		goods, err := n.Item(row)
		if err != nil {
			return nil, err
		}
		whole, err := s.records.WithParts(row.Copy, 0)
		if err != nil {
			return nil, err
		}
		p := &Plan{
			item: whole, Goods: goods,
			ref: &custodyv1.ItemRef{Item: item[:], Prev: row.View.Prev},
		}
		p.Item = item
		p.Goods.Label = s.RowLabel(row)
		if behind {
			p.Goods.MarkUnchecked()
		}
		if err := s.stock.Describe(p.Goods); err != nil {
			return nil, err
		}
		if seen[item] {
			return nil, fault.New(business.NamedTwice, "lines", "%s is on two lines; make them one", p.Goods.Title())
		}
		plans[i] = p
		seen[item] = true
	}
	return plans, ctx.Err()
}

// WarnFromCopy warns of the concerns that the last sync found, and of numbers that other goods have too.
func (s *Planner) WarnFromCopy(ctx context.Context, p *Plan) error {
	s.WarnOfConcerns(p, p.Goods)
	if err := s.WarnOfListed(p, p.Goods); err != nil {
		return err
	}
	wasRestored, err := s.WasRestored()
	if err != nil {
		return err
	}
	if wasRestored {
		if err := s.warnOfLostSale(ctx, p); err != nil {
			return err
		}
	}
	_, err = s.FindDuplicates(ctx, p)
	return err
}
