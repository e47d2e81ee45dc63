package orderfile

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/sheet"
)

func (t *table) isShopify() bool { return t.headed("lineitemsku") }

// shopifyOrder reads the rows of one order. Only one of them has the order's own fields.
func (r *reader) shopifyOrder(rows []sheet.Row) []Line {
	order := r.order(rows)
	_, order.clock = cutClock(r.first(rows, colDay))
	amount := func(c column) uint64 {
		m, _ := r.money(&order, r.first(rows, c))
		return m.Cents
	}
	subtotal, total, off, refunded := amount(colNet), amount(colTotal), amount(colOrderOff), amount(colRefunded)
	code := r.first(rows, colCurrency)
	lines := make([]Line, len(rows))
	var offLines uint64
	for i, row := range rows {
		lines[i] = r.line(order, row)
		r.price(&lines[i], r.cell(row, colUnitPrice), code, true)
		offLines += r.discount(&lines[i], r.cell(row, colDiscount))
	}
	// The order's discount may include those of lines and of shipping. The subtotal shows what is left of it.
	rest, missing := off-min(off, offLines), false
	if r.first(rows, colNet) != "" {
		rest = sum(lines) - min(sum(lines), subtotal)
		rest, missing = min(rest, off), rest > off && r.has(colOrderOff)
	}
	for i, share := range spread(min(rest, sum(lines)), lines) {
		lines[i].Cents -= share
	}

	status, cancelled, means := parse.Key(r.first(rows, colStatus)), r.first(rows, colCancelled) != "", r.first(rows, colMeans)
	paid := slices.Contains([]string{"paid", "partiallyrefunded", ""}, status)
	partly := status == "partiallyrefunded" || refunded > 0
	for i, withTax := range spread(total, lines) {
		l, fulfilment := &lines[i], r.word(rows[i], colFulfilment)
		shipped := fulfilment == "fulfilled" || fulfilment == "partial"
		switch {
		case l.Kind != Sale:
		case fulfilment == "restocked":
			l.Kind, l.Reason = Reversed, "restocked"
		case status == "refunded" && (refunded == 0 || refunded >= min(total, sum(lines))):
			l.Kind, l.Reason = Reversed, "refunded in full"
		case (cancelled || status == "voided") && !shipped:
			l.Kind, l.Reason = Reversed, "cancelled"
		case cancelled || status == "voided":
			l.unclear("the order was cancelled after shipping, and the file does not say whether the piece came back")
		case (partly || missing) && !shipped && fulfilment != "":
			l.unclear("a part of the order was refunded or removed, and this line has not been shipped")
		case !paid && !partly && !shipped:
			l.Kind, l.Reason = Ignored, "neither paid in full nor shipped yet; a later export records it"
		case paid:
			l.pay(means, withTax)
		}
		l.PartlyRefunded = partly && l.Kind == Sale
	}
	return lines
}
