package retail

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// Means lists the means of payment.
var Means = []string{"cash", "card", "transfer", "cheque", "financing", "trade-in", "voucher", "crypto", "other"}

// StoredMeans returns a typed means of payment as the book stores it. The result may be none of Means.
func StoredMeans(word string) string {
	if word = strings.ToLower(word); word == "check" {
		return "cheque"
	}
	return word
}

// ShownMeans returns one of Means as people read it.
func ShownMeans(means string) string {
	if means == "cheque" {
		return "check"
	}
	return means
}

// ParsePayment reads a means of payment and, before or after it, an amount if it is a part: "cash 500EUR".
func ParsePayment(text string) (p book.Payment, err error) {
	fields := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == ':' || r == '=' })
	at := slices.IndexFunc(fields, func(word string) bool { return slices.Contains(Means, StoredMeans(word)) })
	if at < 0 {
		return p, fmt.Errorf("%.40q names no means of payment: expected %s, as in 'cash 500EUR'",
			text, telling.List(words.Nearest(text, Means), "or"))
	}
	p.Means = StoredMeans(fields[at])
	p.Amount, err = ParseAmount(strings.Join(slices.Delete(fields, at, at+1), " "))
	return p, err
}

// ParseAmount is like money.Parse, but keeps a bare number, which later takes the currency of its sale.
func ParseAmount(text string) (money.Price, error) {
	if money.IsBare(text) {
		return money.Stored(text), nil
	}
	return money.Parse(text)
}

// amountFor gives a bare amount the currency of a sale.
func amountFor(sale book.Trade, amount money.Price) (money.Price, error) {
	if !money.IsBare(amount.String()) {
		return amount, nil
	}
	return money.ParseLike(amount.String(), sale.Price)
}

// mismatch says why the last payment of a sale looks like a mistake, or returns "".
func (s *Trades) mismatch(sale book.Trade) string {
	signs := s.core.Signs()
	price, known := owed(sale)
	currency := sale.Price.Currency()
	last := len(sale.Payments) - 1
	open := price - min(price, sumOf(sale.Payments[:last]).Cents(currency))
	amount := sale.Payments[last].Amount
	switch cents, fits := amount.CentsIn(currency); {
	case !known: // paymentText says so
	case !fits:
		return fmt.Sprintf("The payment is %s, but the price is in %s, so no balance can be shown.", signs.Price(amount), currency)
	case cents > open && open == 0:
		return fmt.Sprintf("The payment is %s, but the price is paid in full.", signs.Price(amount))
	case cents > open:
		return fmt.Sprintf("The payment is %s, but only %s is open.", signs.Price(amount), signs.Price(money.New(open, currency)))
	}
	return ""
}

// Unpaid returns the rest of a sale's price; none if it is paid, an amount is unclear, or currencies differ.
func Unpaid(sale book.Trade) money.Price {
	price, ok := owed(sale)
	currency := sale.Price.Currency()
	paid := sumOf(sale.Payments)
	if !ok || paid.Omitted > 0 || paid.HasOther(currency) || paid.Cents(currency) >= price {
		return money.Price{}
	}
	return money.New(price-paid.Cents(currency), currency)
}

// isUnclear reports whether a sale has a price or payment that is not a total.
func isUnclear(sale book.Trade) bool {
	all := sumOf(sale.Payments)
	all.Add(sale.Price)
	return all.Omitted > 0
}

func sumOf(payments []book.Payment) (sum money.Sum) {
	for _, p := range payments {
		sum.Add(p.Amount)
	}
	return sum
}

func (s *Trades) appendPayment(sale *book.Trade, p book.Payment) (err error) {
	if p.Amount, err = amountFor(*sale, p.Amount); err != nil {
		return err
	}
	if p.Amount.Is(money.Each, money.PerCarat, money.PerGram) {
		return fault.New(business.BadPrice, "", "%s is a rate: expected the total that was paid, as in 'cash 500EUR'", p.Amount)
	}
	if p.Amount = cmp.Or(p.Amount, Unpaid(*sale)); p.Amount.IsZero() {
		if isUnclear(*sale) {
			return fmt.Errorf("the price or an earlier payment is unclear; say how much was paid, as in '%s 500EUR'", p.Means)
		}
		return fmt.Errorf("no price is left to pay; say how much was paid, as in '%s 500EUR'", p.Means)
	}
	if p.At.IsZero() {
		p.At = s.core.Now()
	}
	p.Means = cmp.Or(p.Means, "other")
	sale.Payments = append(sale.Payments, p)
	return nil
}

// Codes of payments that fit no single sale.
const (
	NoSale       fault.Code = "no-sale"
	SeveralSales            = holding.SeveralSales
)

// PaymentRequest notes a payment in the book.
type PaymentRequest struct {
	Item ledger.ItemID
	// Name is what a person called the item, if anything. A stock number also stands for the other items that were sold
	// under it. Item may then be zero; see holding.Finder.IsSoldInParts.
	Name string
	Sale string // buyer, invoice or event id; needed if several sales out of a parcel or lot are unpaid
	book.Payment
	Key      planning.RequestKey
	Accepted []fault.Code // the warnings that the caller has accepted
	Action   *book.Action // that the payment is undone with, if any; it needs a Key
}

func (r PaymentRequest) number() string { return stock.NumberIn(r.Name) }

// Pay adds a payment to a sale of an item. The result has no receipt, but for the mark of a repeat.
// The warning PaymentMismatch is an error until the request accepts it.
func (s *Payments) Pay(ctx context.Context, r PaymentRequest) (*outbox.Result, error) {
	isSoldAgain, err := s.soldAgainUnbooked(r.Item)
	if err != nil {
		return nil, err
	}
	if isSoldAgain { // or the payment would go to the earlier sale
		if _, err := s.addBareSale(ctx, r.Item); err != nil {
			return nil, err
		}
	}
	result, err := s.ChangePayments(ctx, r, s.payWholeSale)
	if fault.CodeOf(err) != NoSale {
		return result, err
	}
	if added, addErr := s.addBareSale(ctx, r.Item); !added {
		return nil, cmp.Or(addErr, err)
	}
	return s.ChangePayments(ctx, r, s.payWholeSale)
}

// ChangePayments calls change with the sales that a request may mean, unless the request is a repeat.
func (s *Payments) ChangePayments(
	ctx context.Context, r PaymentRequest, change func(PaymentRequest, []book.Trade) (*outbox.Result, error),
) (*outbox.Result, error) {
	return s.core.Outbox.Once(ctx, r.Key, func() (*outbox.Result, error) {
		sales, err := s.salesMeant(r)
		if err != nil {
			return nil, err
		}
		return change(r, sales)
	})
}

// AddPayment adds a payment to the sale that it fits. Call it from ChangePayments.
func (s *Payments) AddPayment(r PaymentRequest, sales []book.Trade) (*outbox.Result, error) {
	sale, err := saleToPay(sales)
	if err != nil {
		return nil, err
	}
	return s.payOne(r, sale, "")
}

// payOne adds a payment to one trade. The result's text ends with the remark.
func (s *Payments) payOne(r PaymentRequest, sale book.Trade, remark string) (*outbox.Result, error) {
	payment, err := s.acceptPayment(&sale, r)
	if err != nil {
		return nil, err
	}
	text := words.Join(" ", s.paymentText(sale, sale.Item.String()), s.trades.CashReminder(sale), remark)
	result := &outbox.Result{Summary: planning.Summary{Text: text, Item: sale.Item}}
	return result, s.storePayments(r, result, func(t *book.Tx) {
		t.AddPayment(sale.Event, payment)
		t.UpholdSale(sale.Event)
		t.Log(r.Action, book.Step{
			Verb: book.Paid, Item: sale.Item, Event: sale.Event, Payment: payment.ID,
			Edits: []book.Edit{{Slot: book.Undone.Slot(r.Key.ID), Was: "yes"}},
		})
	})
}

// acceptPayment completes the payment of a request, and appends it to a sale. A payment that does not fit the price is
// an error until the request accepts the warning.
func (s *Payments) acceptPayment(sale *book.Trade, r PaymentRequest) (none book.Payment, _ error) {
	if r.Key.ID != "" {
		r.ID = r.Key.ID + " " + r.Key.Digest
	}
	if err := s.trades.appendPayment(sale, r.Payment); err != nil {
		return none, err
	}
	if text := s.trades.mismatch(*sale); text != "" && !slices.Contains(r.Accepted, planning.PaymentMismatch) {
		return none, fault.New(planning.PaymentMismatch, "", "%s", text)
	}
	return sale.Payments[len(sale.Payments)-1], nil
}

func (s *Payments) salesMeant(r PaymentRequest) ([]book.Trade, error) {
	requests, err := s.core.Outbox.PendingRequests()
	if err != nil {
		return nil, err
	}
	for _, pending := range requests {
		mayBeOfNumber := r.Item == ledger.ItemID{} && len(pending.Locks) > 0
		if mayBeOfNumber || slices.Contains(pending.Locks, r.Item) {
			unknown := &client.OutcomeUnknown{Event: pending.Event, Cause: errors.New(pending.Title)}
			return nil, fault.New(planning.ItemPending, "",
				"the payment was not noted, because an earlier request is not confirmed yet: %w", unknown)
		}
	}
	sales, err := s.payableSales(r.Item)
	if err != nil {
		return nil, err
	}
	if sales, err = s.trades.withSalesUnder(r.Name, sales); err != nil {
		return nil, err
	}
	if len(sales) == 0 {
		return nil, s.noSale(r)
	}
	return chooseSales(sales, r.Sale, s.goodsMeant(r))
}

// noSale says that the goods of a request have no sale, and names any pieces of their stock number that are away.
func (s *Payments) noSale(r PaymentRequest) error {
	h, err := s.core.Holdings.Of(r.Name)
	if err != nil {
		return err
	}
	var unsold string
	if len(h.Away) > 0 {
		unsold = "; away, but not sold yet: " + holding.Describe(h.Away)
	}
	return fault.New(NoSale, "", "your private book has no sale of %s%s", s.goodsMeant(r), unsold)
}

// goodsMeant names the goods of a request, for an error.
func (s *Payments) goodsMeant(r PaymentRequest) string {
	if r.Item == (ledger.ItemID{}) {
		return words.OneLine(r.number())
	}
	return s.core.ItemName(r.Item)
}

// chooseSales returns the sales of an item that a buyer, invoice or id names. A whole name wins over a part of one.
func chooseSales(sales []book.Trade, text, item string) ([]book.Trade, error) {
	exact := func(t book.Trade) bool {
		return text != "" && (words.Lower(text) == words.Lower(t.Name) || strings.EqualFold(text, t.Invoice) ||
			text == t.Event.String() || t.Waits() && text == t.MemoOffer.String())
	}
	for _, fits := range []func(book.Trade) bool{exact, SalesQuery{Text: text}.names} {
		if slices.ContainsFunc(sales, fits) {
			return slices.DeleteFunc(sales, func(t book.Trade) bool { return !fits(t) }), nil
		}
	}
	return nil, fault.New(fault.Invalid, "sale", "%.80q: expected the buyer or the invoice of a sale of %s", text, item)
}

func saleToPay(sales []book.Trade) (none book.Trade, err error) {
	last := sales[len(sales)-1]
	// An item that a customer has bought was sold before only if it came back, so only its last sale can be open.
	areOfOneItem := !slices.ContainsFunc(sales, func(t book.Trade) bool { return t.Item != last.Item })
	isOnlyCandidate := areOfOneItem && !last.WithMember() && last.Clash == ""
	open := openSales(sales)
	switch {
	case isOnlyCandidate || len(open) == 0:
		return last, nil
	case len(open) == 1:
		return open[0], nil
	}
	isOtherInvoice := func(t book.Trade) bool { return t.Invoice != open[0].Invoice || t.Waits() }
	if open[0].Invoice != "" && !slices.ContainsFunc(open, isOtherInvoice) {
		return none, fault.New(SeveralSales, "invoice", "%d lines of invoice %.60q are unpaid, so note the payment for the invoice",
			len(open), open[0].Invoice).With("invoice", open[0].Invoice)
	}
	return none, severalSales("several sales are unpaid", open)
}

// openSales returns the sales that are not known to be paid or taken back.
func openSales(sales []book.Trade) []book.Trade {
	return slices.DeleteFunc(slices.Clone(sales), func(t book.Trade) bool {
		isPaid := !t.Price.IsZero() && !isUnclear(t) && Unpaid(t).IsZero()
		return isPaid || !t.TakenBack.IsZero()
	})
}

func severalSales(problem string, sales []book.Trade) error {
	var choices []string
	for _, t := range sales {
		id := cmp.Or(words.After("invoice ", t.Invoice), t.Event.String())
		isOtherLine := func(other book.Trade) bool { return other.Event != t.Event && other.Invoice == t.Invoice }
		// An invoice may have several of the sales, and two computers may have given one number to sales that wait.
		mayShareInvoice := t.Waits() || slices.ContainsFunc(sales, isOtherLine)
		if mayShareInvoice {
			id = t.Event.String()
		}
		choices = append(choices, words.Join(", ", t.Name, t.Price.String(), id))
	}
	return fault.New(SeveralSales, "sale", "%s, so name the buyer, the invoice or the id: %s", problem, strings.Join(choices, "; "))
}

// paymentText describes the last payment of a sale. It names no customer, since the book keeps it.
func (s *Payments) paymentText(sale book.Trade, goods string) string {
	signs := s.core.Signs()
	last := sale.Payments[len(sale.Payments)-1]
	text := fmt.Sprintf("Noted %s (%s) for %s", signs.Price(last.Amount), last.Means, goods)
	if sale.WithMember() {
		text += " from " + sale.Partner.String()
	}
	if isUnclear(sale) {
		return text + ". The price or a payment is unclear, so no balance can be shown."
	}
	currency := sale.Price.Currency()
	paid := sumOf(sale.Payments).Cents(currency)
	if price, ok := owed(sale); ok && paid > price {
		return text + ". That is " + signs.Price(money.New(paid-price, currency)) + " more than the price."
	}
	if unpaid := Unpaid(sale); !unpaid.IsZero() {
		return text + ". " + signs.Price(unpaid) + " is still to be paid."
	}
	return text + "."
}
