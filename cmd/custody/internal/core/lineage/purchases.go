package lineage

import (
	"maps"
	"math"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// InheritedPurchases returns, for each item that has no purchase in own, the purchase of the goods that the item came
// from. The Item and the price of such a trade remain those of the whole purchase. If among is not empty, only these
// items are considered.
func (s *Tracer) InheritedPurchases(
	own map[ledger.ItemID]book.Trade, among ...ledger.ItemID,
) (map[ledger.ItemID]book.Trade, error) {
	splits, err := s.Book.Descents()
	if err != nil {
		return nil, err
	}
	if len(among) == 0 {
		among = slices.Collect(maps.Keys(splits))
	}
	// The parts of a lot share their ancestors, so each answer is kept.
	behind := map[ledger.ItemID]*book.Trade{}
	var purchaseBehind func(item ledger.ItemID, before uint64) *book.Trade
	purchaseBehind = func(item ledger.ItemID, before uint64) *book.Trade {
		split, isSplit := splits[item]
		if !isSplit || split.Entry >= before { // only a damaged book has a circle
			return nil
		}
		if found, isKnown := behind[item]; isKnown {
			return found
		}
		if p, ok := own[split.From]; ok && p.Entry < split.Entry {
			behind[item] = &p
		} else {
			behind[item] = purchaseBehind(split.From, split.Entry)
		}
		return behind[item]
	}
	inherited := map[ledger.ItemID]book.Trade{}
	for _, item := range among {
		if _, has := own[item]; !has && purchaseBehind(item, math.MaxUint64) != nil {
			inherited[item] = *behind[item]
		}
	}
	return inherited, nil
}

// TradesBehind returns the trades of items and of all that they came out of, in the order of the ledger.
func (s *Tracer) TradesBehind(items []ledger.ItemID) ([]book.Trade, error) {
	splits, err := s.Book.Descents()
	if err != nil {
		return nil, err
	}
	all := slices.Clone(items)
	seen := business.SetOf(items)
	for i := 0; i < len(all); i++ {
		if split, ok := splits[all[i]]; ok && !seen[split.From] {
			seen[split.From] = true
			all = append(all, split.From)
		}
	}
	return s.Book.TradesAbout(all, book.AllTrades)
}

// LatestByItem returns the last of each item's trades.
func LatestByItem(trades []book.Trade) map[ledger.ItemID]book.Trade {
	latest := make(map[ledger.ItemID]book.Trade, len(trades))
	for _, t := range trades {
		latest[t.Item] = t
	}
	return latest
}

// InheritedPurchase returns the purchase of the goods that an item came from. It returns nil if there is no such
// purchase, or if the item has a purchase of its own.
func (s *Tracer) InheritedPurchase(item ledger.ItemID) (*book.Trade, error) {
	own, err := s.Book.TradesOf(item, book.Purchases)
	if err != nil || len(own) > 0 {
		return nil, err
	}
	ancestry, err := s.Book.Ancestry(item)
	if err != nil {
		return nil, err
	}
	var ancestors []ledger.ItemID
	for _, split := range ancestry {
		ancestors = append(ancestors, split.From)
	}
	if len(ancestors) == 0 {
		return nil, nil
	}
	trades, err := s.Book.TradesAbout(ancestors, book.Purchases)
	if err == nil {
		err = s.completeTrades(trades)
	}
	if err != nil {
		return nil, err
	}
	latest := LatestByItem(trades)
	for _, split := range ancestry {
		if p, ok := latest[split.From]; ok && p.Entry < split.Entry {
			return &p, nil
		}
	}
	return nil, nil
}

// PurchaseOf returns the latest purchase of an item, or else its InheritedPurchase.
func (s *Tracer) PurchaseOf(item ledger.ItemID) (*book.Trade, error) {
	own, err := s.TradesOf(item, book.Purchases)
	if err != nil {
		return nil, err
	}
	if len(own) > 0 {
		return &own[len(own)-1], nil
	}
	return s.InheritedPurchase(item)
}

// SupplierOf returns the supplier and invoice of an item or of the goods that it came out of, or "".
func (s *Tracer) SupplierOf(item ledger.ItemID) (string, error) {
	purchase, err := s.PurchaseOf(item)
	if purchase == nil {
		return "", err
	}
	return words.OneLine(words.Join(", ", purchase.Name, words.After("invoice ", purchase.Invoice))), nil
}
