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
	all := make([]figures, len(goods))
	for i, row := range goods {
		lines = append(lines, r.tillLine(order, row, &all[i]))
	}
	r.orderDiscount(lines, goods, all)
	for i, row := range goods {
		l := &lines[i]
		if !r.isNet(row) { // beside a price, the column may name a kind of tax, and holds no sale back
			l = new(*l)
		}
		all[i].tax = r.part(l, row, colTax, l.Cents)
	}
	for _, c := range []column{colNet, colTotal} {
		if r.has(c) && !r.profile.OtherTotal {
			r.compareTotals(lines, goods, all, c)
		}
	}
	r.askAboutSharedAmount(lines, goods)
	means := r.first(goods, colMeans)
	for i, row := range goods {
		l := &lines[i]
		l.Tax = r.withTax(l, row, all[i].tax) - l.Cents
		r.pay(l, cmp.Or(r.cell(row, colMeans), means), l.Cents+l.Tax, r.isSettled(row, head))
		r.applyStatus(l, row, head)
		r.applyDoubts(l, row, head)
	}
	r.holdUnpaid(lines, goods)
	r.holdReceipt(lines, goods, rows, head)
	return sharePayments(order, payments, lines)
}

func (r *reader) isReceiptRow(row record) bool {
	return r.word(row, colRowType) == "sale" && r.cell(row, colSKU) == "" && r.headed("linetype")
}

func (r *reader) isPaymentRow(row record) bool {
	return r.word(row, colRowType) == "payment" && r.headed("linetype")
}

func (r *reader) isGoodsRow(row record) bool { return !r.isReceiptRow(row) && !r.isPaymentRow(row) }

// isSettled reports whether a row's status or another column says that it is paid, and not only completed.
func (r *reader) isSettled(row, head record) bool {
	_, status := r.rowStatus(row, head)
	hasPayment := func(c column) bool { return !isNo(cmp.Or(r.cell(row, c), r.cell(head, c))) }
	return slices.Contains(parse.Words(status), "paid") || paidOff.MatchString(parse.Key(status)) || hasPayment(colPaid) || hasPayment(colPaidOn)
}

// isNet reports whether a row's price is its net amount, which is after discounts.
func (r *reader) isNet(row record) bool {
	return r.cell(row, colNet) != "" && (r.cell(row, colUnitPrice) == "" || r.isHeaded(colNet, "netsales"))
}

// tillLine reads a row of goods, and notes its figures.
func (r *reader) tillLine(order Line, row record, f *figures) Line {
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
	switch {
	case r.isNet(row):
		r.price(&l, row, colNet)
	case r.cell(row, colUnitPrice) != "":
		r.price(&l, row, colUnitPrice)
		f.gross = r.discount(&l, row, colDiscount)
		if l.Quantity > 1 && l.Kind == Sale {
			r.assume("A price is for one piece.")
		}
	default:
		r.price(&l, row, colTotal)
	}
	if !r.isTotalChosen {
		for _, c := range r.deductions {
			f.gross += r.discount(&l, row, c)
		}
	}
	f.gross, f.discounted = f.gross+l.Cents, l.Cents
	return l
}

// paidBack returns the amount of a row, and whether it goes to the customer.
func (r *reader) paidBack(row record) (text string, back bool) {
	var a amount
	for _, c := range []column{colUnitPrice, colTotal, colNet} { // the last one counts
		if r.cell(row, c) != "" {
			a = r.money(&Line{}, row, c)
		}
	}
	_, returned := parse.CutMinus(r.cell(row, colQuantity))
	said := []status{row.doubt.status, knownStatus(r.cell(row, colRowType)), knownStatus(r.cell(row, colStatus))}
	return money.Decimal(a.cents), a.cents > 0 && (a.isNegative || returned || slices.Contains(said, statusRefund))
}

// withTax returns what the customer paid for a line. A price may include its tax, so only a net amount or the row's
// total shows that the tax comes on top.
func (r *reader) withTax(l *Line, row record, tax uint64) uint64 {
	total := r.money(l, row, colTotal).cents
	switch {
	case r.cell(row, colTax) == "": // the total may be that of the receipt
		return l.Cents
	case r.isNet(row):
		return max(l.Cents+tax, total)
	}
	return max(l.Cents, min(total, l.Cents+tax))
}

// orderDiscount takes a discount off gross prices. It is the order's if it is only on the first row or the same
// on all, as Etsy has it, and otherwise each line's own.
func (r *reader) orderDiscount(lines []Line, rows []record, all []figures) {
	gross := r.first(rows, colUnitPrice) != "" || r.headed("itemtotal")
	if r.first(rows, colOrderOff) == "" || !gross || slices.ContainsFunc(rows, r.isNet) {
		return
	}
	var amounts []uint64
	var taken uint64
	for i, row := range rows {
		amounts = append(amounts, r.money(&lines[i], row, colOrderOff).cents)
		taken += all[i].gross - all[i].discounted
	}
	distinct := slices.Compact(amounts)
	if len(distinct) > 2 || len(distinct) == 2 && distinct[1] > 0 {
		for i, row := range rows {
			if taken == 0 {
				r.discount(&lines[i], row, colOrderOff)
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
