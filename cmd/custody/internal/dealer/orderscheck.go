package dealer

import (
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
)

// stillSold returns the recorded sales of a line's order that have not come back.
func (st *skuState) stillSold(l *OrderLine) ([]*orderSale, uint32) {
	order := orderKey(l.Order)
	return piecesOf(st.sales, func(s *orderSale) bool { return s.order == order && s.day == l.Day && !s.planned && s.back == "" })
}

// checkLeftOut reports what a line that is not imported would hide: its earlier sale, or cash on a layaway.
func (m *orderMatcher) checkLeftOut(l *OrderLine) error {
	if l.from.Open && slices.ContainsFunc(l.from.Payments, func(p orderfile.Payment) bool { return p.Means == "cash" }) {
		l.Check = "cash paid on it is not in your book until the sale is, so watch the limits on cash yourself"
	}
	if l.SKU == "" || l.Order == "" || len(m.records[l.SKU])+len(m.soldAs[l.SKU]) == 0 {
		return nil
	}
	st, err := m.state(l.SKU)
	if err != nil {
		return err
	}
	if _, count := st.stillSold(l); count > m.listed[orderSKU{orderKey(l.Order), l.SKU}] {
		l.set(OrderDone, "it stays sold")
		l.Check = "in this file, " + l.from.Reason + "; if you have the piece, take it back yourself"
	}
	return nil
}

// checkPayments reports payments that the file has for a recorded sale, and the book lacks.
func (st *skuState) checkPayments(l *OrderLine) {
	sales, count := st.stillSold(l)
	if l.Outcome != OrderDone || count != l.Quantity {
		return
	}
	noted := sums{}
	for _, sale := range sales {
		for _, p := range sale.payments {
			noted.add(p.Amount)
		}
	}
	var paid uint64
	for _, p := range l.from.Payments {
		paid += p.Cents
	}
	if have := noted[l.from.Currency]; have < min(paid, l.from.Cents) { // the rest may be tax
		l.Check = words.Join("; ", l.Check, fmt.Sprintf("the file has %s more in payments than your book; note that yourself",
			priceText(paid-have, l.from.Currency)))
	}
}

// checkVanished reports imported sales that the file's version of their order does not list.
func (m *orderMatcher) checkVanished(lines []*OrderLine) error {
	orders := map[[2]string]*OrderLine{}
	listed := map[orderSKU]bool{}
	for _, l := range slices.Backward(lines) {
		listed[orderSKU{orderKey(l.Order), l.SKU}] = true
		if l.SKU != "" && l.from.Kind != orderfile.Return {
			orders[[2]string{orderKey(l.Order), l.Day}] = l
		}
	}
	for _, sku := range slices.Sorted(maps.Keys(m.records)) {
		for _, r := range m.records[sku] {
			key := orderSKU{orderKey(r.Order), sku}
			l := orders[[2]string{key.order, r.Day}]
			if l == nil || listed[key] {
				continue
			}
			listed[key] = true
			st, err := m.state(sku)
			if err != nil {
				return err
			}
			if _, count := st.stillSold(l); count > 0 {
				l.Check = words.Join("; ", l.Check, "an earlier file sold "+sku+" with this order; if it was removed, take it back yourself")
			}
		}
	}
	return nil
}
