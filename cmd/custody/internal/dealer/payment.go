package dealer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Means lists the means of payment.
var Means = []string{"cash", "card", "transfer", "cheque", "financing", "trade-in", "voucher", "crypto", "other"}

// ParsePayment reads a means of payment and, before or after it, an amount if it is a part: "cash 500EUR".
func ParsePayment(text string) (p book.Payment, err error) {
	fields := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == ':' || r == '=' })
	at := slices.IndexFunc(fields, func(word string) bool { return slices.Contains(Means, strings.ToLower(word)) })
	if at < 0 {
		return p, fmt.Errorf("%.40q names no means of payment: expected %s, as in 'cash 500EUR'", text, telling.List(words.Nearest(text, Means), "or"))
	}
	p.Means = strings.ToLower(fields[at])
	p.Amount, err = ParsePrice(strings.Join(slices.Delete(fields, at, at+1), " "))
	return p, err
}

// Unpaid gives what is left of a sale's price; "" if nothing is, or if currencies differ.
func Unpaid(sale book.Trade) string {
	left, currency := worth(sale.Price, 0)
	for _, p := range sale.Payments {
		cents, paidIn := worth(p.Amount, 0)
		if paidIn != currency {
			return ""
		}
		left -= min(left, cents)
	}
	if left == 0 {
		return ""
	}
	return priceText(left, currency)
}

func (s *Service) addPayment(sale *book.Trade, p book.Payment) error {
	if p.Amount = cmp.Or(p.Amount, Unpaid(*sale)); p.Amount == "" {
		return fmt.Errorf("no price is left to pay; say how much was paid, as in '%s 500EUR'", p.Means)
	}
	if p.At.IsZero() {
		p.At = s.Now()
	}
	p.Means = cmp.Or(p.Means, "other")
	sale.Payments = append(sale.Payments, p)
	return nil
}

// NoSale is the code of a payment for an item that the book has no sale of.
const NoSale fault.Code = "no-sale"

// Pay adds a payment to the last sale of an item, and returns a sentence that says so.
// A repeat with the same key id adds nothing.
func (s *Service) Pay(ctx context.Context, key RequestKey, item ledger.ItemID, p book.Payment) (string, error) {
	unlock, err := s.Book.LockOutbox(ctx, true)
	if err != nil {
		return "", err
	}
	defer unlock()
	if results, err := s.replay(ctx, Approval{Key: key}); err != nil {
		return "", err
	} else if results != nil {
		return results[0].Text, nil
	}
	sales, err := s.Book.TradesOf(item, book.Sales)
	if err != nil {
		return "", err
	}
	if len(sales) == 0 {
		return "", fault.New(NoSale, "", "your private book has no sale of %s", s.ItemName(item))
	}
	sale := sales[len(sales)-1]
	sale.Price = s.totalPrice(sale)
	if err := s.addPayment(&sale, p); err != nil {
		return "", err
	}
	p = sale.Payments[len(sale.Payments)-1]
	text := fmt.Sprintf("Noted %s (%s) for %s.", p.Amount, p.Means, item)
	if unpaid := Unpaid(sale); unpaid != "" {
		text += " " + unpaid + " is still to be paid."
	}
	return text, s.Book.Update(func(t *book.Tx) error {
		t.AddPayment(sale.Event, p)
		return key.store(t, ledger.EventID{}, []*Result{{Summary: Summary{Text: text, Item: item}}})
	})
}
