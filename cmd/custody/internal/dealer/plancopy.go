package dealer

import (
	"cmp"
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PlansFromCopy starts a plan for each item from the book's copy, which takes no call for an item.
// Execute reads each item again before it signs.
func (s *Service) PlansFromCopy(ctx context.Context, items []ledger.ItemID) ([]*Plan, error) {
	if err := s.UpdateSummaries(ctx, items...); err != nil && !book.IsFull(err) {
		return nil, err
	}
	behind, behindErr := s.Book.AdvisoriesBehind()
	rows, err := s.Book.RowsByID(items)
	if err := cmp.Or(behindErr, err); err != nil {
		return nil, err
	}
	n, plans, seen := s.Builder(), make([]*Plan, len(items)), map[ledger.ItemID]bool{}
	for i, item := range items {
		row := rows[item]
		if row == nil {
			return nil, fault.New(UnknownItem, "lines", "%w: %s is not among your goods", ErrUnknown, item)
		}
		p := &Plan{
			item: s.WithParts(row.Copy, 0), Line: n.Line(row),
			ref: &custodyv1.ItemRef{Item: item[:], Prev: row.View.Prev},
		}
		p.Item = item
		p.Line.Label = s.RowLabel(row)
		if behind {
			p.Line.MarkUnchecked()
		}
		if err := s.Describe(p.Line); err != nil {
			return nil, err
		}
		if seen[item] {
			return nil, fault.New(NamedTwice, "lines", "%s is on two lines; make them one", p.Line.Title())
		}
		plans[i], seen[item] = p, true
	}
	return plans, ctx.Err()
}

// WarnFromCopy warns of the concerns that the last sync found, and of numbers that other goods have too.
func (s *Service) WarnFromCopy(ctx context.Context, p *Plan) error {
	s.WarnOfConcerns(p, p.Line)
	s.WarnOfListed(p, p.Line)
	if s.WasRestored() {
		s.warnOfLostSale(ctx, p)
	}
	_, err := s.FindDuplicates(ctx, p)
	return err
}
