package till

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
)

// Two tills may use one receipt number on one day. Before the lines of a SKU are matched, each thing that the book has
// under a number is therefore given to at most one of the file's receipts with that number.

// booking is a sale, a return or a cancellation of some pieces in the book.
type booking struct {
	kind       orderfile.Kind
	order, day string
	count      uint32
	// receipt is as it was imported, until the booking is given to a receipt of the file.
	receipt orderfile.Receipt
	byHand  bool
	// unmarked is set if the book has only the number, the day and the customer, as after imports up to release 0.8.0.
	unmarked bool
	name     string // of the customer of an unmarked sale
}

// owns reports whether a booking is of a line's receipt, or may be that receipt under another date.
func (l *OrderLine) owns(b *booking) bool {
	if b.order != orderKey(l.Order) {
		return false
	}
	if b.day == l.Day || b.byHand {
		return b.receipt == l.from.Receipt
	}
	return !b.receipt.OtherTill(l.from.Receipt)
}

// fileReceipt has the lines of one receipt and SKU.
type fileReceipt struct {
	orderfile.Receipt
	lines []*OrderLine
	room  int // the pieces of the lines that have no booking yet; negative if they have too many
}

// assignBookings gives the bookings of a SKU to the file's receipts.
func (m *orderMatcher) assignBookings(sku string, all []*booking) {
	type group struct {
		kind  orderfile.Kind
		order string
	}
	groups := map[group][]*booking{}
	for _, b := range all {
		groups[group{b.kind, b.order}] = append(groups[group{b.kind, b.order}], b)
	}
	for g, bookings := range groups {
		var receipts []*fileReceipt
		for _, l := range m.lines[g.order] {
			if l.SKU != sku || (l.from.Kind == orderfile.Return) != (g.kind == orderfile.Return) {
				continue
			}
			at := slices.IndexFunc(receipts, func(r *fileReceipt) bool { return r.Receipt == l.from.Receipt && r.lines[0].Day == l.Day })
			if at < 0 {
				at, receipts = len(receipts), append(receipts, &fileReceipt{Receipt: l.from.Receipt})
			}
			receipts[at].lines = append(receipts[at].lines, l)
			receipts[at].room += int(l.Quantity)
		}
		m.assign(bookings, receipts)
	}
}

// assign gives bookings of one kind, number and SKU to receipts, the surest pairs first. It marks the lines that may
// be among the other bookings.
func (m *orderMatcher) assign(bookings []*booking, receipts []*fileReceipt) {
	owners := map[*booking]*fileReceipt{}
	likeness := func(b *booking, r *fileReceipt) orderfile.Likeness {
		if b.day != r.lines[0].Day && !b.byHand {
			return orderfile.Different
		}
		return b.receipt.Compare(r.Receipt)
	}
	give := func(fits func(*booking, *fileReceipt, orderfile.Likeness) bool) {
		for _, b := range bookings {
			for _, r := range receipts {
				if alike := likeness(b, r); owners[b] == nil && alike != orderfile.Different && fits(b, r, alike) {
					owners[b] = r
					r.room -= int(b.count)
				}
			}
		}
	}
	give(func(b *booking, r *fileReceipt, _ orderfile.Likeness) bool {
		return !b.unmarked && b.receipt == r.Receipt
	})
	give(func(b *booking, r *fileReceipt, alike orderfile.Likeness) bool {
		return r.room > 0 && alike == orderfile.Same && b.receipt.Customer == r.Customer
	})
	give(func(_ *booking, r *fileReceipt, alike orderfile.Likeness) bool {
		return r.room > 0 && alike == orderfile.Same
	})
	give(func(b *booking, r *fileReceipt, _ orderfile.Likeness) bool {
		misbooked := r.room > 0 && m.isOfJoinedReceipts(b)
		if misbooked {
			r.lines[0].bookedTo = b.name
		}
		return misbooked
	})
	give(func(_ *booking, _ *fileReceipt, alike orderfile.Likeness) bool { return alike == orderfile.Same })
	give(func(_ *booking, r *fileReceipt, _ orderfile.Likeness) bool {
		return r.room > 0 && m.answer(r.lines[0], numberQuestion) == SameReceipt
	})

	for _, r := range receipts {
		for _, b := range bookings {
			// One booking of many pieces may stand for several receipts.
			hasSpare := owners[b] == nil || b.unmarked && owners[b].room < 0
			if r.room <= 0 || !hasSpare || likeness(b, r) == orderfile.Different {
				continue
			}
			for _, l := range r.lines {
				l.mayBeBooked = l.mayBeBooked || b.kind != orderfile.Reversed || l.from.Kind == orderfile.Sale
			}
		}
	}
	for b, r := range owners {
		b.receipt = r.Receipt
	}
}

// isOfJoinedReceipts reports whether an import took all of the file's receipts with a booking's number for one, and
// booked them to one of their customers. Releases up to 0.8.0 did so.
func (m *orderMatcher) isOfJoinedReceipts(b *booking) bool {
	return b.unmarked && !b.byHand && slices.ContainsFunc(m.lines[b.order], func(l *OrderLine) bool {
		return l.Day == b.day && l.from.Receipt.SameCustomer(b.receipt)
	})
}

// settledByNumber reports whether a line is not to be matched, because the book may have it under its number.
func (m *orderMatcher) settledByNumber(st *skuState, l *OrderLine) bool {
	if !l.mayBeBooked {
		return false
	}
	switch m.answer(l, numberQuestion) {
	case NewReceipt:
		return false
	case SameReceipt:
		l.set(OrderDone, "")
	default:
		st.ask(l, numberQuestion)
	}
	return true
}

// salesOfReturn returns the sales with a return's own number. Of several receipts, it prefers that of the return's
// customer, and then that of its register.
func (st *skuState) salesOfReturn(l *OrderLine) []*orderSale {
	own := l.from.Receipt
	sales, _ := piecesOf(st.sales, func(s *orderSale) bool {
		return s.order == orderKey(l.Order) && !(own.OtherTill(s.receipt) && own.OtherCustomer(s.receipt))
	})
	for _, fits := range []func(orderfile.Receipt) bool{own.SameCustomer, own.SameTill} {
		if fitting, _ := piecesOf(sales, func(s *orderSale) bool { return fits(s.receipt) }); fitting != nil {
			sales = fitting
		}
	}
	return sales
}
