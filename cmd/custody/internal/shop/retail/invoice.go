package retail

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

const receiptMark = " (receipt of "

// ReceiptInvoice returns the invoice number for a receipt whose own number is another sale's already, such as
// "7 (receipt of 2027-01-08, back)". The count is above 1 if even the day and the register are the same.
func ReceiptInvoice(number, day, register string, count int) string {
	text := words.Join(", ", day, fmt.Sprintf("%.40s", register))
	if count > 1 {
		text += fmt.Sprint(", ", count)
	}
	return number + receiptMark + text + ")"
}

// ReceiptNumber returns an invoice number without what ReceiptInvoice has added. The book stores only the whole
// number, so receiptMark is part of its format and must not change.
func ReceiptNumber(invoice string) string {
	number, _, _ := strings.Cut(invoice, receiptMark)
	return number
}

// CreditText describes the returns for credit of a trade, or returns "".
func CreditText(t book.Trade) string {
	var all []string
	for _, c := range t.Credits {
		all = append(all, words.Join(", ", c.Amount.String(), words.OneLine(c.Number), format.ISODay(c.At), c.Note))
	}
	return words.After("returned for credit: ", strings.Join(all, " and "))
}

// owed returns the cents that the payments of a sale must cover.
func owed(sale book.Trade) (cents uint64, known bool) {
	cents, known = sale.Net().Cents()
	return cents - min(cents, sale.SetOffIn), known
}

// overpaid returns the cents that were paid for a sale and credited since.
func overpaid(sale book.Trade) uint64 {
	net, ok := sale.Net().Cents()
	if !ok || sale.Credits == nil {
		return 0
	}
	paid := sumOf(sale.Payments).Cents(sale.Price.Currency())
	return paid - min(paid, net+sale.SetOffOut)
}

// setOff counts what was paid for returned goods towards the open lines of the same invoice.
func setOff(sales []book.Trade) {
	for i := range sales {
		from := &sales[i]
		for j := 0; j < len(sales) && overpaid(*from) > 0; j++ {
			to := &sales[j]
			if to.Partner != from.Partner || to.Invoice != from.Invoice || to.Invoice == "" || !to.TakenBack.IsZero() {
				continue
			}
			if open, ok := Unpaid(*to).CentsIn(from.Price.Currency()); ok {
				cents := min(open, overpaid(*from))
				from.SetOffOut += cents
				to.SetOffIn += cents
			}
		}
	}
}

// allSales returns the recorded sales by date, with credits set off.
func (s *Trades) allSales() ([]book.Trade, error) {
	all, err := s.core.Lineage.Trades(book.Sales)
	setOff(all)
	return all, err
}

// PayInvoice notes one payment for the invoice that r.Sale names. It pays the open lines in their order; without an
// amount, all of them.
func (s *Payments) PayInvoice(ctx context.Context, r PaymentRequest) (*outbox.Result, error) {
	return s.core.Outbox.Once(ctx, r.Key, func() (*outbox.Result, error) {
		lines, open, err := s.openLines(r.Sale)
		if err != nil {
			return nil, err
		}
		amount, err := amountFor(lines[0], cmp.Or(r.Amount, open))
		if err != nil {
			return nil, err
		}
		due, _ := open.Cents()
		cents, ok := amount.CentsIn(open.Currency())
		if !ok || cents == 0 || cents > due {
			return nil, fault.New(fault.Invalid, "amount", "the payment is %s: expected at most the %s that is open", amount, open)
		}
		text := fmt.Sprintf("Noted %s (%s) for invoice %s.", s.core.Signs().Price(amount), cmp.Or(r.Means, "other"), words.OneLine(r.Sale))
		if cents < due {
			text += " " + s.core.Signs().Price(money.New(due-cents, open.Currency())) + " is still to be paid."
		}
		if partial, err := book.PartialInvoice.Get(s.book, words.Lower(r.Sale)); err != nil {
			return nil, err
		} else if partial {
			text += " Its other lines are in your old records; note their payment there."
		}
		whole := lines[0] // cash limits look at the payment as one
		whole.Payments = slices.Clone(whole.Payments)
		r.Amount = amount
		if err := s.trades.appendPayment(&whole, r.Payment); err != nil {
			return nil, err
		}
		result := &outbox.Result{Summary: planning.Summary{Text: words.Join(" ", text, s.trades.CashReminder(whole))}}
		return result, s.storePayments(r, result, func(t *book.Tx) {
			p := whole.Payments[len(whole.Payments)-1]
			for i, share := range shareOut(amount, lines) {
				if p.Amount = share; share.IsZero() {
					continue
				}
				if r.Key.ID != "" {
					p.ID = words.Join(" ", r.Key.ID, r.Key.Digest, lines[i].Event.String())
				}
				t.AddPayment(lines[i].Event, p)
				t.UpholdSale(lines[i].Event)
			}
		})
	})
}

// openLines returns the sales of an invoice that are not paid in full, and their sum.
func (s *Payments) openLines(invoice string) (lines []book.Trade, open money.Price, err error) {
	all, err := s.trades.allSales()
	if err == nil {
		all, err = s.trades.WithWaitingSales(all)
	}
	if err != nil {
		return nil, open, err
	}
	var sum money.Sum
	for _, sale := range all {
		if invoice == "" || !strings.EqualFold(sale.Invoice, invoice) || !sale.TakenBack.IsZero() {
			continue
		}
		if sale.Price.IsZero() || isUnclear(sale) || sumOf(sale.Payments).HasOther(sale.Price.Currency()) {
			return nil, open, fault.New(fault.Invalid, "", "a price or payment of invoice %.60q is unclear; note the payment for each item", invoice)
		}
		if unpaid := Unpaid(sale); !unpaid.IsZero() {
			sum.Add(unpaid)
			lines = append(lines, sale)
		}
	}
	if len(lines) == 0 {
		return nil, open, fault.New(fault.Invalid, "", "your book has no open amount under invoice %.60q; look at your sales", invoice)
	}
	otherBuyer := func(t book.Trade) bool {
		return t.Partner != lines[0].Partner || NameKey(t.Name) != NameKey(lines[0].Name)
	}
	if len(sum.Texts()) > 1 || slices.ContainsFunc(lines, otherBuyer) {
		return nil, open, fault.New(fault.Invalid, "", "invoice %.60q has several buyers or currencies; note the payment for each item", invoice)
	}
	return lines, money.Stored(sum.Texts()[0]), nil
}

// OpenInvoices returns the numbers of the invoices that have several open lines.
func (c *CustomerRecord) OpenInvoices() (numbers []string) {
	open := map[string]int{}
	for _, sale := range c.Sales {
		if sale.Unpaid != "" && sale.Invoice != "" {
			if open[sale.Invoice]++; open[sale.Invoice] == 2 {
				numbers = append(numbers, sale.Invoice)
			}
		}
	}
	return numbers
}

func (s SaleRecord) creditRemarks() string {
	text := s.Credited
	if text != "" && s.TakenBack == "" {
		text += "; the price is what remains"
	}
	if s.Copied {
		text = words.Join("; ", text, "copied from your old records")
	}
	if s.Partial {
		text = words.Join("; ", text, "only a part of this invoice is here")
	}
	return words.Join("; ", text, words.After("paid before the return, to refund: ", s.Overpaid), words.After("paid by credit: ", s.SetOff))
}
