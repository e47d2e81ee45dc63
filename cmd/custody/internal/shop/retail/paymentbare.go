package retail

import (
	"context"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AdoptSale is for an edit of an item's last sale. If only the ledger has that sale, it adds it to the book, without
// customer and price.
func (s *Payments) AdoptSale(ctx context.Context, item ledger.ItemID) error {
	sales, err := s.payableSales(item)
	if err != nil {
		return err
	}
	isSoldAgain, err := s.soldAgainUnbooked(item)
	if err == nil && (len(sales) == 0 || isSoldAgain) {
		_, err = s.addBareSale(ctx, item)
	}
	return err
}

// addBareSale adds to the book the business's sale of an item to a customer, if the ledger shows one that stands. The
// row has no customer and no price. It merges with that of the computer that signed, should that arrive.
func (s *Payments) addBareSale(ctx context.Context, item ledger.ItemID) (added bool, err error) {
	p, err := s.core.StartPlan(ctx, stock.Target{Item: item})
	if err != nil || p.Record() == nil || !s.core.IsMe(p.Record().View.GetCustody().GetOutside().GetReleasedBy()) {
		return false, nil // without a node, the book's answer stands
	}
	for _, entry := range slices.Backward(p.Record().History) {
		release, ok := entry.Event.Body.(*custodyv1.Release)
		if !ok {
			continue
		}
		if entry.Event.Party != s.book.Party || wire.ItemID(release.Item.GetItem()) != item ||
			release.Reason != custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER {
			break
		}
		err := s.book.Update(func(t *book.Tx) error {
			at := time.UnixMilli(int64(entry.RecordedAt))
			t.AddTrade(book.Trade{Event: entry.Event.ID, Item: item, At: at, Entry: entry.Index})
			return nil
		})
		return err == nil, err
	}
	return false, nil
}

// soldAgainUnbooked reports whether an item is gone, although its last sale in the book was taken back.
func (s *Payments) soldAgainUnbooked(item ledger.ItemID) (bool, error) {
	sales, err := s.payableSales(item)
	if err != nil || len(sales) == 0 || sales[len(sales)-1].TakenBack.IsZero() {
		return false, err
	}
	line, err := s.core.Stock.ItemOrNil(item)
	return line != nil && line.State == stock.Gone, err
}
