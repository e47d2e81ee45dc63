package shipping_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func creditOf(s *Shop, invoice string, item ledger.ItemID, part string) (*shipping.ShipmentPlan, error) {
	r := shipping.CreditRequest{Shipment: invoice, Items: []ledger.ItemID{item}}
	if part != "" {
		r.Parts = map[ledger.ItemID]*custodyv1.Portion{item: Must(typedgoods.PortionOrCount(part))}
	}
	return s.Shipping.PlanCredit(context.Background(), r)
}

// wantBooks checks the sums of what was sold, is open and is to refund, and that no return counts as a trade.
func wantBooks(t *testing.T, seller, buyer *Shop, total, open, refund uint64) {
	t.Helper()
	var unpaid, overpaid, cost money.Sum
	customer := Must(seller.Fresh().Trades.Sales(retail.SalesQuery{})).Customers[0]
	for _, sale := range customer.Sales {
		unpaid.Add(money.Stored(sale.Unpaid))
		overpaid.Add(money.Stored(sale.Overpaid))
	}
	for _, p := range Must(buyer.Fresh().Trades.Purchases(retail.SalesQuery{})) {
		cost.Add(money.Stored(p.Cost))
	}
	sold, _ := money.Stored(strings.Join(customer.Total, "")).Cents()
	WantEqual(t, "cents sold, bought, open and to refund",
		[4]uint64{sold, cost.Cents("USD"), unpaid.Cents("USD"), overpaid.Cents("USD")}, [4]uint64{total, total, open, refund})
	WantEqual(t, "the buyer's sales", len(Must(buyer.Lineage.Trades(book.Sales))), 0)
	WantEqual(t, "the seller has bought", slices.ContainsFunc(Must(seller.Lineage.Trades(book.Purchases)), book.Trade.WithMember), false)
}

func TestReturnForCredit(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	stones := m.Stones(seller, 3, "100 USD")
	first := stones[0].Item
	invoice := buyer.AcceptAll(seller.Ship(shipping.SaleShipment, buyer, stones...))
	pay := func(amount string) error {
		_, err := seller.Fresh().Payments.PayInvoice(ctx, retail.PaymentRequest{Sale: invoice.Number, Payment: book.Payment{Amount: money.Stored(amount)}})
		return err
	}
	WantEqual(t, "too much", fault.CodeOf(pay("301")), fault.Invalid)
	Must(0, pay("150"))
	_, err := buyer.Shipping.PlanShipment(ctx, shipping.ShipmentRequest{Kind: shipping.ReturnShipment, Lines: stones[:1]})
	WantEqual(t, "plain return", fault.CodeOf(err), shipping.GoodsBought)

	send := func(item ledger.ItemID) string { return buyer.CarryOut(creditOf(buyer, invoice.ID, item, "")).Shipment }
	buyer.CarryOut(buyer.Shipping.PlanShipmentWithdrawal(ctx, send(first)))
	seller.CarryOut(seller.Receiving.PlanAnswer(ctx, shipping.ShipmentAnswer{Shipment: send(first)}))
	back := send(first)
	wantBooks(t, seller, buyer, 300_00, 150_00, 0)
	for _, side := range []*Shop{seller, buyer} {
		status := Must(side.Fresh().Stock.Item(first)).Status()
		WantEqual(t, "the return is named in "+status, strings.Contains(status, business.Purpose{ForCredit: true}.String()), true)
	}
	WantEqual(t, "credit", seller.AcceptAll(back).Credit, true)
	wantBooks(t, seller, buyer, 200_00, 50_00, 0)
	WantEqual(t, "stock number", Must(seller.Stock.Item(first)).Stock, "N-1")
	_, err = creditOf(buyer, invoice.ID, first, "")
	WantEqual(t, "second return", fault.CodeOf(err), shipping.NotReturnable)

	Must(0, pay(""))
	seller.AcceptAll(send(stones[1].Item))
	wantBooks(t, seller, buyer, 100_00, 0, 100_00)
	wantBooks(t, m.OtherComputer(seller), m.OtherComputer(buyer), 100_00, 0, 100_00)
}

func TestReturnOfAParcelInParts(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	line := PartOf(m.Melee(seller, false), "3ct/150")
	line.Price = money.Stored("100 USD")
	invoice := buyer.AcceptAll(seller.Ship(shipping.SaleShipment, buyer, line))
	back := seller.AcceptAll(buyer.CarryOut(creditOf(buyer, invoice.ID, line.Item, "1ct/50")).Shipment)
	WantEqual(t, "stock number", back.Lines[0].Label, "MEL.1")
	wantBooks(t, seller, buyer, 66_67, 66_67, 0)
	buyer.Take(t, invoice.Lines[0].Label, 50)
	seller.AcceptAll(buyer.CarryOut(creditOf(buyer, invoice.ID, line.Item, "")).Shipment)
	wantBooks(t, seller, buyer, 0, 0, 0)
}

// With confidential trade, the seller sees only the offered part of a lot that a member returns in part.
func TestSaleDoesNotTakeTheCountOfAnOfferedReturn(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	_, chains := seller.Lots(t)
	invoice := buyer.AcceptAll(seller.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: chains, Price: money.Stored("100 USD")}))
	buyer.CarryOut(creditOf(buyer, invoice.ID, chains, "3"))

	offered := Must(seller.Fresh().Stock.Item(chains))
	WantEqual(t, "pieces that the seller sees", offered.Raw().View.GetMatter().GetCount(), 3)
	WantEqual(t, "the offer is a return for credit", offered.IsCredited, true)
	sale := Must(seller.Trades.Sales(retail.SalesQuery{})).Customers[0].Sales[0]
	WantEqual(t, "the sale has the offered quantity: "+sale.Goods, strings.Contains(sale.Goods, offered.Description), false)
}
