package retail

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// RemovePayment removes the payment that has the request's id (that of a PaymentRecord), means, amount
// and day, as far as they are set. It does not choose between payments that differ.
func (s *Payments) RemovePayment(ctx context.Context, r PaymentRequest) (*outbox.Result, error) {
	return s.ChangePayments(ctx, r, s.removePayment)
}

func (s *Payments) removePayment(r PaymentRequest, sales []book.Trade) (*outbox.Result, error) {
	// As for a new payment, the item that has the number goes before earlier sales under that number.
	earlier, rest := splitAtItem(sales, r.Item)
	found, choices, err := s.findPayment(r, rest)
	if err != nil {
		return nil, err
	}
	foundEarlier, earlierChoices, err := s.findPayment(r, earlier)
	if err != nil {
		return nil, err
	}
	if len(choices) == 0 {
		found, choices, earlierChoices = foundEarlier, earlierChoices, nil
	}
	switch choices = slices.Compact(choices); {
	case len(choices) == 0:
		return nil, fault.New(fault.Invalid, "", "%s has no such payment; look at your sales, where the payment of a whole invoice "+
			"is divided among its lines", s.goodsMeant(r))
	case len(choices) > 1:
		return nil, fault.New(fault.Invalid, "", "several payments fit, so name the means, amount, day or sale: %s",
			strings.Join(choices, "; "))
	}
	text := fmt.Sprintf("Removed the payment of %s for %s.", newPayment(found.Payment).text(s.core.Signs()), goodsOfSales(found.sales))
	if found.alsoFor != nil {
		text += " It was a share of a larger payment, whose rest stays noted for " + goodsOfSales(found.alsoFor) + "."
	}
	if len(earlierChoices) > 0 {
		text += " An earlier sale under this number has such a payment too, which stays: " + goodsOfSales(foundEarlier.sales) + "."
	}
	result := &outbox.Result{Summary: planning.Summary{Text: text, Item: found.sales[0].Item}}
	return result, s.storePayments(r, result, func(t *book.Tx) {
		for i, share := range found.shares {
			dropPayment(t, found.sales[i].Event, share)
		}
	})
}

// findPayment returns the last payment of some sales that fits a request, and a description of each payment that fits.
func (s *Payments) findPayment(r PaymentRequest, sales []book.Trade) (found notedPayment, choices []string, _ error) {
	for _, sale := range sales {
		payments, err := s.paymentsMeant(r, sale)
		if err != nil {
			return found, nil, err
		}
		for _, found = range payments {
			choice := newPayment(found.Payment).String()
			if len(sales) > 1 {
				choice += " for sale " + cmp.Or(words.OneLine(sale.Invoice), sale.Event.String())
				choice += words.After(" to ", words.OneLine(sale.Name))
			}
			choices = append(choices, choice)
		}
	}
	return found, choices, nil
}

// notedPayment is a payment as a person has noted it. The book has one share of it for each part of the sale that it paid.
type notedPayment struct {
	book.Payment // with the sum of the shares

	shares  []book.Payment
	sales   []book.Trade // one for each share
	alsoFor []book.Trade // the parts whose shares are left out
}

// paymentsMeant returns the payments of a sale that fit a request. A payment that was divided among the parts of the
// sale is meant as a whole if the request has the number that the sale was made under, or the whole amount.
// Otherwise only the named part's share is meant.
func (s *Payments) paymentsMeant(r PaymentRequest, sale book.Trade) (meant []notedPayment, _ error) {
	others, err := s.trades.OtherParts(sale)
	if err != nil {
		return nil, err
	}
	namesWholeSale := holding.IsSoldAs(sale, r.number())
	for _, whole := range joinShares(append([]book.Trade{sale}, others...)) {
		own := notedPayment{Payment: whole.shares[0], shares: whole.shares[:1], sales: whole.sales[:1]}
		if len(whole.sales) > 1 {
			own.alsoFor = whole.sales[1:]
		}
		isOwn := own.sales[0].Event == sale.Event
		mayMeanWhole := namesWholeSale || isOwn && !r.Amount.IsZero()
		switch {
		case mayMeanWhole && r.matches(sale, whole.Payment):
			meant = append(meant, whole)
		case isOwn && r.matches(sale, own.Payment):
			meant = append(meant, own)
		}
	}
	return meant, nil
}

// joinShares returns the payments of a sale's parts, with the shares of each payment added up.
func joinShares(parts []book.Trade) (payments []notedPayment) {
	for _, part := range parts {
		for _, share := range part.Payments {
			at := slices.IndexFunc(payments, func(p notedPayment) bool { return share.IsShareWith(p.Payment) })
			if at < 0 {
				payments = append(payments, notedPayment{Payment: share, shares: []book.Payment{share}, sales: []book.Trade{part}})
				continue
			}
			whole := &payments[at]
			whole.shares = append(whole.shares, share)
			whole.sales = append(whole.sales, part)
			currency := whole.Amount.Currency()
			whole.Amount = money.New(sumOf(whole.shares).Cents(currency), currency)
		}
	}
	return payments
}

// dropPayment removes a payment, and keeps it among the earlier values of its sale.
func dropPayment(t *book.Tx, sale ledger.EventID, p book.Payment) {
	t.RemovePayment(p.ID)
	t.KeepEarlier(sale, book.SalePayment, newPayment(p).String())
}

func (r PaymentRequest) matches(sale book.Trade, p book.Payment) bool {
	amount, err := amountFor(sale, cmp.Or(r.Amount, p.Amount))
	return err == nil && amount.Times(1).Equal(p.Amount.Times(1)) &&
		(r.ID == "" || r.ID == newPayment(p).ID) &&
		(r.Means == "" || r.Means == p.Means) &&
		(r.At.IsZero() || format.ISODay(r.At) == format.ISODay(p.At))
}

func newPayment(p book.Payment) PaymentRecord {
	if p.ID == "" { // its sale waits for the title
		p.ID = fmt.Sprintln(p.At.UnixMilli(), p.Amount, p.Means, p.Note)
	}
	id := fmt.Sprintf("%.12x", sha256.Sum256([]byte(p.ID))) // the book's id can be any text
	return PaymentRecord{ID: id, Day: format.ISODay(p.At), Amount: p.Amount.String(), Means: p.Means, Note: p.Note}
}

func (p PaymentRecord) String() string { return p.text("") }

func (p PaymentRecord) text(signs format.Locale) string {
	return fmt.Sprintf("%s (%s, %s)", signs.Money(p.Amount), p.Means, business.DayIn(signs, p.Day))
}
