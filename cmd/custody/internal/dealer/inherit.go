package dealer

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// keepSplits notes the items that an entry parted from another: by a split, at the bench, or by the receipt of less than all.
func keepSplits(t *book.Tx, entry client.Entry) {
	add := func(from *custodyv1.ItemRef, output int, sent uint64) {
		t.AddSplit(ledger.NewItemID(entry.Event.ID, uint32(output)),
			book.Split{From: wire.ItemID(from.GetItem()), Entry: entry.Index, Sent: sent})
	}
	switch body := entry.Event.Body.(type) {
	case *custodyv1.Transform:
		if body.Process == custodyv1.Process_PROCESS_SPLIT && len(body.Inputs) == 1 {
			for i := range body.Outputs {
				add(body.Inputs[0], i, 0)
			}
		}
		meltsOne := body.Process == custodyv1.Process_PROCESS_MELT && len(body.Inputs) == 1 && len(body.Additions) == 0
		for i, o := range body.Outputs {
			if meltsOne || o.BillLine != 0 && len(body.Inputs) > 0 {
				t.AddMadeFrom(ledger.NewItemID(entry.Event.ID, uint32(i)), wire.ItemID(body.Inputs[0].GetItem()), entry.Index)
			}
		}
	case *custodyv1.Accept:
		if body.Received != nil {
			add(body.Item, 0, body.Received.Micrograms)
		}
	}
}

// TraceSplits returns the splits that led to an item. It first copies those that no sync has seen, because their
// outputs were split again before it.
func (s *Service) TraceSplits(ctx context.Context, item ledger.ItemID) ([]book.Split, error) {
	for asked := (ledger.ItemID{}); ; {
		splits, err := s.Book.Splits()
		chain, top := splits.Of(item), item
		if len(chain) > 0 {
			top = chain[len(chain)-1].From
		}
		if err != nil || top == asked {
			return chain, err
		}
		asked = top
		for entry, err := range s.Client.History(ctx, top, client.Linearizable) {
			if errors.Is(err, client.ErrRefused) || errors.Is(err, client.ErrPartial) { // it was another's
				break
			}
			if err == nil {
				err = s.Book.UpdateCopy(func(t *book.Tx) error {
					keepSplits(t, entry)
					return nil
				})
			}
			if err != nil {
				return nil, err
			}
		}
	}
}

// InheritedPurchases returns, for each item that has no purchase of its own, that of the goods it came out of.
// Such a trade keeps the Item that was bought, and its price is for all of that. It looks only among the given items,
// if there are any.
func (s *Service) InheritedPurchases(own map[ledger.ItemID]book.Trade, among ...ledger.ItemID) (map[ledger.ItemID]book.Trade, error) {
	splits, err := s.Book.Descents()
	if len(among) == 0 {
		among = slices.Collect(maps.Keys(splits))
	}
	inherited := map[ledger.ItemID]book.Trade{}
	for _, item := range among {
		if _, has := own[item]; has {
			continue
		}
		for _, split := range splits.Of(item) {
			if p, ok := own[split.From]; ok && p.Entry < split.Entry {
				inherited[item] = p
				break
			}
		}
	}
	return inherited, err
}

// TradesBehind returns the trades of items and of all that they came out of, in the order of the ledger.
func (s *Service) TradesBehind(items []ledger.ItemID) ([]book.Trade, error) {
	splits, err := s.Book.Descents()
	if err != nil {
		return nil, err
	}
	all, seen := slices.Clone(items), setOf(items)
	for i := 0; i < len(all); i++ {
		if split, ok := splits[all[i]]; ok && !seen[split.From] {
			seen[split.From], all = true, append(all, split.From)
		}
	}
	return s.Book.TradesAbout(all, book.AllTrades)
}

// latestByItem returns the last of each item's trades.
func latestByItem(trades []book.Trade) map[ledger.ItemID]book.Trade {
	latest := make(map[ledger.ItemID]book.Trade, len(trades))
	for _, t := range trades {
		latest[t.Item] = t
	}
	return latest
}

// InheritedPurchase returns the purchase of the goods that an item was split off; nil if there is none, or the item has its own.
func (s *Service) InheritedPurchase(item ledger.ItemID) (*book.Trade, error) {
	splits, splitsErr := s.Book.Descents()
	own, err := s.Book.TradesOf(item, book.Purchases)
	if err := cmp.Or(splitsErr, err); err != nil || len(own) > 0 {
		return nil, err
	}
	for _, split := range splits.Of(item) {
		trades, err := s.TradesOf(split.From, book.Purchases)
		if err != nil {
			return nil, err
		}
		if p, ok := latestByItem(trades)[split.From]; ok && p.Entry < split.Entry {
			return &p, nil
		}
	}
	return nil, nil
}

// PartsBought returns what was split off the goods of the chosen purchases, in the order of stock numbers.
// It leaves out a part that a member bought out of a parcel, which only that member can prove.
func (s *Service) PartsBought(purchases []book.Trade, chosen func(book.Trade) bool) (ids []ledger.ItemID, err error) {
	inherited, err := s.InheritedPurchases(latestByItem(purchases))
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(inherited, func(_ ledger.ItemID, p book.Trade) bool { return !chosen(p) })
	lines, err := s.Lines(book.WithID(slices.Collect(maps.Keys(inherited))...))
	slices.SortFunc(lines, ByNumber)
	for _, l := range lines {
		if s.Owns(l.View) || l.View.GetOutput() != nil {
			ids = append(ids, l.ID)
		}
	}
	return ids, err
}

// SupplierOf returns the supplier and invoice of an item or of the goods that it came out of, or "".
func SupplierOf(s *Service, item ledger.ItemID) (string, error) {
	own, ownErr := s.TradesOf(item, book.Purchases)
	purchase, err := s.InheritedPurchase(item)
	if len(own) > 0 {
		purchase = &own[len(own)-1]
	}
	if err := cmp.Or(ownErr, err); err != nil || purchase == nil {
		return "", err
	}
	return words.OneLine(words.Join(", ", purchase.Name, words.After("invoice ", purchase.Invoice))), nil
}
