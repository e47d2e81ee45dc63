package planning

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// CheckNoLostSale refuses plans that sell, send or work on goods whose sale the ledger has lost.
func (s *Planner) CheckNoLostSale(plans []*Plan) error {
	return s.stock.CheckNoLostSale(newlyMoved(plans)...)
}

// newlyMoved returns the goods that plans sell, send or work on. It leaves out the plans that record a lost entry
// again, since they are how a loss is settled.
func newlyMoved(plans []*Plan) (items []ledger.ItemID) {
	for _, p := range eventPlans(plans) {
		if p.movesGoods() && p.change.Replaces == nil {
			items = append(items, p.Items()...)
		}
	}
	return items
}

// noticeLostSales compares the book with the ledger if the ledger lacks the newest sale of one of the items. A command
// that names goods by their id does not sync first, and the shop app syncs only now and then.
func (s *Planner) noticeLostSales(ctx context.Context, items []ledger.ItemID) error {
	for _, item := range items {
		sales, err := s.Book.TradesOf(item, book.Sales)
		if err != nil {
			return err
		}
		if len(sales) == 0 || !sales[len(sales)-1].TakenBack.IsZero() {
			continue
		}
		// If the node does not answer, neither does it answer the checks that follow.
		if isLost, _ := s.syncer.LossCheck.IsLost(ctx, book.Loss{Event: sales[len(sales)-1].Event}); isLost {
			return s.syncer.LossCheck.CheckLedger(ctx)
		}
	}
	return nil
}

// warnOfLostSale warns if the book has a sale of the plan's goods that the ledger does not show. A sale that the business
// can record again is refused by CheckNoLostSale before anybody sees this warning. The warning remains for a sale whose
// acceptance is lost, which only the buyer can record again.
func (s *Planner) warnOfLostSale(ctx context.Context, p *Plan) error {
	if p.item == nil || p.Obstacle != nil {
		return nil
	}
	if !s.Owns(p.item.View) && !p.Goods.OnMemo() {
		return nil
	}
	sales, err := s.Book.TradesOf(p.Item, book.Sales)
	if err != nil {
		return err
	}
	losses, err := s.Book.Losses()
	if err != nil {
		return err
	}
	for _, sale := range sales {
		recorded := slices.ContainsFunc(p.item.History, func(e client.Entry) bool {
			accept, _ := e.Event.Body.(*custodyv1.Accept)
			return !sale.WithMember() && e.Event.ID == sale.Event || slices.Equal(accept.GetOffer(), sale.Event[:])
		})
		settled := slices.ContainsFunc(losses, func(l book.Loss) bool { return l.Event == sale.Event && l.Settled })
		leavesGoodsInStock := !sale.TakenBack.IsZero() || sale.Part > 0
		if recorded || settled || leavesGoodsInStock {
			continue
		}
		// If the history has the offer, its acceptance is lost. Otherwise look up the event, because a node may show only
		// a part of a history.
		if !slices.ContainsFunc(p.item.History, func(e client.Entry) bool { return e.Event.ID == sale.Event }) {
			if receipt, _, err := s.Client.Receipt(ctx, sale.Event, client.Linearizable); receipt != nil || err != nil {
				continue
			}
			_ = s.syncer.LossCheck.CheckLedger(ctx) // it notes the loss; signing reports an error
		}
		to := cmp.Or(words.OneLine(sale.Name), s.Contacts()[sale.Partner], "a buyer")
		p.Warn(business.Warning{Code: business.SoldBefore, Message: fmt.Sprintf(
			"Your book says that %s was sold to %s on %s, but the ledger has lost that sale. Record the lost sale again before you do anything else with these goods.", p.Goods.Title(), to,
			format.ISODay(sale.At))})
	}
	return nil
}
