package till

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// The sales of one invoice number count as one customer's purchase. A receipt whose number is another sale's already
// therefore gets an invoice number of its own; see retail.ReceiptInvoice.

// datedReceipt is one of the receipts with a number.
type datedReceipt struct {
	orderfile.Receipt
	day string
}

// usedInvoice is an invoice number, with what is known of its receipt.
type usedInvoice struct {
	datedReceipt
	number string
	byHand bool
}

// orderOf returns the orderKey of a recorded sale.
func orderOf(sale book.Trade) string { return orderKey(retail.ReceiptNumber(sale.Invoice)) }

// nameInvoices gives an invoice number to each line that sells goods.
func (m *orderMatcher) nameInvoices() error {
	used, err := m.usedInvoices()
	if err != nil {
		return err
	}
	for order, lines := range m.lines {
		if order != "" && slices.ContainsFunc(lines, isToSell) {
			m.nameInvoicesOf(lines, used[order])
		}
	}
	return nil
}

func isToSell(l *OrderLine) bool { return l.Outcome == OrderToSell }

// usedInvoices returns the book's invoices that have a number of the file, by orderKey.
func (m *orderMatcher) usedInvoices() (map[string][]usedInvoice, error) {
	sales, err := m.book.Trades(book.Sales)
	if err == nil {
		sales, err = m.Service.trades.WithWaitingSales(sales)
	}
	imported := map[[2]string]orderfile.Receipt{} // by invoice number and day
	for _, records := range m.records {
		for _, r := range records {
			if r.Kind == orderfile.Sale {
				imported[[2]string{cmp.Or(r.Invoice, r.Order), r.Day}] = r.Receipt
			}
		}
	}
	used := map[string][]usedInvoice{}
	for _, sale := range sales {
		order := orderOf(sale)
		if m.lines[order] == nil {
			continue
		}
		day := format.ISODay(sale.At)
		receipt, isImported := imported[[2]string{sale.Invoice, day}]
		receipt.Customer = cmp.Or(receipt.Customer, orderfile.CustomerMark(sale.Name))
		used[order] = append(used[order], usedInvoice{datedReceipt{receipt, day}, sale.Invoice, !isImported})
	}
	return used, err
}

// nameInvoicesOf is nameInvoices for the lines of one number. No two receipts of the file get the same invoice.
func (m *orderMatcher) nameInvoicesOf(lines []*OrderLine, used []usedInvoice) {
	numbers := map[datedReceipt]string{}
	isGiven := map[string]bool{} // in lower case

	// A receipt continues the invoice that the book has of it, the surest pairs first.
	booked := map[*OrderLine][]string{}
	for _, l := range lines {
		booked[l] = m.bookedInvoices(l)
	}
	isBooked := func(l *OrderLine, u usedInvoice) bool { return slices.Contains(booked[l], u.number) }
	isEqual := func(l *OrderLine, u usedInvoice) bool { return u.datedReceipt == l.receipt() }
	for _, fits := range []func(*OrderLine, usedInvoice) bool{isEqual, isBooked, (*OrderLine).resembles} {
		for _, l := range lines {
			for _, u := range used {
				if fits(l, u) && numbers[l.receipt()] == "" && !isGiven[words.Lower(u.number)] {
					numbers[l.receipt()], isGiven[words.Lower(u.number)] = u.number, true
				}
			}
		}
	}

	for _, u := range used {
		isGiven[words.Lower(u.number)] = true
	}
	for _, l := range lines {
		if !isToSell(l) {
			continue
		}
		number := numbers[l.receipt()]
		if number == "" {
			number = l.Order
			for count := 1; isGiven[words.Lower(number)]; count++ {
				number = retail.ReceiptInvoice(l.Order, l.Day, words.Join(" ", l.from.Receipt.Store, l.from.Receipt.Register), count)
			}
			numbers[l.receipt()], isGiven[words.Lower(number)] = number, true
		}
		if number != l.Order {
			for i := range l.steps {
				l.steps[i].record.Invoice = number
			}
		}
	}
}

func (l *OrderLine) receipt() datedReceipt { return datedReceipt{l.from.Receipt, l.Day} }

// bookedInvoices returns the invoice numbers under which the book has pieces of a line.
func (m *orderMatcher) bookedInvoices(l *OrderLine) (numbers []string) {
	st := m.skus[l.SKU]
	if st == nil {
		return nil
	}
	for _, s := range st.sales {
		if (s.day == l.Day || s.byHand) && l.owns(s.booking) {
			numbers = append(numbers, s.invoice)
		}
	}
	return numbers
}

// resembles reports whether nothing tells a line's receipt from that of an invoice. A sale by hand may have a later day.
func (l *OrderLine) resembles(u usedInvoice) bool {
	own := l.from.Receipt
	fitsDay := u.day == l.Day || u.byHand && own.SameCustomer(u.Receipt)
	isAnsweredNew := l.mayBeBooked && isToSell(l)
	return fitsDay && !isAnsweredNew && own.Compare(u.Receipt) == orderfile.Same && !own.OtherCustomer(u.Receipt)
}
