package planning

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// formerIDs returns the ids that goods had before the ledger lost them.
func (s *Planner) formerIDs(goods *stock.Item, losses []book.Loss) (items []ledger.ItemID) {
	if len(losses) == 0 {
		return nil
	}
	for old, id := range s.syncer.LossCheck.ReplacedIDs(losses) {
		if slices.Equal(id, goods.ID[:]) {
			items = append(items, wire.ItemID([]byte(old)))
		}
	}
	// Match lost imports by stock number too: if a list was just imported again, only the next sync links the ids.
	for _, l := range losses {
		isLostImport := l.Imported && !l.Settled
		if isLostImport && l.Item != goods.ID && goods.Stock != "" {
			if private, _ := s.Book.PrivateOf(l.Item); private.Stock == goods.Stock {
				items = append(items, l.Item)
			}
		}
	}
	return items
}

// warnOfLostSale warns if the book says that the plan's goods are sold already, by an entry that the ledger has lost.
func (s *Planner) warnOfLostSale(ctx context.Context, p *Plan) {
	if p.item == nil || p.Obstacle != nil {
		return
	}
	if !s.Owns(p.item.View) && !p.Goods.OnMemo() {
		return
	}
	sales, _ := s.Book.TradesOf(p.Item, book.Sales) // a book that cannot be read fails the commit
	losses, _ := s.Book.Losses()
	for _, item := range s.formerIDs(p.Goods, losses) {
		earlier, _ := s.Book.TradesOf(item, book.Sales)
		sales = append(sales, earlier...)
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
		}
		to := cmp.Or(words.OneLine(sale.Name), s.Contacts()[sale.Partner], "a buyer")
		p.Warn(business.Warning{Code: business.SoldBefore, Message: fmt.Sprintf(
			"Your book says that %s was sold to %s on %s, but the ledger has lost that sale. Record the lost sale again before you do anything else with these goods.", p.Goods.Title(), to,
			format.ISODay(sale.At))})
	}
}
