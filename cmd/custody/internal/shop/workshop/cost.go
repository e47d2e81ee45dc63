package workshop

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Cost is what the book can tell of the cost of an item.
type Cost struct {
	// Purchase is that of the item, or of the goods that it came out of. It is nil if the book has neither.
	Purchase *book.Trade
	// Of is the nearest item whose cost is known. For one of several stones that were cut together, that is the rough.
	Of ledger.ItemID
	// Share is the part of the purchase's price that falls on Of. It is zero if all of the price does.
	Share money.Price
}

// ShareOf returns the Share if that is the item's own, or else zero.
func (c Cost) ShareOf(item ledger.ItemID) money.Price {
	if c.Of != item {
		return money.Price{}
	}
	return c.Share
}

// CostOf follows the price of a purchase to an item. A part gets its share by the weight that it had when it was taken
// out, so weight that is lost later makes no goods cheaper. Bench work with several products divides no cost.
func (s *Service) CostOf(item ledger.ItemID) (Cost, error) {
	purchase, err := s.core.Lineage.PurchaseOf(item)
	if purchase == nil {
		return Cost{}, err
	}
	cost := Cost{Purchase: purchase, Of: purchase.Item}
	if !purchase.Price.Is(money.Total) {
		return cost, nil
	}
	ancestry, rows, err := s.book.AncestryWithRows(item)
	if err != nil {
		return Cost{}, err
	}
	since := purchase.Entry
	for _, step := range slices.Backward(ancestry) {
		if !step.IsMade || step.Entry <= purchase.Entry {
			continue
		}
		if err := s.narrow(&cost, rows[cost.Of], rows[step.From], since); err != nil || cost.Of != step.From {
			return cost, err
		}
		input := rows[step.From]
		outputs, err := s.book.OutputsOf(input)
		if isOnlyStone := len(outputs) == 1 && telling.IsStone(input.View.GetMatter().GetMaterial()); !isOnlyStone {
			return cost, err
		}
		cost.Of, since = step.Item, step.Entry
	}
	err = s.narrow(&cost, rows[cost.Of], rows[item], since)
	return cost, err
}

// narrow turns the cost of a lot, as the lot was at an entry, into the cost of a part or the rest of the lot. It leaves
// the cost as it is if the book lacks one of the weights.
func (s *Service) narrow(cost *Cost, lot, part *book.Row, since uint64) error {
	if lot == nil || part == nil {
		return nil
	}
	whole, now := lot.View.GetMatter().GetMicrograms(), part.View.GetMatter().GetMicrograms()
	sent, err := s.sentSince(lot, since)
	if err != nil {
		return err
	}
	whole += sent
	if taken := part.View.GetOutput().GetMass().GetMicrograms(); part != lot && taken != now && taken > 0 {
		if sent, err = s.sentSince(part, 0); err != nil {
			return err
		}
		now = taken - min(sent, taken)
	}
	if now == 0 || now >= whole {
		return nil
	}
	if cost.Share.IsZero() {
		cost.Share = cost.Purchase.Price
	}
	cost.Of, cost.Share = part.ID, cost.Share.Share(now, whole)
	return nil
}

// sentSince spares the book's search for goods that have had no entry since.
func (s *Service) sentSince(row *book.Row, entry uint64) (uint64, error) {
	if row.View.GetLastIndex() <= entry {
		return 0, nil
	}
	return s.book.SentSince(row.ID, entry)
}
