package till

import (
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// stillSold returns the recorded sales of a line's order that have not come back.
func (st *skuState) stillSold(l *OrderLine) ([]*orderSale, uint32) {
	order := orderKey(l.Order)
	return piecesOf(st.sales, func(s *orderSale) bool { return s.order == order && s.day == l.Day && !s.planned && s.back == "" })
}

// checkLeftOut reports the earlier sale of a line that is not imported.
func (m *orderMatcher) checkLeftOut(l *OrderLine) error {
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
				l.Check = words.Join("; ", l.Check,
					"an earlier file sold "+sku+" with this order; if it was removed, take it back yourself")
			}
		}
	}
	return nil
}
