package shipping_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/undo"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// lotSeller has a made-up lot of ten chains as two items: six as C, and four that came back from a shipment as C.1.
type lotSeller struct {
	*Shop
	buyer *Shop
	ctx   context.Context
}

func newLotSeller(t *testing.T) lotSeller {
	m := NewMarket(t)
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	seller.Lots(t)
	id := seller.Ship(shipping.SaleShipment, buyer, pieces(seller, "C", 4, "120 EUR each"))
	seller.CarryOut(seller.Shipping.PlanShipmentWithdrawal(t.Context(), id))
	return lotSeller{seller, buyer, t.Context()}
}

// item returns zero for a name that fits several items, as the commands do.
func (s lotSeller) item(name string) ledger.ItemID {
	id, err := s.Fresh().Holdings.ResolveItem(s.ctx, name, stock.Gone)
	if errors.Is(err, stock.ErrChoose) && Must(s.Holdings.IsSoldInParts(name)) {
		return ledger.ItemID{}
	}
	return Must(id, err)
}

// sell sells chains as C, at 100 EUR each.
func (s lotSeller) sell(count uint32, customer string, queue bool, paid ...string) {
	sale := retail.Sale{Number: "C", Count: count, Customer: customer, Country: "BE", Price: money.New(100_00*uint64(count), "EUR")}
	for _, text := range paid {
		sale.Payments = append(sale.Payments, Must(retail.ParsePayment(text)))
	}
	checkout := retail.Checkout{Sale: sale, Queue: queue, Target: stock.Target{Item: s.item("C")}}
	plan := func() (*planning.Batch, error) { return s.Retail.PlanCheckout(s.ctx, checkout) }
	Must(s.Outbox.Execute(s.ctx, outbox.Operation{Plan: plan, Decide: outbox.AcceptAll}))
}

func (s lotSeller) request(name, payment string) retail.PaymentRequest {
	return retail.PaymentRequest{Item: s.item(name), Name: name, Payment: Must(retail.ParsePayment(payment))}
}

// balances lists the price and the open amount of each trade, the dearest first.
func (s lotSeller) balances() string {
	var all []string
	for _, sale := range Must(s.Trades.WithWaitingSales(Must(s.Book.Trades(book.Sales)))) {
		open, _ := retail.Unpaid(sale).Cents()
		price, _ := sale.Price.Cents()
		all = append(all, fmt.Sprint(price/100, ":", open/100))
	}
	slices.Sort(all)
	slices.Reverse(all)
	return strings.Join(all, " ")
}

func (s lotSeller) voidLastSale(name string) *undo.Reversal {
	reversal := Must(s.Undo.Plan(s.ctx, Must(s.Undo.LastSaleAs(s.item(name), name))))
	Must(0, s.Undo.Commit(s.ctx, reversal, true))
	return reversal
}

func TestPaymentsOfASaleInParts(t *testing.T) {
	s := newLotSeller(t)
	s.sell(8, "A Customer", false, "cash 80") // six as C, and two as C.3
	WantEqual(t, "at the sale", s.balances(), "600:540 200:180")

	for i, step := range []struct {
		remove        bool
		name, payment string
		wantCode      fault.Code
		want          string
	}{
		{name: "C", payment: "card 721", wantCode: planning.PaymentMismatch, want: "600:540 200:180"},
		{name: "C", payment: "card 720 USD", wantCode: planning.PaymentMismatch, want: "600:540 200:180"},
		{name: "C", payment: "card 600", want: "600:0 200:120"},
		{remove: true, name: "C", payment: "card 600", want: "600:540 200:180"},
		{name: "stock:c", payment: "card", want: "600:0 200:0"},
		{remove: true, name: "C.3", payment: "card", want: "600:0 200:180"},
		{name: "C", payment: "transfer", want: "600:0 200:0"},
		{remove: true, name: "C", payment: "transfer", want: "600:0 200:180"},
		{remove: true, name: "C", payment: "card", want: "600:540 200:180"},
		{remove: true, name: "C.3", payment: "cash 80", want: "600:600 200:200"},
		{name: "C.3", payment: "card", want: "600:600 200:0"},
		{name: "C.3", payment: "card", wantCode: fault.Missing, want: "600:600 200:0"},
		{name: "C.3", payment: "cash 50", want: "600:550 200:0"},
	} {
		change := s.Payments.Pay
		if step.remove {
			change = s.Payments.RemovePayment
		}
		_, err := change(s.ctx, s.request(step.name, step.payment))
		if fault.CodeOf(err) != step.wantCode || (err == nil) != (step.wantCode == "") {
			t.Fatalf("step %d: %v, want the code %q", i, err, step.wantCode)
		}
		WantEqual(t, fmt.Sprint("after step ", i), s.balances(), step.want)
	}

	overpaid := s.request("C", "card 1000")
	overpaid.Accepted = []fault.Code{planning.PaymentMismatch}
	overpaid.Key = planning.RequestKey{ID: "made-up", Digest: "made-up"}
	for range 2 {
		Must(s.Payments.Pay(s.ctx, overpaid))
	}
	var paid money.Sum
	for _, sale := range Must(s.Book.Trades(book.Sales)) {
		for _, payment := range sale.Payments {
			paid.Add(payment.Amount)
		}
	}
	WantEqual(t, "an overpayment is noted in full, and once", paid.Cents("EUR"), 1250_00)
}

func TestPaymentOfAQueuedSaleInParts(t *testing.T) {
	s := newLotSeller(t)
	s.sell(8, "A Customer", true, "cash 80")
	Must(s.Payments.Pay(s.ctx, s.request("C", "card")))
	WantEqual(t, "paid", s.balances(), "600:0 200:0")
	Must(s.Payments.RemovePayment(s.ctx, s.request("C", "cash 80")))
	WantEqual(t, "without the cash", s.balances(), "600:60 200:20")
}

func TestNumberOfASoldLotReachesItsLaterSales(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	s := newLotSeller(t)
	s.sell(8, "A Customer", false)
	s.sell(1, "B Customer", false)

	_, err := s.Payments.Pay(s.ctx, s.request("C", "card"))
	WantEqual(t, "two open sales", fault.CodeOf(err), retail.SeveralSales)
	named := s.request("C", "card")
	named.Sale = "A Customer"
	Must(s.Payments.Pay(s.ctx, named))
	WantEqual(t, "the named sale", s.balances(), "600:0 200:0 100:100")
	Must(s.Payments.Pay(s.ctx, s.request("C", "cash 40")))
	WantEqual(t, "the only open sale", s.balances(), "600:0 200:0 100:60")

	for range 2 { // a repeat must not reach the earlier sale
		s.voidLastSale("C")
		WantEqual(t, "after voiding", s.balances(), "600:0 200:0")
	}
}

func TestVoidingASaleInParts(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	for name, want := range map[string]string{"C": "", "C.3": "600:600"} {
		s := newLotSeller(t)
		s.sell(8, "A Customer", false)
		reversal := s.voidLastSale(name)
		WantEqual(t, "left after voiding "+name, s.balances(), want)
		namesRest := slices.ContainsFunc(reversal.Lines, func(l *undo.Line) bool { return strings.Contains(l.Caveat, ": C.") })
		WantEqual(t, "the part that stays is named", namesRest, want != "")
	}
}

func TestWarningOfOtherPieces(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	s := newLotSeller(t)
	namedWith := func(name string) (numbers []string) {
		if left := Must(s.Holdings.One(name, s.item(name))); left != nil {
			WantEqual(t, "code", left.Warning().Code, holding.OtherPieces)
			for _, other := range left.Others {
				numbers = append(numbers, other.Stock)
			}
		}
		slices.Sort(numbers)
		return numbers
	}
	WantEqual(t, "in stock", fmt.Sprint(namedWith("C")), "[C.1]")
	s.sell(8, "A Customer", false)
	WantEqual(t, "sold", fmt.Sprint(namedWith("C")), "[C.1 C.3]")
	s.sell(1, "B Customer", false)
	WantEqual(t, "sold again", fmt.Sprint(namedWith("C")), "[C.1 C.1.1 C.3]")
	s.voidLastSale("C")
	WantEqual(t, "with the voided piece", fmt.Sprint(namedWith("C")), "[C.1 C.1.1 C.3]")
	for _, name := range []string{"C.1.1", "C.3", "M", s.item("C").String()} {
		WantEqual(t, name+" means one item", len(namedWith(name)), 0)
	}
}

func TestNumberOfALotReachesItsSaleToAMember(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	s := newLotSeller(t)
	s.sell(8, "A Customer", false, "card")
	rest := Must(s.Fresh().Holdings.ResolveItem(s.ctx, "C", stock.InStock))
	sent := s.Ship(shipping.SaleShipment, s.buyer, shipping.LineRequest{Item: rest, Price: money.Stored("150 EUR")})
	_, err := s.Payments.Pay(s.ctx, s.request("C", "transfer 100"))
	WantEqual(t, "before the member accepts", fault.CodeOf(err), retail.SeveralSales)
	s.buyer.AcceptAll(sent)
	s.Fresh()
	Must(s.Payments.Pay(s.ctx, s.request("C", "transfer 100")))
	WantEqual(t, "balances", s.balances(), "600:0 200:0 150:50")
	_, err = s.Undo.LastSaleAs(s.item("C"), "C")
	WantEqual(t, "voiding", fault.CodeOf(err), undo.WithMember)
}

func TestPaymentAfterAPartWasTakenBackOrGotAnotherCustomer(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	s := newLotSeller(t)
	s.sell(8, "A Customer", false)
	s.Do(s.Returns.PlanTakeBack(s.ctx, stock.Target{Item: s.item("C")}, retail.TakingIn{}))
	Must(s.Payments.Pay(s.ctx, s.request("C", "card")))
	WantEqual(t, "only the part that stays sold is paid", s.balances(), "600:600 200:0")

	s = newLotSeller(t)
	s.sell(8, "A Customer", false)
	Must(s.Payments.EditSale(s.ctx, retail.SaleEdit{Item: s.item("C"), Customer: "B Customer"}, nil))
	_, err := s.Payments.Pay(s.ctx, s.request("C.3", "card 300"))
	WantEqual(t, "more than this customer owes", fault.CodeOf(err), planning.PaymentMismatch)
}

func TestSalesOfSeveralDeliveriesAreFoundByTheirNumber(t *testing.T) {
	s := lotSeller{Shop: NewMarket(t).Trader("North Gems"), ctx: t.Context()}
	for i := range 3 {
		fields := typedgoods.Fields{"is": "form=piece count=4 mass=12g", "acquired": "produced"}
		registration := Must(registry.ParseRegistration(fields, "silver 925 form=part count=4 mass=12g"))
		registration.Label.Stock = "C"
		registration.Delivery = i > 0
		s.Do(s.Registry.PlanRegistration(s.ctx, registration))
	}
	sell := func(count uint32, customer string) {
		sale := retail.Sale{Number: "C", Count: count, Customer: customer, Price: money.New(100_00*uint64(count), "EUR")}
		plan := func() (*planning.Batch, error) {
			return s.Fresh().Retail.PlanCheckout(s.ctx, retail.Checkout{Sale: sale})
		}
		Must(s.Outbox.Execute(s.ctx, outbox.Operation{Plan: plan, Decide: outbox.AcceptAll}))
	}
	sell(5, "A Customer")
	Must(s.Payments.Pay(s.ctx, s.request("C", "cash 450")))
	WantEqual(t, "the only sale", s.balances(), "400:0 100:50")

	sell(5, "B Customer")
	_, err := s.Payments.Pay(s.ctx, s.request("C", "card"))
	WantEqual(t, "two open sales", fault.CodeOf(err), retail.SeveralSales)
	named := s.request("C", "card")
	named.Sale = "A Customer"
	Must(s.Payments.Pay(s.ctx, named))
	WantEqual(t, "the named sale", s.balances(), "400:0 300:300 200:200 100:0")
	Must(s.Payments.RemovePayment(s.ctx, s.request("C", "cash 450")))
	WantEqual(t, "without the cash", s.balances(), "400:400 300:300 200:200 100:50")

	s.voidLastSale("C")
	WantEqual(t, "without the last sale", s.balances(), "400:400 100:50")
}

func TestItemWithTheNumberGoesBeforeEarlierSalesWhichAreNamed(t *testing.T) {
	s := newLotSeller(t)
	s.sell(2, "A Customer", false, "cash 5") // as C.2
	s.sell(4, "B Customer", false)           // the rest, as C
	earlier := s.item("C.2").String()

	paid := Must(s.Payments.Pay(s.ctx, s.request("C", "cash 5")))
	WantEqual(t, "paid", s.balances(), "400:395 200:195")
	removed := Must(s.Payments.RemovePayment(s.ctx, s.request("C", "cash 5")))
	WantEqual(t, "removed", s.balances(), "400:400 200:195")
	for _, result := range []*outbox.Result{paid, removed} {
		WantEqual(t, "the earlier sale is named", strings.Contains(result.Text, earlier), true)
	}
}

func TestVoidingEqualPartsGivesThePriceOfEach(t *testing.T) {
	s := newLotSeller(t)
	s.sell(2, "A Customer", false)
	s.sell(8, "B Customer", false) // four from each item
	texts := Must(s.Undo.Plan(s.ctx, Must(s.Undo.LastSaleAs(s.item("C"), "C")))).Texts(undo.ToUndo)
	WantEqual(t, "one text, marked as being for each part", len(texts) == 1 && strings.Contains(texts[0], "(each)"), true)
}

func TestShippingALotWithoutACountNamesThePiecesThatStay(t *testing.T) {
	s := newLotSeller(t)
	line := func(number string) shipping.LineRequest {
		return shipping.LineRequest{Item: Must(s.Fresh().Holdings.ResolveItem(s.ctx, number)), Price: money.Stored("900 EUR"), SplitOff: true}
	}
	warns := func(lines ...shipping.LineRequest) bool {
		request := shipping.ShipmentRequest{Kind: shipping.SaleShipment, To: s.buyer.Book.Party, Lines: lines}
		return slices.Contains(Must(s.Shipping.PlanShipment(s.ctx, request)).Codes(), holding.OtherPieces)
	}
	WantEqual(t, "the rest alone", warns(line("C")), true)
	WantEqual(t, "both items", warns(line("C"), line("C.1")), false)
	WantEqual(t, "a count", warns(pieces(s.Shop, "C", 3, "300 EUR")), false)
}

func TestCustomerReturnsOneOfThreePieces(t *testing.T) {
	s := newLotSeller(t)
	s.sell(3, "A Customer", false, "cash 50", "card 200") // as C.2
	sold := stock.Target{Item: s.item("C.2")}
	_, err := s.Returns.PlanTakeBack(s.ctx, sold, retail.TakingIn{Part: 4})
	WantEqual(t, "more than was sold", fault.CodeOf(err), fault.Invalid)

	s.Do(s.Returns.PlanTakeBack(s.ctx, sold, retail.TakingIn{Part: 1}))
	WantEqual(t, "pieces in stock", holding.Pieces(s.Shelf("C")...), 8)
	WantEqual(t, "the kept pieces are paid, and 50 EUR were paid for the other", s.balances(), "200:0 100:50")
	sales := Must(s.Book.Trades(book.Sales))
	returned, kept := sales[0], sales[1]
	WantEqual(t, "only one sale is taken back", !returned.TakenBack.IsZero() && kept.TakenBack.IsZero(), true)
	WantEqual(t, "customer and day", kept.Name == returned.Name && kept.At.Equal(returned.At), true)
	keptItem := Must(s.Stock.Item(kept.Item))
	WantEqual(t, "the customer has two", keptItem.State == stock.Gone && holding.Pieces(keptItem) == 2, true)
}
