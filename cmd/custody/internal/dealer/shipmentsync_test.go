package dealer

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// otherComputer opens an empty book of the same business, and syncs it.
func (m market) otherComputer(s *Service) *Service {
	other := m.restartEmpty(s)
	other.Secret, other.Mail = s.Secret, s.Mail
	m.syncBooks(s, other)
	return other
}

func (m market) syncBooks(all ...*Service) {
	for _, s := range all {
		must(0, s.fresh().SyncBook(m.tb.Context()))
	}
}

// melee registers 500 diamonds of 10 ct as MEL.
func (m market) melee(s *Service, discreet bool) ledger.ItemID {
	g := apitest.Stone()
	g.Form, g.Count, g.CountBasis, g.Mass.Micrograms = custodyv1.Form_FORM_COUNTED_PARCEL, 500, 1, 2_000_000
	g.Origin[0].Micrograms = g.Mass.Micrograms
	g.Description = &custodyv1.Description{Shape: "round", Colour: "G", Clarity: "VS2"}
	label := Label{Stock: "MEL", Name: "Melee", Price: money.Stored("4000 USD")}
	return s.do(s.PlanRegistration(m.tb.Context(), Registration{Goods: g, Discreet: discreet, Label: label})).Item
}

func partOf(item ledger.ItemID, part string) LineRequest {
	return LineRequest{Item: item, Part: must(stocklist.PortionOrCount(part)), Price: money.Stored("400 USD/ct")}
}

func onPaper(sh *Shipment) string {
	text := fmt.Sprintln(sh.Number, sh.Total)
	for _, l := range sh.Lines {
		text += fmt.Sprintln(l.SenderStock, l.Name, l.Goods, l.Report, l.Price, l.State, l.Short, l.Received)
	}
	return text
}

func TestShipmentIsTheSameEverywhereAndStays(t *testing.T) {
	t.Parallel()
	for _, discreet := range []bool{false, true} {
		m, ctx := newMarket(t), t.Context()
		seller, buyer := m.trader("North Gems"), m.trader("Corner Shop")
		parcel, lines := m.melee(seller, discreet), m.stones(seller, 2, "100 USD")
		id := seller.ship(SaleShipment, buyer, append(lines, partOf(parcel, "2.37ct/118"))...)
		buyer.carryOut(buyer.PlanAnswer(ctx, ShipmentAnswer{Shipment: id, Accept: []ledger.ItemID{lines[0].Item, parcel}}))
		issued, part := onPaper(seller.look(id)), buyer.look(id).Lines[2]
		wantEqual(t, "goods", part.Goods, "118 round diamonds 2.37 ct G VS2")

		buyer.acceptAll(seller.ship(SaleShipment, buyer, partOf(parcel, "1ct/50")))
		must(0, seller.SetLabel(lines[1].Item, Label{Name: "A later name"}))
		second := m.otherComputer(buyer)
		for _, s := range []*Service{seller, buyer, second, m.otherComputer(seller)} {
			wantEqual(t, "shipment", onPaper(s.look(id)), issued)
		}
		wantEqual(t, "part", must(second.Item(part.Received)).Stone, part.Goods)
	}
}

func TestGoodsTextOfParts(t *testing.T) {
	gold := []*custodyv1.Constituent{{Metal: custodyv1.Metal_METAL_GOLD, Micrograms: 75_000_000}}
	for want, g := range map[string]*custodyv1.ItemRegister{
		"3 equal pieces, 15.00 g in all":     {Form: custodyv1.Form_FORM_PIECE},
		"3 pieces, 18 k gold 15.00 g in all": {Form: custodyv1.Form_FORM_PART, Material: custodyv1.Material_MATERIAL_METAL, Composition: gold},
	} {
		g.Count, g.Mass = 20, &custodyv1.Mass{Micrograms: 100_000_000}
		wantEqual(t, "text", goodsText(&book.Row{Copy: book.Copy{Goods: g}}, &custodyv1.Portion{Micrograms: 15_000_000, Count: 3}), want)
	}
}

func TestPartOnMemoStaysInTheOwnersBook(t *testing.T) {
	t.Parallel()
	for _, discreet := range []bool{false, true} {
		m, ctx := newMarket(t), t.Context()
		owner, shop := m.trader("North Gems"), m.trader("Corner Shop")
		cutter := m.trader("Example Cutter")
		parcel := m.melee(cutter, discreet)
		owner.acceptAll(cutter.ship(SaleShipment, owner, LineRequest{Item: parcel, Price: money.Stored("2000 USD")}))
		must(0, owner.SetLabel(parcel, Label{Stock: "MEL", Price: money.Stored("4000 USD")}))
		second := m.otherComputer(owner)
		for n := 1; n <= 3; n++ { // the order in which parcel and part are read depends on their ids
			id := owner.ship(MemoShipment, shop, partOf(parcel, "0.5ct/25"))
			part := shop.acceptAll(id).Lines[0].Received
			for _, s := range []*Service{second, owner} {
				l := must(s.fresh().Item(part))
				wantEqual(t, "part", fmt.Sprint(l.Stock, ", ", l.Name, ", ", l.Stone), fmt.Sprintf("MEL.%d, Melee, 25 round diamonds 0.50 ct G VS2", n))
				wantEqual(t, "cost", must(s.CostShare(l)), "100 USD")
				wantEqual(t, "discreet", must(s.Book.Note(book.Sealed, part.String())) != "", discreet)
			}
			wantEqual(t, "price", must(owner.Item(part)).Price.String(), "400 USD/ct")
			shop.carryOut(shop.PlanSettlement(ctx, Settlement{Shipment: id, Return: []ledger.ItemID{part}}))
			owner.carryOut(owner.PlanSettlement(ctx, owner.look(id).Proposed()))
			for _, s := range []*Service{owner, second, shop} {
				sh := s.look(id)
				wantEqual(t, "memo", fmt.Sprint(sh.Status(), " ", sh.Lines[0].Short), "1 returned false")
			}
			wantEqual(t, "number", owner.look(id).Number, fmt.Sprint("MEMO-000", n))
		}
		wantEqual(t, "next return", must(shop.NextShipmentNumber(ReturnShipment)), "RET-0004")
	}
}

func TestShipmentNumbersAreUsedOnce(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	first, buyer := m.trader("North Gems"), m.trader("Corner Shop")
	lines := m.stones(first, 6, "10 USD")
	second := m.otherComputer(first)
	plan := func(s *Service, line int, number string) (*ShipmentPlan, error) {
		return s.PlanShipment(ctx, ShipmentRequest{Kind: SaleShipment, To: buyer.Book.Party, Number: number, Lines: lines[line : line+1]})
	}
	first.carryOut(first.PlanShipmentWithdrawal(ctx, first.carryOut(plan(first, 0, "")).Shipment))
	wantEqual(t, "withdrawn number", fmt.Sprint(must(plan(first, 0, "INV-0001")).Codes()), "[number-used]")
	stale := must(plan(first, 1, ""))
	wantEqual(t, "after a withdrawal", first.look(first.carryOut(plan(first, 0, "")).Shipment).Number, "INV-0002")
	_, err := first.Execute(ctx, Operation{Plan: shipping(stale)})
	wantEqual(t, "taken meanwhile", fault.CodeOf(err), NumberUsed)
	wantEqual(t, "other computer", second.look(second.carryOut(plan(second, 1, "")).Shipment).Number, "INV-0003")
	_, err = plan(first, 2, "inv-0003")
	wantEqual(t, "typed again", fault.CodeOf(err), fault.Invalid)
	wantEqual(t, "notices", first.attention(), "")

	unaware := must(plan(second, 3, ""))
	first.carryOut(plan(first, 2, ""))
	second.carryOut(unaware, nil)
	m.syncBooks(second, first)
	wantEqual(t, "clash", strings.Contains(first.attention(), "used twice: invoice INV-0004"), true)
}

func TestLostOffersStayDroppedOnAllComputers(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	seller, buyer := m.trader("North Gems"), m.trader("Corner Shop")
	lines := m.stones(seller, 2, "10 USD")
	kept, lost := seller.ship(SaleShipment, buyer, lines[0]), seller.ship(SaleShipment, buyer, lines[1])
	for _, id := range []string{kept, lost} { // the node now shows the buyer neither
		buyer.carryOut(buyer.PlanAnswer(t.Context(), ShipmentAnswer{Shipment: id}))
	}
	second, offer := m.otherComputer(buyer), must(buyer.Book.OffersOf(lost))[0].Event.ID
	must(0, buyer.Book.Update(func(t *book.Tx) error {
		t.DropOffer(offer)
		return nil
	}))
	m.syncBooks(buyer, second)
	for _, s := range []*Service{buyer, second, m.otherComputer(buyer)} {
		wantEqual(t, "shipments", fmt.Sprint(must(s.Book.ShipmentIDs())), "["+kept+"]")
	}
}

func TestReceiverSeesAWithdrawal(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	seller, buyer := m.trader("North Gems"), m.trader("Corner Shop")
	lines := m.stones(seller, 2, "10 USD")
	id := seller.ship(SaleShipment, buyer, lines...)
	buyer.fresh()
	seller.carryOut(seller.PlanShipmentWithdrawal(ctx, id))
	wantEqual(t, "at once", buyer.look(id).Status(), "2 withdrawn")
	buyer.acceptAll(seller.ship(SaleShipment, buyer, lines[0]))
	wantEqual(t, "later", buyer.look(id).Status(), "2 withdrawn")
	wantEqual(t, "other computer", m.otherComputer(buyer).look(id).Status(), "2 withdrawn")
}

func TestPaymentsOfTwoComputersOnAWaitingSaleAddUp(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	owner, shop := m.trader("North Gems"), m.trader("Corner Shop")
	id := owner.ship(MemoShipment, shop, m.stones(owner, 1, "100 USD")...)
	item := shop.acceptAll(id).Lines[0].Item
	sale := Sale{Customer: "A Customer", Price: money.Stored("900 USD"), Payments: []book.Payment{{Means: "cash", Amount: money.Stored("100 USD")}}}
	shop.carryOut(shop.PlanMemoSale(ctx, item, sale))
	counter := m.otherComputer(shop)
	pay := func(s *Service, amount string) {
		must(s.Pay(ctx, PaymentRequest{Item: item, Payment: book.Payment{Means: "card", Amount: money.Stored(amount)}}))
	}
	pay(shop, "200")
	owner.carryOut(owner.PlanSettlement(ctx, owner.look(id).Proposed()))
	wantEqual(t, "recorded sales", len(must(shop.fresh().TradesOf(item, book.Sales))), 1)
	pay(counter, "50") // where the sale still waits

	m.syncBooks(counter, shop, counter)
	for _, s := range []*Service{shop, counter} {
		sales := must(s.Sales(SalesQuery{})).Customers[0].Sales
		wantEqual(t, "sales", len(sales), 1)
		wantEqual(t, "unpaid", sales[0].Unpaid, "550 USD")
	}
}
