package request

import (
	"context"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Sale is a sale to a private customer as it was typed, or a release of goods for another Reason.
type Sale struct {
	retail.Sale
	// Names has the goods. A stock number sells from its oldest delivery on, and any other name sells one item.
	Names []string
	// IsExact says that a stock number too means only the item that it names.
	IsExact bool
	// DefaultCount is how many equal pieces go if the sale has no quantity.
	DefaultCount uint32
	// Reason is why the goods leave the ledger. Zero means a sale to a private customer.
	Reason custodyv1.OutsideReason
	Memo   MemoRule
	// QueueAfter, if set, lets the sale of one name wait in the book if no node answers within that time.
	QueueAfter time.Duration
	// QueuesWithoutKey is for a front end that never repeats a request key. A sale with a key waits for the outbox, which
	// may itself be waiting for a node.
	QueuesWithoutKey bool
}

// WholeLot is the DefaultCount that sells all equal pieces.
const WholeLot = 0

// MemoRule says whether a sale may be of goods that the business has on memo. Such a sale also buys the goods.
type MemoRule int

// The rules. Goods on memo are sold one name at a time.
const (
	OwnGoods MemoRule = iota
	MemoGoods
	OwnOrMemoGoods // for a person, who is asked before anything is bought
)

// Finder looks up a name in a front end's own way, after it has brought the book up to date.
type Finder func(name string, prefer ...stock.State) (stock.Target, error)

// Sold is the outcome of a sale.
type Sold struct {
	outbox.Outcome
	// Outage is why the sale went to the queue. It is nil if a node answered.
	Outage error
}

// Sell is Perform for a sale. It chooses between own goods, memo goods and the queue. A sale that may have reached a
// node is never queued, because the goods could be sold twice.
func Sell(ctx context.Context, s *shop.Service, terms outbox.Terms, sale Sale, find Finder) (sold Sold, err error) {
	if hasQuantity := sale.Count > 0 || sale.Cut != nil || sale.Part != nil; !hasQuantity {
		sale.Count = sale.DefaultCount
	}
	mayQueue := sale.QueueAfter > 0 && sale.Memo != MemoGoods // a sale from memo needs no node
	if mayQueue {
		err = s.Retail.Probe(ctx, sale.QueueAfter)
	}
	if err == nil {
		sold.Outcome, err = s.Execute(ctx, outbox.Operation{Terms: terms, Plan: func() (*planning.Batch, error) { return sale.plan(ctx, s, find) }})
	}
	if !mayQueue || ctx.Err() != nil || !retail.NeverSent(err) {
		return sold, err
	}

	sold.Outage = err
	terms.TakesPart = false // the part is split off when the sale is signed
	if sale.QueuesWithoutKey {
		terms.Key = planning.RequestKey{}
	}
	sold.Outcome, err = s.Execute(ctx, outbox.Operation{Terms: terms, Plan: func() (*planning.Batch, error) { return sale.planQueued(ctx, s) }})
	return sold, err
}

func (sale Sale) plan(ctx context.Context, s *shop.Service, find Finder) (*planning.Batch, error) {
	prefer := map[MemoRule][]stock.State{MemoGoods: {stock.Borrowed}, OwnOrMemoGoods: {stock.InStock, stock.Borrowed}}[sale.Memo]
	var plans []*planning.Plan
	for _, name := range sale.Names {
		checkout := sale.checkout(name)
		target, err := find(name, prefer...)
		if err == nil {
			checkout.Target = target
		} else if !sale.isFromShelf(s, checkout.Number, err) {
			return nil, err
		}
		if isMemo, err := sale.isFromMemo(s, checkout.Target.Item); err != nil {
			return nil, err
		} else if isMemo {
			return shipping.OfShipment(s.Memos.PlanMemoSale(ctx, target.Item, sale.Sale))
		}
		batch, err := s.Retail.PlanCheckout(ctx, checkout)
		if err != nil {
			return nil, err
		}
		plans = append(plans, batch.Plans...)
	}
	return planning.Several(plans, nil)
}

// planQueued asks no node, not even for the name.
func (sale Sale) planQueued(ctx context.Context, s *shop.Service) (*planning.Batch, error) {
	checkout := sale.checkout(sale.Names[0])
	checkout.Queue = true
	item, err := s.Holdings.ResolveItem(ctx, sale.Names[0], stock.InStock)
	if err == nil {
		checkout.Target.Item = item
	} else if fault.CodeOf(err) != business.SeveralDeliveries {
		return nil, err
	}
	return s.Retail.PlanCheckout(ctx, checkout)
}

func (sale Sale) checkout(name string) retail.Checkout {
	checkout := retail.Checkout{Sale: sale.Sale, Reason: sale.Reason}
	if !sale.IsExact && !shipping.IsItemID(name) {
		checkout.Number = name
	}
	return checkout
}

// isFromShelf reports whether a stock number is sold although it names no single item.
func (sale Sale) isFromShelf(s *shop.Service, number string, lookupErr error) bool {
	if fault.CodeOf(lookupErr) != business.SeveralDeliveries || sale.Memo == MemoGoods {
		return false
	}
	h, err := s.Holdings.Of(number)
	return err == nil && h.Shelf() != nil
}

func (sale Sale) isFromMemo(s *shop.Service, item ledger.ItemID) (bool, error) {
	if sale.Memo != OwnOrMemoGoods {
		return sale.Memo == MemoGoods, nil
	}
	memo, _, err := s.Shipments.MemoOf(item)
	return memo != nil, err
}
