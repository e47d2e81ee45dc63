package dealer

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func wantText(t *testing.T, got any, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(got), part) {
			t.Errorf("no %q in %.3000v", part, got)
		}
	}
}

func TestLineListLeavesNoAmountUnread(t *testing.T) {
	for list, want := range map[string]string{
		"Stock number,Prize,Currency\nA,9000,EUR": `row 2: it has the currency "EUR" and no price`,
		"Stock number,Prize\nA,\nB,9000":          `row 3: "9000" in column 2 ("Prize")`,
		"Stock number;Preis\nA;9.000,50 €":        `("Preis")`,
		"Stock number,Net\nA,USD 900/ct":          `("Net")`,
		"Stock number,Wt,Price\nA,2.5ct,9 EUR":    `("Wt")`,
		"Stock number,,Note\nA,9000,x":            "column 2",
		"Stock,Price,Currency\nA,9 USD/ct,EUR":    "the price is in USD",
		"Stock,Part,Quantity\nA,2ct,10":           "in one way",

		"Stock;Price;Currency\nA;$1\u00a0410,50;CAD":                       "[{2 A  1 410,50 CAD}]",
		"Stock,Price,Currency\nA,9 USD each,$":                             "[{2 A  9 USD each}]",
		"#,Stock,Report No,Length mm,Clar,Price\n1,A,2300017,6.4,VS1,9EUR": "[{2 A  9EUR}]",
	} {
		lines, err := ReadLineList([]byte(list))
		wantText(t, fmt.Sprint(lines, err), want)
	}
}

// lots registers a parcel M of 500 stones of 10 ct, and C, 10 equal gold chains of 50 g.
func (s *Service) lots(t *testing.T) (melee, chains ledger.ItemID) {
	parcel := apitest.Stone()
	parcel.Form, parcel.Count, parcel.CountBasis = custodyv1.Form_FORM_COUNTED_PARCEL, 500, 1
	parcel.Mass.Micrograms, parcel.Origin[0].Micrograms = 2_000_000, 2_000_000
	pieces := &custodyv1.ItemRegister{
		Form: custodyv1.Form_FORM_PIECE, Count: 10, CountBasis: 1, Acquisition: parcel.Acquisition,
		Mass: &custodyv1.Mass{Micrograms: 50_000_000, Basis: parcel.Mass.Basis},
		Bill: must(stocklist.ParseBill("bill", []string{"gold 585 50g form=part count=10"})),
	}
	return s.do(s.PlanRegistration(t.Context(), Registration{Goods: parcel, Label: Label{Stock: "M"}})).Item,
		s.do(s.PlanRegistration(t.Context(), Registration{Goods: pieces, Label: Label{Stock: "C"}})).Item
}

func TestPartsAreCheckedWhenPlanned(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	seller, buyer := m.trader("North Gems"), m.trader("Corner Shop")
	melee, chains := seller.lots(t)
	for _, c := range []struct {
		item                 ledger.ItemID
		label, part, example string
	}{
		{melee, "M", "12", "0.24ct/12"}, {melee, "M", "1ct", "1ct/50"}, {melee, "M", "11ct/5", "5ct/250"},
		{melee, "M", "1ct/500", "5ct/250"}, {chains, "C", "11", "5"}, {chains, "C", "15g", "3"}, {chains, "C", "16g/3", "3"},
	} {
		plan := func(part string) (*ShipmentPlan, error) {
			line := LineRequest{Item: c.item, Part: must(stocklist.PortionOrCount(part)), Price: money.Stored("10 EUR")}
			return seller.PlanShipment(t.Context(), ShipmentRequest{Kind: SaleShipment, To: buyer.Book.Party, Lines: []LineRequest{line}})
		}
		_, err := plan(c.part)
		if err == nil || !strings.HasPrefix(err.Error(), c.label) || !strings.Contains(err.Error(), "as in "+c.example) {
			t.Errorf("%s=%s: %v", c.label, c.part, err)
		}
		id := seller.carryOut(plan(c.example)).Shipment // the ledger takes the example
		seller.carryOut(seller.PlanShipmentWithdrawal(t.Context(), id))
	}
}

func TestOfferedPartOfMetal(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	seller, buyer := m.trader("North Gems"), m.trader("Corner Shop")
	_, chains := seller.lots(t)
	terms := client.OfferTerms{To: buyer.Book.Party, Mode: custodyv1.Mode_MODE_SALE, Part: &custodyv1.Portion{Count: 3}}
	sent := must(seller.PlanOffer(ctx, Target{Item: chains}, Sending{OfferTerms: terms}))
	seller.do(sent, nil)
	wantText(t, sent.Text, "only 15 g, 3 pieces")
	wantText(t, must(buyer.fresh().Inbox())[0].Text, "only 15 g, 3 pieces")
	origin := must(buyer.Incoming(ctx, must(buyer.Shipments(1))[0].ID)).Lines[0].Origin
	wantEqual(t, "origin", strings.Join(origin, "; "), "the 15 g offered, out of a parcel of gold: origin unknown; other metal: origin unknown")

	_, err := seller.PlanShipment(ctx, ShipmentRequest{Kind: SaleShipment, To: terms.To, Lines: []LineRequest{{Item: chains, Part: terms.Part}}})
	wantText(t, err, "locks the whole lot")
	if f, ok := errors.AsType[*fault.Error](err); !ok || f.Code != ItemSent || f.Values["variant"] != "part" {
		t.Errorf("refusal: %#v", f)
	}
}

func TestPaymentsStayWithAWaitingSale(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	owner, shop := m.trader("North Gems"), m.trader("Corner Shop")
	id := owner.ship(MemoShipment, shop, m.stones(owner, 1, "100 USD")...)
	item := shop.acceptAll(id).Lines[0].Item
	shop.carryOut(shop.PlanMemoSale(ctx, item, Sale{Customer: "A Customer", Price: money.Stored("900 USD")}))
	sale := func() SaleRecord { return must(shop.Sales(SalesQuery{})).Customers[0].Sales[0] }
	deposit := PaymentRequest{Item: item, Payment: book.Payment{Means: "cash", Amount: money.Stored("200")}, Key: must(NewRequestKey("1", "deposit"))}
	for range 2 {
		wantText(t, must(shop.Pay(ctx, deposit)).Text, "700 USD is still to be paid")
	}
	must(shop.Pay(ctx, PaymentRequest{Item: item, Payment: book.Payment{Means: "cheque", Amount: money.Stored("50")}}))
	must(shop.RemovePayment(ctx, PaymentRequest{Item: item, Payment: book.Payment{ID: sale().Payments[1].ID}}))
	wantEqual(t, "unpaid while it waits", sale().Unpaid, "700 USD")

	owner.carryOut(owner.PlanSettlement(ctx, owner.look(id).Proposed()))
	wantEqual(t, "recorded sales", len(must(shop.fresh().TradesOf(item, book.Sales))), 1)
	wantText(t, must(shop.Pay(ctx, PaymentRequest{Item: item, Payment: book.Payment{Means: "card"}})).Text, "Noted 700 USD")
	wantEqual(t, "payments", len(sale().Payments), 2)
}

func TestTotalWeightIsThatOfTheLines(t *testing.T) {
	var lines []*ShipmentLine
	for _, goods := range []string{
		"oval diamond 0.72 ct F VS2", "118 diamonds 2.37 ct", "piece of 4.20 g with diamond 0.50 ct", "18 k gold 1200.00 g",
		"piece of unknown weight with diamond 0.50 ct",
	} {
		lines = append(lines, &ShipmentLine{Goods: goods})
	}
	wantEqual(t, "total", totalWeight(lines), "3.09 ct and 1204.2 g, without 1 line of unknown weight")
}

func TestPrintedShipment(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	seller, buyer := m.trader("North Gems"), m.trader("Corner Shop")
	must(buyer.Settings.SetLetterhead(book.Business{Name: "Corner Shop", Address: "1 Example Street"}))
	printed := func(s *Service, id string) string {
		var page strings.Builder
		must(0, s.fresh().PrintShipment(&page, id, false))
		_, body, _ := strings.Cut(page.String(), "<main")
		return body
	}
	melee, chains := seller.lots(t)
	withdrawn := buyer.ship(SaleShipment, seller, m.stones(buyer, 2, "10 EUR")...)
	seller.fresh()
	buyer.carryOut(buyer.PlanShipmentWithdrawal(ctx, withdrawn))
	wantText(t, printed(buyer, withdrawn), "No goods remain on it: 2 lines that the sender withdrew.")

	id := seller.ship(SaleShipment, buyer,
		LineRequest{Item: melee, Part: must(stocklist.PortionOrCount("2.37ct/100")), Price: money.Stored("410 EUR/ct")},
		LineRequest{Item: chains, Part: &custodyv1.Portion{Count: 3}, Price: money.Stored("120 EUR each")})
	buyer.acceptAll(id)
	for _, s := range []*Service{seller, buyer} {
		wantText(t, printed(s, id), "1 Example Street", "2.37 ct and 15 g", "971.70 EUR", "360.00 EUR", "120.00 EUR each", "1331.70 EUR")
	}
}
