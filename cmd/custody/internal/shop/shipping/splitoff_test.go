package shipping_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func pieces(s *Shop, number string, count uint32, price string) shipping.LineRequest {
	item := Must(s.Fresh().Holdings.ResolveItem(context.Background(), number))
	return shipping.LineRequest{Item: item, Part: &custodyv1.Portion{Count: count}, Price: money.Stored(price), SplitOff: true}
}

func sellPieces(s *Shop, number string, count uint32) error {
	ctx, checkout := context.Background(), retail.Checkout{Sale: retail.Sale{Number: number, Count: count}}
	checkout.Target.Item, _ = s.Fresh().Holdings.ResolveItem(ctx, number) // a number with several deliveries needs no target
	plan := func() (*planning.Batch, error) { return s.Retail.PlanCheckout(ctx, checkout) }
	_, err := s.Outbox.Execute(ctx, outbox.Operation{Plan: plan, Decide: outbox.AcceptAll})
	return err
}

func TestRestOfALotStaysFreeAndThePartComesBack(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	for _, end := range []string{"declined", "withdrawn", "withdrawn by the lot", "expired"} {
		t.Run(end, func(t *testing.T) {
			m, ctx := NewMarket(t), t.Context()
			seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
			seller.Lots(t)
			id := seller.Ship(shipping.SaleShipment, buyer, pieces(seller, "C", 4, "120 EUR each"))
			line := buyer.SyncedShipment(id).Lines[0]
			WantEqual(t, "line", fmt.Sprint(line.SenderStock, " ", line.Rate, " ", line.Price), "C 120 EUR each 480 EUR")
			WantEqual(t, "goods", seller.SyncedShipment(id).Lines[0].Goods, line.Goods)
			Must(0, sellPieces(seller, "C", 1))
			WantEqual(t, "selling offered pieces", fault.CodeOf(sellPieces(seller, "C", 6)), fault.Invalid)

			switch end {
			case "declined":
				buyer.CarryOut(buyer.Receiving.PlanAnswer(ctx, shipping.ShipmentAnswer{Shipment: id}))
			case "withdrawn":
				seller.CarryOut(seller.Shipping.PlanShipmentWithdrawal(ctx, id))
			case "withdrawn by the lot":
				seller.Do(seller.Shipping.PlanWithdrawal(ctx, stock.Target{Item: Must(seller.Holdings.ResolveItem(ctx, "C"))}))
			case "expired":
				m.Backend.Advance(15 * 24 * time.Hour)
			}
			WantEqual(t, "pieces in stock", holding.Pieces(seller.Shelf("C")...), 9)
			again := buyer.AcceptAll(seller.Ship(shipping.SaleShipment, buyer, pieces(seller, "C", 6, "100 EUR")))
			WantEqual(t, "sent again", fmt.Sprint(again.Status(), again.Total), "2 accepted[100 EUR]")
			Must(0, sellPieces(seller, "C", 1))
			Must(0, sellPieces(seller, "C", 2))
			WantEqual(t, "sold out", sellPieces(seller, "C", 1) != nil, true)
			WantEqual(t, "sales of an uncertain delivery", len(Must(seller.Book.SalesByNumber())), 0)
		})
	}
}

func TestNumberOfASoldLotMeansTheSoldGoods(t *testing.T) {
	m, ctx := NewMarket(t), t.Context()
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	seller.Lots(t)
	id := seller.Ship(shipping.SaleShipment, buyer, pieces(seller, "C", 4, "120 EUR each"))
	seller.CarryOut(seller.Shipping.PlanShipmentWithdrawal(ctx, id))
	rest := Must(seller.Fresh().Holdings.ResolveItem(ctx, "C"))
	Must(0, sellPieces(seller, "C", 7)) // the rest, and one piece of the returned part

	WantEqual(t, "for a paper or a theft", Must(seller.Fresh().Holdings.ResolveItem(ctx, "C")), rest)
	WantEqual(t, "for a payment", Must(seller.Holdings.ResolveItem(ctx, "C", stock.Gone)), rest)
	toShip := Must(seller.Stock.Item(Must(seller.Holdings.ResolveItem(ctx, "C", stock.InStock))))
	WantEqual(t, "pieces for a shipment", holding.Pieces(toShip), 3)
	Must(0, sellPieces(seller, "C", 3))
}

func TestSplitPartOfAParcelKeepsItsGrades(t *testing.T) {
	suitetest.NeedLong(t)
	for _, c := range []struct {
		trade              func(*ledger.Genesis)
		discreet, isLocked bool
	}{
		{ledgertest.ConfidentialOnVersion5, false, false},
		{ledgertest.ConfidentialOnVersion5, true, false},
		{ledgertest.OnVersion5, true, true}, // the buyer checks the description against the whole lot
	} {
		m := NewMarket(t, c.trade)
		seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
		line := PartOf(m.Melee(seller, c.discreet), "2.37ct/118")
		line.SplitOff = true
		request := shipping.ShipmentRequest{Kind: shipping.SaleShipment, To: buyer.Book.Party, Lines: []shipping.LineRequest{line}}
		plan := Must(seller.Shipping.PlanShipment(t.Context(), request))
		WantEqual(t, "warned", slices.Contains(plan.Codes(), shipping.LotLocked), c.isLocked)
		id := seller.CarryOut(plan, nil).Shipment
		rest := Must(seller.Stock.Item(Must(seller.Fresh().Holdings.ResolveItem(t.Context(), "MEL"))))
		WantEqual(t, "locked", rest.State == stock.Sent, c.isLocked)
		WantEqual(t, "asking price", rest.Price.String(), "400 USD/ct")
		bought := buyer.AcceptAll(id)
		WantEqual(t, "goods", bought.Lines[0].Goods, "118 round diamonds 2.37 ct G VS2")
		WantEqual(t, "paper", onPaper(seller.SyncedShipment(id)), onPaper(bought))
	}
}
