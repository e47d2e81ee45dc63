package retail

import (
	"context"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Checkout is a sale as a front end has read it. The front end looks up the name that the seller gave, and passes on
// both the name and the result, even if that is an error:
//
//	c := retail.Checkout{Sale: sale}
//	c.Number = name
//	c.Target, c.LookupErr = lookUp(name)
//	batch, err := service.PlanCheckout(ctx, c)
//
// Number stays empty if the seller has chosen one exact item, such as by its tag.
type Checkout struct {
	Sale
	Target stock.Target
	// LookupErr says why there is no Target. A stock number that fits several deliveries is sold all the same.
	LookupErr error
	// Reason is why the goods leave the ledger. Zero means a sale to a private customer.
	Reason custodyv1.OutsideReason
	// Queue lets a sale to a private customer wait in the book, and asks no node. SellOrQueue says when to set it.
	Queue bool
}

// PlanCheckout chooses how to sell the business's own goods, and plans that. A stock number that has a shelf is sold from
// its oldest delivery on, and then from the parts that have come back. Any other name sells the Target.
//
// Goods that are here on memo must be bought from their owner too; see PlanMemoSale in package shipping.
func (s *Service) PlanCheckout(ctx context.Context, c Checkout) (*planning.Batch, error) {
	if c.LookupErr != nil && fault.CodeOf(c.LookupErr) != business.SeveralDeliveries {
		return nil, c.LookupErr
	}
	if c.Queue {
		return s.planQueuedCheckout(c)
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

	// The name has no shelf, so it has to be that of one item.
	if c.LookupErr != nil {
		return nil, c.LookupErr
	}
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

func (s *Service) planQueuedCheckout(c Checkout) (*planning.Batch, error) {
	if c.LookupErr != nil { // there is no item to fall back on
		h, err := s.core.Holdings.Of(c.Number)
		if err != nil {
			return nil, err
		}
		if h.Shelf() == nil {
			return nil, fault.New(fault.Invalid, "", "none of %.60q is left in your stock; check the stock number, or enter the new delivery first", c.Number)
		}
	}
	return s.planQueuedSale(c.Target.Item, c.Sale)
}

// SellOrQueue calls sell if a node answers within the timeout. If no node answers, or sell fails before it has sent
// anything, it calls queue with that error; queue should then execute the Checkout with Queue set.
// A sale that may have reached a node is never queued, because the goods could be sold twice.
func (s *Service) SellOrQueue(ctx context.Context, timeout time.Duration, sell func() error, queue func(cause error) error) error {
	err := s.probe(ctx, timeout)
	if err == nil {
		err = sell()
	}
	isCanceled := ctx.Err() != nil
	if isCanceled || !neverSent(err) {
		return err
	}
	return queue(err)
}
