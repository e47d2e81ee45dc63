package till

import (
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
)

// stillSold returns the recorded sales of a line's order that have not come back.
func (st *skuState) stillSold(l *OrderLine) ([]*orderSale, uint32) {
	return piecesOf(st.sales, func(s *orderSale) bool { return l.owns(s.booking) && s.day == l.Day && !s.planned && s.back == "" })
}

// markLoweredBills marks the lines of each receipt that has a negative quantity of an unknown SKU, such as a trade-in.
func (m *orderMatcher) markLoweredBills(lines []*OrderLine) error {
	for _, credit := range lines {
		if credit.from.Kind != orderfile.Return || credit.loweredBy != 0 {
			continue
		}
		st, err := m.state(credit.SKU)
		if err != nil {
			return err
		}
		if st.known {
			continue
		}
		for _, l := range m.lines[orderKey(credit.Order)] {
			if l.Day == credit.Day && !l.from.Receipt.OtherTill(credit.from.Receipt) {
				l.loweredBy = credit.Row
			}
		}
	}
	return nil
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
	if _, count := st.stillSold(l); count > m.listed(l) {
		l.set(OrderDone, "it stays sold")
		l.Check = "in this file, " + l.from.Reason + "; if you have the piece, take it back yourself"
	}
	return nil
}

// checkVanished reports imported sales that the file's version of their order does not list.
func (m *orderMatcher) checkVanished() error {
	for _, sku := range slices.Sorted(maps.Keys(m.records)) {
		reported := map[*OrderLine]bool{}
		for _, r := range m.records[sku] {
			lines := m.lines[orderKey(r.Order)]
			if slices.ContainsFunc(lines, func(l *OrderLine) bool { return l.SKU == sku }) {
				continue
			}
			at := slices.IndexFunc(lines, func(l *OrderLine) bool {
				return l.SKU != "" && l.from.Kind != orderfile.Return && l.Day == r.Day && l.from.Receipt.Compare(r.Receipt) == orderfile.Same
			})
			if at < 0 || reported[lines[at]] {
				continue
			}
			st, err := m.state(sku)
			if err != nil {
				return err
			}
			l := lines[at]
			reported[l] = slices.ContainsFunc(st.sales, func(s *orderSale) bool {
				isOfOrder := s.order == orderKey(l.Order) && s.day == l.Day && s.receipt.Compare(l.from.Receipt) == orderfile.Same
				return isOfOrder && !s.planned && s.back == ""
			})
			if reported[l] {
				l.check("an earlier file sold %s with this order; if it was removed, take it back yourself", sku)
			}
		}
	}
	return nil
}
