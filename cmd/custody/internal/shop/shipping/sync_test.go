package shipping_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func onPaper(sh *shipping.Shipment) string {
	text := fmt.Sprintln(sh.Number, sh.Total)
	for _, l := range sh.Lines {
		text += fmt.Sprintln(l.SenderStock, l.Name, l.Goods, l.Report, l.Price, l.State, l.Short, l.Received)
	}
	return text
}

func TestShipmentIsTheSameEverywhereAndStays(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, discreet := range []bool{false, true} {
		m, ctx := NewMarket(t), t.Context()
		seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
		parcel, lines := m.Melee(seller, discreet), m.Stones(seller, 2, "100 USD")
		id := seller.Ship(shipping.SaleShipment, buyer, append(lines, PartOf(parcel, "2.37ct/118"))...)
		buyer.CarryOut(buyer.Receiving.PlanAnswer(ctx, shipping.ShipmentAnswer{
			Shipment: id, Accept: []ledger.ItemID{lines[0].Item, parcel},
		}))
		issued, part := onPaper(seller.SyncedShipment(id)), buyer.SyncedShipment(id).Lines[2]
		WantEqual(t, "goods", part.Goods, "118 round diamonds 2.37 ct G VS2")

		buyer.AcceptAll(seller.Ship(shipping.SaleShipment, buyer, PartOf(parcel, "1ct/50")))
		Must(0, seller.SetLabel(lines[1].Item, business.Label{Name: "A later name"}))
		second := m.OtherComputer(buyer)
		for _, s := range []*Shop{seller, buyer, second, m.OtherComputer(seller)} {
			WantEqual(t, "shipment", onPaper(s.SyncedShipment(id)), issued)
		}
		WantEqual(t, "part", Must(second.Stock.Item(part.Received)).Description, part.Goods)
	}
}

func TestBookThatMissedAnOfferSaysSo(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	seller, program := m.Trader("North Gems"), m.Trader("Corner Shop")
	parcel := m.Melee(seller, false)
	lines := append(m.Stones(seller, 1, "10 USD"), shipping.LineRequest{Item: parcel, Price: money.Stored("2000 USD")})
	id := seller.Ship(shipping.SaleShipment, program, lines...)
	program.AcceptAll(id)
	program.Do(program.Workshop.PlanTransform(ctx, workshop.Transformation{
		Process: custodyv1.Process_PROCESS_SPLIT, Items: []ledger.ItemID{parcel},
		Out: []string{"mass=8ct count=400", "mass=2ct count=100"},
	}))
	for name, s := range map[string]*Shop{"seller": seller, "book that accepted": program, "new book": m.RestartEmpty(program)} {
		sh := s.SyncedShipment(id)
		lacksLine := len(sh.Lines) < len(lines)
		WantEqual(t, name+": marked", sh.MayLackLines, lacksLine)
		var paper strings.Builder
		Must(s.Papers.PrintShipment(ctx, &paper, id, false))
		WantEqual(t, name+": printout", strings.Contains(paper.String(), "may lack lines"), lacksLine)
		if lacksLine {
			notes := Must(s.Papers.Declare(ctx, papers.DeclareRequest{Shipment: id})).Notes
			isCaveat := func(note string) bool { return strings.Contains(note, shipping.LinesCaveat) }
			WantEqual(t, name+": declaration", slices.ContainsFunc(notes, isCaveat), true)
		}
	}
}

func TestGoodsTextOfParts(t *testing.T) {
	gold := []*custodyv1.Constituent{{Metal: custodyv1.Metal_METAL_GOLD, Micrograms: 75_000_000}}
	for want, g := range map[string]*custodyv1.ItemRegister{
		"3 equal pieces, 15.00 g in all": {Form: custodyv1.Form_FORM_PIECE},
		"3 pieces, 18K gold 15.00 g in all": {
			Form: custodyv1.Form_FORM_PART, Material: custodyv1.Material_MATERIAL_METAL, Composition: gold,
		},
	} {
		g.Count, g.Mass = 20, &custodyv1.Mass{Micrograms: 100_000_000}
		WantEqual(t, "text",
			stock.Sketch("", &book.Row{Copy: book.Copy{Goods: g}}).DescribePortion(&custodyv1.Portion{Micrograms: 15_000_000, Count: 3}), want)
	}
}

func TestPartOnMemoStaysInTheOwnersBook(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, discreet := range []bool{false, true} {
		m, ctx := NewMarket(t), t.Context()
		owner, shop := m.Trader("North Gems"), m.Trader("Corner Shop")
		cutter := m.Trader("Example Cutter")
		parcel := m.Melee(cutter, discreet)
		owner.AcceptAll(cutter.Ship(shipping.SaleShipment, owner, shipping.LineRequest{Item: parcel, Price: money.Stored("2000 USD")}))
		Must(0, owner.SetLabel(parcel, business.Label{Stock: "MEL", Price: money.Stored("4000 USD")}))
		second := m.OtherComputer(owner)
		for n := 1; n <= 3; n++ { // the order in which parcel and part are read depends on their ids
			id := owner.Ship(shipping.MemoShipment, shop, PartOf(parcel, "0.5ct/25"))
			part := shop.AcceptAll(id).Lines[0].Received
			for _, s := range []*Shop{second, owner} {
				l := Must(s.Fresh().Stock.Item(part))
				WantEqual(t, "part", fmt.Sprint(l.Stock, ", ", l.Name, ", ", l.Description),
					fmt.Sprintf("MEL.%d, Melee, 25 round diamonds 0.50 ct G VS2", n))
				WantEqual(t, "cost", Must(s.Workshop.CostOf(l.ID)).ShareOf(l.ID).String(), "100 USD")
				WantEqual(t, "discreet", Must(book.Sealed.Get(s.Book, part)) != "", discreet)
			}
			WantEqual(t, "price", Must(owner.Stock.Item(part)).Price.String(), "400 USD/ct")
			shop.CarryOut(shop.Memos.PlanSettlement(ctx, shipping.Settlement{Shipment: id, Return: []ledger.ItemID{part}}))
			owner.CarryOut(owner.Memos.PlanSettlement(ctx, owner.SyncedShipment(id).Proposed()))
			for _, s := range []*Shop{owner, second, shop} {
				sh := s.SyncedShipment(id)
				WantEqual(t, "memo", fmt.Sprint(sh.Status(), " ", sh.Lines[0].Short), "1 returned false")
			}
			WantEqual(t, "number", owner.SyncedShipment(id).Number, fmt.Sprint("MEMO-000", n))
		}
		WantEqual(t, "next return", Must(shop.Shipments.NextShipmentNumber(shipping.ReturnShipment)), "RET-0004")
	}
}

func TestShipmentNumbersAreUsedOnce(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	first, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	lines := m.Stones(first, 6, "10 USD")
	second := m.OtherComputer(first)
	plan := func(s *Shop, line int, number string) (*shipping.ShipmentPlan, error) {
		return s.Shipping.PlanShipment(ctx, shipping.ShipmentRequest{
			Kind: shipping.SaleShipment, To: buyer.Book.Party, Number: number, Lines: lines[line : line+1],
		})
	}
	first.CarryOut(first.Shipping.PlanShipmentWithdrawal(ctx, first.CarryOut(plan(first, 0, "")).Shipment))
	WantEqual(t, "withdrawn number", fmt.Sprint(Must(plan(first, 0, "INV-0001")).Codes()), "[number-used]")
	stale := Must(plan(first, 1, ""))
	WantEqual(t, "after a withdrawal", first.SyncedShipment(first.CarryOut(plan(first, 0, "")).Shipment).Number, "INV-0002")
	_, err := first.Outbox.Execute(ctx, outbox.Operation{Plan: Planned(stale)})
	WantEqual(t, "taken meanwhile", fault.CodeOf(err), shipping.NumberUsed)
	WantEqual(t, "other computer", second.SyncedShipment(second.CarryOut(plan(second, 1, "")).Shipment).Number, "INV-0003")
	_, err = plan(first, 2, "inv-0003")
	WantEqual(t, "typed again", fault.CodeOf(err), fault.Invalid)
	WantEqual(t, "notices", first.Attention(), "")

	unaware := Must(plan(second, 3, ""))
	first.CarryOut(plan(first, 2, ""))
	second.CarryOut(unaware, nil)
	m.SyncBooks(second, first)
	WantEqual(t, "clash", strings.Contains(first.Attention(), "used twice: invoice INV-0004"), true)
}

func TestLostOffersStayDroppedOnAllComputers(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	lines := m.Stones(seller, 2, "10 USD")
	kept, lost := seller.Ship(shipping.SaleShipment, buyer, lines[0]), seller.Ship(shipping.SaleShipment, buyer, lines[1])
	for _, id := range []string{kept, lost} { // the node now shows the buyer neither
		buyer.CarryOut(buyer.Receiving.PlanAnswer(t.Context(), shipping.ShipmentAnswer{Shipment: id}))
	}
	second, offer := m.OtherComputer(buyer), Must(buyer.Book.OffersOf(lost))[0].Event.ID
	Must(0, buyer.Book.Update(func(t *book.Tx) error {
		t.DropOffer(offer)
		return nil
	}))
	m.SyncBooks(buyer, second)
	for _, s := range []*Shop{buyer, second, m.OtherComputer(buyer)} {
		WantEqual(t, "shipments", fmt.Sprint(Must(s.Book.ShipmentIDs())), "["+kept+"]")
	}
}

func TestReceiverSeesAWithdrawal(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	lines := m.Stones(seller, 2, "10 USD")
	id := seller.Ship(shipping.SaleShipment, buyer, lines...)
	buyer.Fresh()
	seller.CarryOut(seller.Shipping.PlanShipmentWithdrawal(ctx, id))
	WantEqual(t, "at once", buyer.SyncedShipment(id).Status(), "2 withdrawn")
	WantEqual(t, "caveats", len(buyer.SyncedShipment(id).Caveats()), 1)
	buyer.AcceptAll(seller.Ship(shipping.SaleShipment, buyer, lines[0]))
	WantEqual(t, "later", buyer.SyncedShipment(id).Status(), "2 withdrawn")
	WantEqual(t, "other computer", m.OtherComputer(buyer).SyncedShipment(id).Status(), "2 withdrawn")
}

func TestPaymentsOfTwoComputersOnAWaitingSaleAddUp(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	owner, shop := m.Trader("North Gems"), m.Trader("Corner Shop")
	id := owner.Ship(shipping.MemoShipment, shop, m.Stones(owner, 1, "100 USD")...)
	item := shop.AcceptAll(id).Lines[0].Item
	sale := retail.Sale{
		Customer: "A Customer", Price: money.Stored("900 USD"), Payments: []book.Payment{{Means: "cash", Amount: money.Stored("100 USD")}},
	}
	shop.CarryOut(shop.Memos.PlanMemoSale(ctx, item, sale))
	counter := m.OtherComputer(shop)
	pay := func(s *Shop, amount string) {
		Must(s.Payments.Pay(ctx, retail.PaymentRequest{Item: item, Payment: book.Payment{Means: "card", Amount: money.Stored(amount)}}))
	}
	pay(shop, "200")
	owner.CarryOut(owner.Memos.PlanSettlement(ctx, owner.SyncedShipment(id).Proposed()))
	WantEqual(t, "recorded sales", len(Must(shop.Fresh().Lineage.TradesOf(item, book.Sales))), 1)
	pay(counter, "50") // where the sale still waits

	m.SyncBooks(counter, shop, counter)
	for _, s := range []*Shop{shop, counter} {
		sales := Must(s.Trades.Sales(retail.SalesQuery{})).Customers[0].Sales
		WantEqual(t, "sales", len(sales), 1)
		WantEqual(t, "unpaid", sales[0].Unpaid, "550 USD")
	}
}
