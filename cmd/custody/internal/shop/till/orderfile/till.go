package orderfile

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// tillOrder reads the rows of one receipt. Lightspeed has rows for the receipt and its payments among them.
func (r *reader) tillOrder(rows []record) (lines []Line) {
	order := r.order(rows)
	head := rows[max(slices.IndexFunc(rows, r.isReceiptRow), 0)]
	payments := r.payments(&order, rows)
	order.Itemized = len(payments) > 0
	goods := slices.DeleteFunc(slices.Clone(rows), func(row record) bool {
		footer := !row.broken && r.cell(row, colSKU) == "" && (r.cell(row, colOrder) == "" || row.total) && order.Day == ""
		return footer || !r.isGoodsRow(row)
	})
	for _, row := range goods {
		lines = append(lines, r.tillLine(order, row))
	}
	r.orderDiscount(lines, goods)
	means := r.first(goods, colMeans)
	for i, row := range goods {
		l := &lines[i]
		l.Tax = r.withTax(l, row) - l.Cents
		l.pay(cmp.Or(r.cell(row, colMeans), means), l.Cents+l.Tax)
		r.applyStatus(l, row, head)
		r.applyDoubts(l, row, head)
	}
	r.holdUnpaid(lines, goods)
	return sharePayments(order, payments, lines)
}

func (r *reader) isReceiptRow(row record) bool {
	return r.word(row, colRowType) == "sale" && r.cell(row, colSKU) == "" && r.headed("linetype")
}

func (r *reader) isPaymentRow(row record) bool {
	return r.word(row, colRowType) == "payment" && r.headed("linetype")
}

func (r *reader) isGoodsRow(row record) bool { return !r.isReceiptRow(row) && !r.isPaymentRow(row) }

// isNet reports whether a row's price is its net amount, which is after discounts.
func (r *reader) isNet(row record) bool {
	return r.cell(row, colNet) != "" && (r.cell(row, colUnitPrice) == "" || r.headed("netsales"))
}

func (r *reader) tillLine(order Line, row record) Line {
	l := r.line(order, row)
	if l.Kind == Sale && r.word(row, colRowType) == "refund" {
		l.Kind = Return
	}
	if l.Kind == Return { // An export may have the return without the earlier sale on its receipt.
		l.Receipt.Time = minuteOf(l.clock)
	}
	if l.Kind == Ignored {
		if amount, back := r.paidBack(row); back {
			l.set(Unclear, amount+" was paid back or taken off, but "+l.Reason+"; correct the sale or take the piece back yourself")
			return l
		}
	}
	code := r.cell(row, colCurrency)
	switch unit := r.cell(row, colUnitPrice); {
	case r.isNet(row):
		r.price(&l, r.cell(row, colNet), code, false)
	case unit != "":
		r.price(&l, unit, code, true)
		r.discount(&l, r.cell(row, colDiscount))
		if l.Quantity > 1 && l.Kind == Sale {
			r.assume("A price is for one piece.")
		}
	default:
		r.price(&l, r.cell(row, colTotal), code, false)
	}
	return l
}

// paidBack returns the amount of a row, and whether it goes to the customer.
func (r *reader) paidBack(row record) (amount string, back bool) {
	m, negative := r.money(&Line{}, cmp.Or(r.cell(row, colNet), r.cell(row, colTotal), r.cell(row, colUnitPrice)))
	_, returned := cutSign(r.cell(row, colQuantity))
	said := []status{row.doubt.status, knownStatus(r.cell(row, colRowType)), knownStatus(r.cell(row, colStatus))}
	return money.Decimal(m.Cents), m.Cents > 0 && (negative || returned || slices.Contains(said, statusRefund))
}

func (r *reader) withTax(l *Line, row record) uint64 {
	total, _ := r.money(l, r.cell(row, colTotal))
	if r.cell(row, colTax) == "" { // the total may be that of the receipt
		return l.Cents
	}
	var tax parse.PriceCell
	if r.isNet(row) {
		tax, _ = r.money(l, r.cell(row, colTax))
	}
	return max(l.Cents+tax.Cents, total.Cents)
}

// orderDiscount takes a discount off gross prices. It is the order's if it is only on the first row or the same
// on all, as Etsy has it, and otherwise each line's own.
func (r *reader) orderDiscount(lines []Line, rows []record) {
	gross := r.first(rows, colUnitPrice) != "" || r.headed("itemtotal")
	if r.first(rows, colOrderOff) == "" || !gross || slices.ContainsFunc(rows, r.isNet) {
		return
	}
	var amounts []uint64
	var taken uint64
	for i, row := range rows {
		off, _ := r.money(&lines[i], r.cell(row, colOrderOff))
		own, _ := r.money(&lines[i], r.cell(row, colDiscount))
		amounts = append(amounts, off.Cents)
		taken += own.Cents
	}
	distinct := slices.Compact(amounts)
	if len(distinct) > 2 || len(distinct) == 2 && distinct[1] > 0 {
		for i, row := range rows {
			if taken == 0 {
				r.discount(&lines[i], r.cell(row, colOrderOff))
			}
		}
		return
	}
	off := distinct[0] - min(distinct[0], taken)
	whole := sum(lines)
	if off > 0 && len(lines) > 1 {
		r.assume("A discount on an order's first row, or the same on all its rows, counts once for the whole order.")
	}
	for i, share := range spread(min(off, whole), lines) {
		if lines[i].Cents -= share; off > whole && lines[i].Kind == Sale {
			lines[i].unclear("the discount is more than the price")
		}
	}
}
