package retail

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// SaleEdit corrects a sale in the book. Empty fields change nothing.
type SaleEdit struct {
	Item                       ledger.ItemID
	Name                       string      // as in PaymentRequest; the number of a sale in several parts means all of them
	Sale                       string      // buyer, invoice or event id; empty for the last sale
	Price                      money.Price // as ParseAmount returns it
	Customer, Address, Invoice string
	// Payments replace the one that has the PaymentRecord.ID in Replaces, or else all. One without an amount is of the
	// rest of the price. Each keeps the day and note of the payment in its place.
	Payments []book.Payment
	Replaces string
}

// FindSale returns the recorded sale of an item that a buyer, invoice or event id names, or else its last one.
func (s *Payments) FindSale(item ledger.ItemID, named string) (SaleRecord, error) {
	sale, err := s.saleToEdit(PaymentRequest{Item: item, Sale: named})
	sale.Credits = nil // an edit is of the price before credits
	return newSale(sale, nil), err
}

func (s *Payments) saleToEdit(r PaymentRequest) (none book.Trade, err error) {
	sales, err := s.salesMeant(r)
	if err != nil {
		return none, err
	}
	last := sales[len(sales)-1]
	switch {
	case last.Waits():
		return none, fault.New(fault.Invalid, "", "this sale is not recorded yet; cancel it and enter it again")
	case (last.WithMember() || r.Name != "") && len(sales) > 1:
		for i, sale := range sales { // so that each choice has its whole price
			others, err := s.trades.OtherParts(sale)
			if err != nil {
				return none, err
			}
			sales[i] = totalOf(append([]book.Trade{sale}, others...))
		}
		return none, severalSales("there are several sales", sales)
	}
	return last, nil
}

// EditSale corrects a sale, keeps the earlier values, and describes the result. Nothing is signed. If the payments
// would not fit the price, it goes on only if confirm returns nil.
func (s *Payments) EditSale(ctx context.Context, e SaleEdit, confirm func(business.Warning) error) (string, error) {
	if e.Sale == "" {
		if err := s.AdoptSale(ctx, e.Item); err != nil {
			return "", err
		}
	}
	parts, others, err := s.partsToEdit(e)
	if err != nil {
		return "", err
	}
	edited, err := s.editedParts(parts, e)
	if err != nil {
		return "", err
	}
	was, now := totalOf(parts), totalOf(edited)
	if len(now.Payments) > 0 && (!now.Price.Equal(was.Price) || !reflect.DeepEqual(now.Payments, was.Payments)) {
		if text := s.trades.mismatch(now); text != "" {
			if err := confirm(business.Warning{Code: planning.PaymentMismatch, Message: text}); err != nil {
				return "", err
			}
		}
	}
	_, err = s.core.Outbox.Once(ctx, planning.RequestKey{}, func() (*outbox.Result, error) {
		for _, part := range parts {
			current, err := s.saleToEdit(PaymentRequest{Item: part.Item, Sale: part.Event.String()})
			if err != nil || !reflect.DeepEqual(current, part) {
				return nil, cmp.Or[error](err, fault.New(planning.ItemChanged, "", "the sale has just changed; look at it again"))
			}
		}
		return nil, s.core.WriteNotesAnd(nil, func(t *book.Tx) {
			for i, part := range parts {
				storeEdit(t, part, edited[i])
			}
		})
	})
	if err != nil {
		return "", err
	}
	return words.Join(" ", s.describeEdit(was, edited), s.unchangedParts(others)), nil
}

// edited returns the sale after an edit. New payments have no id.
func (s *Payments) edited(was book.Trade, e SaleEdit) (now book.Trade, err error) {
	now = was
	now.Name = cmp.Or(strings.TrimSpace(e.Customer), was.Name)
	now.Address = cmp.Or(strings.TrimSpace(e.Address), was.Address)
	now.Invoice = cmp.Or(strings.TrimSpace(e.Invoice), was.Invoice)
	if !e.Price.IsZero() {
		if now.Price, err = amountFor(was, e.Price); err != nil {
			return now, fault.At("price", err)
		}
		if !now.Price.Is(money.Total) {
			return now, fault.New(business.BadPrice, "price", "%s is no total: expected the price of the whole sale", now.Price)
		}
	}
	if was.WithMember() && !reflect.DeepEqual(now, was) {
		return now, fault.New(fault.Invalid, "", "%s accepted this sale with its price and invoice, so only payments can "+
			"be changed; have the goods returned for credit, and invoice them again", was.Name)
	}
	if len(e.Payments) == 0 {
		return now, nil
	}
	var replaced []book.Payment
	now.Payments = nil
	for _, p := range was.Payments {
		if e.Replaces == "" || e.Replaces == newPayment(p).ID {
			replaced = append(replaced, p)
		} else {
			now.Payments = append(now.Payments, p)
		}
	}
	if e.Replaces != "" && replaced == nil {
		return now, fault.New(fault.Invalid, "", "the sale has no such payment; look at your sales")
	}
	for i, p := range e.Payments {
		old := book.Payment{At: was.At}
		if i < len(replaced) {
			old = replaced[i]
		}
		if p.Amount.IsZero() && i < len(e.Payments)-1 {
			return now, fault.New(fault.Missing, "paid", "only the last payment may be without an amount")
		}
		p.At = old.At
		p.Note = old.Note
		if err := s.trades.appendPayment(&now, p); err != nil {
			return now, fault.At("paid", err)
		}
		if added := &now.Payments[len(now.Payments)-1]; added.Means == old.Means && added.Amount.Equal(old.Amount) {
			*added = old
		}
	}
	return now, nil
}

func storeEdit(t *book.Tx, was, now book.Trade) {
	t.EditSale(was, now)
	var dropped []string
	for _, p := range was.Payments {
		if !slices.ContainsFunc(now.Payments, func(kept book.Payment) bool { return kept.ID == p.ID }) {
			dropPayment(t, was.Event, p)
			dropped = append(dropped, p.ID)
		}
	}
	for i, p := range now.Payments {
		if p.ID != "" {
			continue
		}
		if dropped != nil { // two computers that correct one payment must not add two
			p.ID = fmt.Sprintf("%.16x", sha256.Sum256(fmt.Append(nil, dropped, i)))
		}
		t.AddPayment(was.Event, p)
	}
}

func (s *Payments) describeEdit(was book.Trade, parts []book.Trade) string {
	var names []string
	for _, part := range parts {
		names = append(names, s.core.ItemName(part.Item))
	}
	now := totalOf(parts)
	text := "The sale of " + words.Some(names, namedItemsMax, "and") + " is in your book as: " + DescribeSale(s.core.Signs(), now) + "."
	if unpaid := Unpaid(now); !unpaid.IsZero() && now.TakenBack.IsZero() {
		text += " " + s.core.Signs().Price(unpaid) + " is still to be paid."
	}
	if now.Name != was.Name && was.Name != "" {
		text += " If a certificate names the earlier customer, print a new one."
	}
	return words.Join(" ", text, s.trades.CashReminder(parts[0]))
}

// unchangedParts describes the other parts of a sale that an edit has left alone, or returns "".
func (s *Payments) unchangedParts(others []book.Trade) string {
	var parts []string
	for _, part := range others {
		parts = append(parts, s.core.ItemName(part.Item)+" ("+DescribeSale(s.core.Signs(), part)+")")
	}
	if parts == nil {
		return ""
	}
	return "The same sale has other parts, which are not changed: " + words.Some(parts, namedItemsMax, "and") + "."
}

// DescribeSale returns customer, price, invoice and payments in one line.
func DescribeSale(signs format.Locale, sale book.Trade) string {
	parts := []string{sale.Name, signs.Price(sale.Price), words.After("invoice ", sale.Invoice)}
	for _, p := range sale.Payments {
		parts = append(parts, "paid "+newPayment(p).text(signs))
	}
	return words.OneLine(words.Join(", ", parts...))
}

// CheckDisclosure refuses to prove the buyer that a sale commits to if the book knows that to be wrong.
func (s *Payments) CheckDisclosure(o book.Opening) error {
	switch sale, voided, err := s.book.Sale(o.Event); {
	case voided:
		return fault.New(fault.Invalid, "", "this sale was voided, so the file would show a buyer who bought nothing; choose a sale that stands")
	case sale.Name != "" && NameKey(sale.Name) != NameKey(o.Value):
		return fault.New(fault.Invalid, "", "the buyer was corrected in your book, and the ledger can prove only the "+
			"earlier name; show the invoice instead")
	default:
		return err
	}
}
