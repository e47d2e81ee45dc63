package registry

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
)

// DeliveredBefore is the code of the warning that a product has a delivery with the same invoice.
const DeliveredBefore fault.Code = "delivered-before"

// restock makes a registration a further delivery, if it is meant as one.
func (s *arrivalChecks) restock(ctx context.Context, p *planning.Plan, r Registration) error {
	switch fits := r.Stock != "" && format.IsJewelryOrMetal(r.Goods); {
	case r.Delivery && !fits:
		return fault.New(fault.Invalid, "delivery", "expected jewelry or metal with a stock number; give stones a number of their own")
	case !fits || !r.Delivery && !r.MayBeDelivery:
		return nil
	}
	if err := s.core.Sync(ctx); err != nil {
		return err
	}
	product, err := s.core.Holdings.ProductNumbered(r.Stock)
	if err != nil || product == (ledger.ItemID{}) {
		return err
	}
	if !r.Delivery {
		p.Warn(holding.MixedWarning(r.Stock))
	}
	first, firstErr := s.book.PrivateOf(product)
	p.Change().Restocks = product
	p.Change().Label.Name = cmp.Or(r.Name, first.Name)
	if r.Purchase.Invoice == "" {
		return firstErr
	}
	all, allErr := s.core.Holdings.Products()
	purchases, err := s.book.TradesWith(book.Suppliers, func(seller book.Counterpart) bool { return parse.Key(seller.Name) == parse.Key(r.Purchase.Supplier) })
	if slices.ContainsFunc(purchases, func(t book.Trade) bool {
		return t.Invoice == r.Purchase.Invoice && all.Product(t.Item) == product
	}) {
		p.Warn(business.Warning{Code: DeliveredBefore, Field: "invoice", Message: fmt.Sprintf(
			"%.60q has a delivery with invoice %.60q already. Check that you are not entering the same delivery twice.", r.Stock, r.Purchase.Invoice)})
	}
	return cmp.Or(firstErr, allErr, err)
}
