package orderfile

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/sheet"
)

var (
	voidStatuses   = []string{"void", "voided", "cancelled", "canceled"}
	openStatuses   = []string{"saved", "parked", "open", "layby", "layaway", "quote", "pending"}
	refundStatuses = []string{"refund", "refunded", "return", "returned", "partiallyrefunded"}
)

// tillOrder reads the rows of one receipt. Lightspeed has rows for the receipt and its payments among them.
func (r *reader) tillOrder(rows []sheet.Row) (lines []Line) {
	order := r.order(rows)
	var tenders []Payment
	var goods []sheet.Row
	balance := map[string]int64{} // change is a negative payment
	var status, means string
	for _, row := range rows {
		switch kind := r.word(row, colRowType); {
		case r.headed("linetype") && kind == "payment":
			paid, negative := r.money(&order, r.cell(row, colPaid))
			by, cents := meansOf(r.cell(row, colDetails)), int64(paid.Cents)
			if negative {
				cents = -cents
			}
			tenders, balance[by] = addPayments(tenders, Payment{Means: by}), balance[by]+cents
		case r.headed("linetype") && kind == "sale" && r.cell(row, colSKU) == "":
			status = r.word(row, colStatus)
		case row.Broken == 0 && r.cell(row, colSKU) == "" && (r.cell(row, colOrder) == "" || parse.Total(row.Cell(0))) && order.Day == "":
			// a sum or a remark below the table
		default:
			goods, means = append(goods, row), cmp.Or(means, r.cell(row, colMeans))
		}
	}
	for _, row := range goods {
		lines = append(lines, r.tillLine(order, row, cmp.Or(r.word(row, colStatus), status), cmp.Or(r.cell(row, colMeans), means)))
	}
	for _, tender := range tenders {
		for i, share := range spread(uint64(max(balance[tender.Means], 0)), lines) {
			if len(tenders) == 1 && tender.Means != "cash" {
				share = min(share, lines[i].Cents)
			}
			if share > 0 {
				lines[i].Payments = addPayments(lines[i].Payments, Payment{tender.Means, share})
			}
		}
	}
	return lines
}

func (r *reader) tillLine(order Line, row sheet.Row, status, means string) Line {
	l := r.line(order, row)
	if l.Kind == Sale && r.word(row, colRowType) == "refund" {
		l.Kind = Return
	}
	code := r.cell(row, colCurrency)
	var tax parse.Money
	switch net, unit := r.cell(row, colNet), r.cell(row, colUnitPrice); {
	case net != "" && (unit == "" || r.headed("netsales")):
		r.price(&l, net, code, false)
		tax, _ = r.money(&l, r.cell(row, colTax))
	case unit != "":
		r.price(&l, unit, code, true)
		r.discount(&l, r.cell(row, colDiscount))
		if l.Quantity > 1 && l.Kind == Sale {
			r.assume("A price is for one piece.")
		}
	default:
		r.price(&l, r.cell(row, colTotal), code, false)
	}
	total, _ := r.money(&l, r.cell(row, colTotal))
	if r.cell(row, colTax) == "" { // the total may be that of the receipt
		total.Cents = 0
	}
	l.pay(means, max(l.Cents+tax.Cents, total.Cents))
	switch {
	case l.Kind == Sale && slices.Contains(voidStatuses, status):
		l.Kind, l.Reason = Reversed, "voided"
	case l.Kind == Sale && slices.Contains(refundStatuses, status):
		l.unclear("its status speaks of a refund, but its quantity is not negative")
	case l.Kind != Unclear && (slices.Contains(openStatuses, status) || slices.Contains(voidStatuses, status)):
		l.Kind, l.Reason = Ignored, "the receipt is not completed"
	}
	return l
}
