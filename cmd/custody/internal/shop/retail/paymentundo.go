package retail

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// RemovePayment removes the payment that has the request's id (that of a PaymentRecord), means, amount
// and day, as far as they are set. It does not choose between payments that differ.
func (s *Service) RemovePayment(ctx context.Context, r PaymentRequest) (*outbox.Result, error) {
	return s.ChangePayments(ctx, r, s.removePayment)
}

func (s *Service) removePayment(r PaymentRequest, sales []book.Trade) (*outbox.Result, error) {
	var found book.Payment
	var of ledger.EventID
	var choices []string
	for _, sale := range sales {
		for _, p := range sale.Payments {
			if !r.matches(sale, p) {
				continue
			}
			found = p
			of = sale.Event
			choice := newPayment(p).String()
			if len(sales) > 1 {
				choice += " for sale " + cmp.Or(words.OneLine(sale.Invoice), sale.Event.String())
			}
			choices = append(choices, choice)
		}
	}
	switch choices = slices.Compact(choices); {
	case len(choices) == 0:
		return nil, fault.New(fault.Invalid, "", "%s has no such payment; look at your sales", s.core.ItemName(r.Item))
	case len(choices) > 1:
		return nil, fault.New(fault.Invalid, "", "several payments fit, so name the means, amount, day or sale: %s",
			strings.Join(choices, "; "))
	}
	text := fmt.Sprintf("Removed the payment of %s for %s.", newPayment(found).text(s.core.Signs()), r.Item)
	result := &outbox.Result{Summary: planning.Summary{Text: text, Item: r.Item}}
	return result, s.storePayments(r, result, func(t *book.Tx) { dropPayment(t, of, found) })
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
