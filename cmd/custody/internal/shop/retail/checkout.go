package retail

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Checkout is a sale of the business's own goods. Number stays empty if the seller has chosen one exact item.
type Checkout struct {
	Sale
	// Target is the item that the seller has named. It is zero if Number fits several deliveries.
	Target stock.Target
	// Reason is why the goods leave the ledger. Zero means a sale to a private customer.
	Reason custodyv1.OutsideReason
	// Queue lets a sale to a private customer wait in the book, and asks no node. request.Sell says when to set it.
	Queue bool
}

// PlanCheckout chooses how to sell the business's own goods, and plans that. A stock number that has a shelf is sold from
// its oldest delivery on, and then from the parts that have come back. Any other name sells the Target.
//
// Goods that are here on memo must be bought from their owner too; see PlanMemoSale in package shipping.
func (s *Service) PlanCheckout(ctx context.Context, c Checkout) (*planning.Batch, error) {
	if err := s.checkHasGoods(c); err != nil {
		return nil, err
	}
	if c.Queue {
		return s.planQueuedSale(c.Target.Item, c.Sale)
	}
	if c.Reason == custodyv1.OutsideReason_OUTSIDE_REASON_UNSPECIFIED {
		c.Reason = custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER
	}

	// The shelf comes first: the lookup may have found a delivery that is not the oldest.
	if c.Number != "" {
		plans, err := s.planByNumber(ctx, c.Reason, c.Sale)
		if err != nil {
			return nil, err
		}
		if plans != nil {
			return planning.Several(plans, nil)
		}
	}

	// The name has no shelf, so it is that of one item.
	left, err := s.core.Holdings.One(c.Number, c.Target.Item)
	if err != nil {
		return nil, err
	}
	c.Number = ""
	p, err := s.PlanRelease(ctx, c.Target, c.Reason, c.Sale)
	if takesAll := c.Count == 0 && c.Cut == nil && c.Part == nil; err == nil && left != nil && takesAll {
		p.Warn(left.Warning())
	}
	return planning.One(p, err)
}

// checkHasGoods refuses a checkout that has neither an item nor a shelf.
func (s *Service) checkHasGoods(c Checkout) error {
	if c.Target.Item != (ledger.ItemID{}) {
		return nil
	}
	h, err := s.core.Holdings.Of(c.Number)
	if err == nil && h.Shelf() == nil {
		return fault.New(fault.Invalid, "", "none of %.60q is left in your stock; check the stock number, or enter the new delivery first", c.Number)
	}
	return err
}
