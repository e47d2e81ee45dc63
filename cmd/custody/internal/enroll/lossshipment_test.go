package enroll

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/lostentries"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ship sends stones as I-1, for 100 EUR each.
func (c counter) ship(kind shipping.ShipmentKind, to counter, stones ...stock.Target) string {
	must(to.Signer()) // to read the manifest
	r := shipping.ShipmentRequest{Kind: kind, To: to.Book.Party, Number: "I-1"}
	for _, stone := range stones {
		r.Lines = append(r.Lines, shipping.LineRequest{Item: stone.Item, Price: money.Stored("100 EUR")})
	}
	if kind == shipping.MemoShipment {
		r.Until = c.Now().AddDate(0, 0, 30)
	}
	return c.carryOut(c.Shipping.PlanShipment(c.t.Context(), r))
}

func (c counter) acceptAll(id string) {
	c.carryOut(c.Receiving.PlanAnswer(c.t.Context(), shipping.ShipmentAnswer{Shipment: id, All: true}))
}

func (c counter) wantShipment(status, total string) *shipping.Shipment {
	c.t.Helper()
	syncBooks(c)
	sh := must(c.Shipments.FindShipment("I-1", nil))
	if sh.Status() != status || !slices.Equal(sh.Total, []string{total}) {
		c.t.Fatalf("I-1 has %s for %s, want %s for %s", sh.Status(), sh.Total, status, total)
	}
	return sh
}

func TestLostShipmentStaysWhole(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, way := range []string{"record", "accept", "receive"} {
		t.Run(way, func(t *testing.T) {
			g, ctx := newGuild(t, honest), t.Context()
			seller, buyer := g.shop(), g.shop()
			old := seller.stone("A")
			restore := g.backUp()
			resold := seller.stone("C")
			buyer.acceptAll(seller.ship(shipping.SaleShipment, buyer, old, seller.stone("B"), resold))
			buyer.do(buyer.Retail.PlanSale(ctx, resold, saleWithDeposit))
			syncBooks(seller, buyer)
			must(seller.Payments.Pay(ctx, retail.PaymentRequest{Item: resold.Item, Payment: card("30")}))
			restore()

			_, err := seller.Recovery.PlanAgain(ctx, seller.wantLosses(3)[2].Event)
			wantCode(t, err, lostentries.LossWaits)
			seller.recordAgain(3)
			sh := buyer.wantShipment("3 open", "300 EUR")
			switch lost := buyer.wantLosses(2)[0]; way {
			case "record":
				buyer.do(buyer.Recovery.PlanAgain(ctx, lost.Event))
			case "accept":
				buyer.acceptAll(sh.ID)
			default:
				for _, l := range sh.Lines {
					buyer.do(buyer.Receiving.PlanReceipt(ctx, stock.Target{Item: l.Item}, shipping.Receipt{}))
				}
			}
			_, err = buyer.Retail.PlanSale(ctx, stock.Target{Item: sh.Lines[2].Item}, retail.Sale{})
			wantCode(t, err, business.SoldBefore)
			buyer.recordAgain(1)
			buyer.wantStock("S-0001", "S-0002")
			buyer.wantUnpaid("800 EUR")
			seller.wantShipment("3 accepted", "300 EUR")
			sales := must(seller.Book.Trades(book.Sales))
			purchases := must(buyer.Book.Trades(book.Purchases))
			if len(sales) != 3 || retail.Unpaid(sales[2]).String() != "70 EUR" || len(purchases) != 3 {
				t.Errorf("sales %+v, purchases %+v", sales, purchases)
			}
		})
	}
}

func TestLostMemoNamesTheLineThatCannotGo(t *testing.T) {
	suitetest.NeedLong(t)
	g, ctx := newGuild(t, honest), t.Context()
	owner, shop := g.shop(), g.shop()
	gone, held, declined := owner.stone("GONE"), owner.stone("B"), owner.stone("C")
	restore := g.backUp()
	id := owner.ship(shipping.MemoShipment, shop, gone, held, declined)
	shop.carryOut(shop.Receiving.PlanAnswer(ctx, shipping.ShipmentAnswer{Shipment: id, Accept: []ledger.ItemID{gone.Item, held.Item}}))
	restore()
	owner.do(owner.Retail.PlanSale(ctx, gone, retail.Sale{}))
	for i, name := range []string{"GONE", "S-0001"} {
		c := []counter{owner, shop}[i]
		syncBooks(c)
		p := must(c.Recovery.PlanAgain(ctx, c.wantLosses(1)[0].Event))
		c.do(p, nil)
		if !strings.Contains(p.Notes[0], name) || c.wantLosses(1)[0].Item != gone.Item {
			t.Errorf("%s is not left out: %s", name, p.Text)
		}
	}
	shop.wantShipment("1 held, 1 declined", "100 EUR")
}

func TestLostAnswerToAShipmentThatRemains(t *testing.T) {
	suitetest.NeedLong(t)
	g := newGuild(t, honest)
	seller, buyer := g.shop(), g.shop()
	id := seller.ship(shipping.SaleShipment, buyer, seller.stone("A"), seller.stone("B"))
	restore := g.backUp()
	buyer.acceptAll(id)
	restore()
	syncBooks(buyer)
	buyer.recordAgain(1)
	buyer.wantShipment("2 accepted", "200 EUR")
	buyer.wantStock("S-0001", "S-0002")
}

func TestLostPartKeepsItsNumber(t *testing.T) {
	suitetest.NeedLong(t)
	g, ctx := newGuild(t, honest), t.Context()
	seller, buyer := g.shop(), g.shop()
	must(buyer.Signer())
	goods := apitest.Stone()
	goods.Form = custodyv1.Form_FORM_COUNTED_PARCEL
	goods.Count = 10
	goods.CountBasis = custodyv1.CountBasis_COUNT_BASIS_COUNTED
	parcel := seller.do(seller.Registry.PlanRegistration(ctx, registry.Registration{Goods: goods}))
	line := shipping.LineRequest{Item: parcel.Item, Price: money.Stored("100 EUR"), Part: &custodyv1.Portion{Count: 2, Micrograms: 40_000}}
	beforeOffer := g.backUp()
	id := seller.carryOut(seller.Shipping.PlanShipment(ctx, shipping.ShipmentRequest{
		Kind: shipping.SaleShipment, To: buyer.Book.Party, Number: "I-1", Lines: []shipping.LineRequest{line},
	}))
	beforeAnswer := g.backUp()
	buyer.acceptAll(id)
	for lostOffers, restore := range []func(){beforeAnswer, beforeOffer} {
		restore()
		seller.recordAgain(lostOffers)
		syncBooks(buyer)
		buyer.recordAgain(1)
		buyer.wantStock("S-0001")
		part := buyer.wantShipment("1 accepted", "100 EUR").Lines[0].Received
		if got := must(buyer.Book.Trades(book.Purchases)); len(got) != 1 || got[0].Item != part {
			t.Errorf("purchases %+v, want one of %s", got, part)
		}
	}
}

func TestLostShipmentOfAPartThatWasSplitOff(t *testing.T) {
	suitetest.NeedLong(t)
	g, ctx := newGuild(t, honest), t.Context()
	seller, buyer := g.shop(), g.shop()
	must(buyer.Signer())
	goods := apitest.Stone()
	goods.Form = custodyv1.Form_FORM_COUNTED_PARCEL
	goods.Count = 10
	goods.CountBasis = custodyv1.CountBasis_COUNT_BASIS_COUNTED
	parcel := seller.do(seller.Registry.PlanRegistration(ctx, registry.Registration{Goods: goods}))
	part := &custodyv1.Portion{Count: 2, Micrograms: 40_000}
	restore := g.backUp()
	buyer.acceptAll(seller.carryOut(seller.Shipping.PlanShipment(ctx, shipping.ShipmentRequest{
		Kind: shipping.SaleShipment, To: buyer.Book.Party, Number: "I-1",
		Lines: []shipping.LineRequest{{Item: parcel.Item, Price: money.Stored("100 EUR"), Part: part, SplitOff: true}},
	})))
	restore()
	seller.recordAgain(2)
	syncBooks(buyer)
	buyer.recordAgain(1)
	buyer.wantStock("S-0001")
	buyer.wantShipment("1 accepted", "100 EUR")
}

func TestLostLineAtANewPriceNeedsAnAnswer(t *testing.T) {
	suitetest.NeedLong(t)
	g, ctx := newGuild(t, honest), t.Context()
	seller, buyer := g.shop(), g.shop()
	stone := seller.stone("A")
	restore := g.backUp()
	buyer.acceptAll(seller.ship(shipping.SaleShipment, buyer, stone))
	restore()
	noError(t, seller.Recovery.DismissLoss(seller.wantLosses(1)[0].Event)) // or the stone could not be sent again
	id := seller.carryOut(seller.Shipping.PlanShipment(ctx, shipping.ShipmentRequest{
		Kind: shipping.SaleShipment, To: buyer.Book.Party, Number: "I-1",
		Lines: []shipping.LineRequest{{Item: stone.Item, Price: money.Stored("10 EUR")}},
	}))
	syncBooks(buyer)
	_, err := buyer.Recovery.PlanAgain(ctx, buyer.wantLosses(1)[0].Event)
	wantCode(t, err, lostentries.LossWaits)
	buyer.acceptAll(id)
	if got := must(buyer.Book.Trades(book.Purchases)); len(got) != 1 || got[0].Price.String() != "10 EUR" {
		t.Errorf("purchases %+v, want one for 10 EUR", got)
	}
}
