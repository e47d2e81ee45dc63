package orderfile

import (
	"cmp"
	"errors"
	"math/bits"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// amount is a cell of money.
type amount struct {
	cents      uint64
	isNegative bool
	currency   string // empty if the file does not say which
}

// money reads the amount in a column of a row. One that cannot be read makes the line unclear.
func (r *reader) money(l *Line, row record, c column) amount { return r.moneyTimes(l, row, c, 1) }

// moneyTimes is like money for the price of one piece, which it multiplies before it rounds.
func (r *reader) moneyTimes(l *Line, row record, c column, pieces uint32) amount {
	text := r.cell(row, c)
	if text == "" {
		return amount{}
	}
	rest, isNegative := parse.CutMinus(text)
	cell, err := parse.Price(rest, r.style)
	if errors.Is(err, parse.ErrAmbiguous) { // The line waits, and either reading serves until then.
		r.isDecimalOpen = true
		cell, err = parse.Price(rest, parse.Style{Decimal: parse.Point | parse.Comma})
	}
	if err != nil || cell.PerCarat || cell.Cents > centsMax {
		l.unclear("%.40q is no amount of money", text)
		return amount{}
	}
	cell = cell.Times(float64(pieces))
	a := amount{cents: cell.Cents, isNegative: isNegative && cell.Cents > 0}
	codes, contradicting := parse.CommonCurrencies(cell.Sign, l.namedCurrency, r.unit(c).currency)
	switch {
	case contradicting != "":
		l.unclear("%.40q is not in %s, as the file says elsewhere", text, strings.ToUpper(contradicting))
	case len(codes) == 1:
		a.currency = codes[0]
	case codes == nil || slices.Contains(codes, cmp.Or(l.Currency, r.Currency)):
		if a.currency = cmp.Or(l.Currency, r.Currency); l.Currency == "" && r.Currency != "" && slices.Contains(priceColumns, c) {
			r.assume("Prices are in " + r.Currency + ".")
		}
	}
	r.isDecimalOpen = r.isDecimalOpen || cell.CheckIn(a.currency) != nil
	if l.Currency != "" && a.currency != l.Currency && a.cents > 0 {
		l.unclear("%.40q is not in %s, as its price is", text, l.Currency)
	}
	if cell.IsRounded {
		r.askToRound(l, a.currency)
	}
	return a
}

// askToRound holds back a line with an amount that lies between two hundredths, if its currency has such coins.
func (r *reader) askToRound(l *Line, currency string) {
	if q := (Question{Topic: AskRound}); parse.HasThreeDecimals(currency) && r.answer(q) == "" {
		l.ask(q)
	}
}

// firstMoney reads the first amount in a column of an order's rows.
func (r *reader) firstMoney(order *Line, rows []record, c column) uint64 {
	if at := slices.IndexFunc(rows, func(row record) bool { return r.cell(row, c) != "" }); at >= 0 {
		return r.money(order, rows[at], c).cents
	}
	return 0
}

// price sets a line's price from a column that is for one piece or for all.
func (r *reader) price(l *Line, row record, c column) {
	if r.cell(row, c) == "" || l.Kind == Return {
		return
	}
	if l.namedCurrency != "" && parse.Currencies(l.namedCurrency) == nil {
		l.unclear("%.20q is no currency", l.namedCurrency)
	}
	pieces := uint32(1)
	if c == colUnitPrice {
		pieces = l.Quantity
	}
	a := r.moneyTimes(l, row, c, pieces)
	if a.isNegative {
		l.unclear("the price is negative but the quantity is not, so the file does not say whether the piece came back")
	}
	l.Cents, l.Currency = a.cents, a.currency
	if l.Cents > centsMax {
		l.Cents = 0
		l.unclear("the price is too large")
	}
	if l.Currency == "" && r.isCurrencyGiven {
		l.unclear("%.40q is not in %s, and its currency is not clear; write the currency's code in the file", r.cell(row, c), r.Currency)
	}
	if l.Currency == "" && l.Kind == Sale {
		r.err = cmp.Or[error](r.err, fault.New(fault.Missing, "currency",
			"row %d: the currency of %.40q is not clear: expected a code, such as USD", l.Row, r.cell(row, c)))
	}
}

// part reads a discount or a tax, which may be a percentage of a whole.
func (r *reader) part(l *Line, row record, c column, whole uint64) uint64 {
	text, _ := parse.CutMinus(r.cell(row, c))
	if text == "" || !r.unit(c).isPercent && !strings.Contains(text, "%") {
		return r.money(l, row, c).cents
	}
	permyriad, err := parse.Rate(text)
	if errors.Is(err, parse.ErrAmbiguous) {
		l.unclear("the %s %.20q may be a percentage or a fraction; write it with a percent sign", c, text)
	} else if err != nil {
		l.unclear("%.20q is no %s: expected %v", text, c, err)
	}
	if whole*permyriad%10_000 != 0 {
		r.askToRound(l, l.Currency)
	}
	return (whole*permyriad + 5_000) / 10_000
}

// discount takes the amount in a column off a line's price.
func (r *reader) discount(l *Line, row record, c column) (cents uint64) {
	cents = r.part(l, row, c, l.Cents)
	if cents > l.Cents && l.Kind == Sale {
		l.unclear("the discount is more than the price")
	}
	cents = min(cents, l.Cents)
	l.Cents -= cents
	return cents
}

// spread divides an amount among lines by their prices. The shares add up to it, unless no line has a price.
func spread(cents uint64, lines []Line) []uint64 {
	shares, whole := make([]uint64, len(lines)), sum(lines)
	for i, l := range lines {
		if l.Cents > 0 {
			high, low := bits.Mul64(cents, l.Cents)
			shares[i], _ = bits.Div64(high, low, whole)
			cents, whole = cents-shares[i], whole-l.Cents
		}
	}
	return shares
}

func sum(lines []Line) (cents uint64) {
	for _, l := range lines {
		cents += l.Cents
	}
	return cents
}

// figures are what a row of a till's file says of its money.
type figures struct {
	gross      uint64 // price times quantity
	discounted uint64 // less the row's own discount
	tax        uint64
}

// compareTotals holds the prices of a receipt's sales against a column of totals, which may be those of the rows or
// that of the receipt. A sale that agrees with neither waits for the shop to say which is right.
func (r *reader) compareTotals(lines []Line, rows []record, all []figures, c column) {
	stated := make([]uint64, len(rows))
	agrees := make([]bool, len(rows))
	var gross, taxes, pieces uint64
	for i, row := range rows {
		l, f := &lines[i], all[i]
		gross, taxes, pieces = gross+f.gross, taxes+f.tax, pieces+uint64(l.Quantity)
		stated[i] = r.money(l, row, c).cents
		fitting := []uint64{l.Cents, f.discounted, l.Cents + f.tax}
		if r.isHeaded(c, "subtotal") { // it may be before discounts
			fitting = append(fitting, f.gross)
		}
		hasOtherPrice := r.cell(row, colUnitPrice) != "" || c == colTotal && r.isNet(row)
		isCompared := l.Kind == Sale && hasOtherPrice && r.cell(row, c) != ""
		isOfReceipt := len(rows) > 1 && r.isHeaded(c, "receipttotal")
		agrees[i] = !isCompared || !isOfReceipt && isNearOne(stated[i], fitting, uint64(l.Quantity))
		if isCompared && all[i].tax == 0 && isNearOne(stated[i], []uint64{l.Cents}, uint64(l.Quantity)) {
			l.Cents = stated[i] // the price of one piece is rounded
		}
	}
	if !slices.Contains(agrees, false) {
		return
	}

	isOther := func(cents uint64) bool { return cents != stated[0] && cents != 0 }
	mayBeOfReceipt := len(rows) > 1 && !slices.ContainsFunc(stated, isOther) && !r.isHeaded(c, lineAmountHeaders...)
	fitting := []uint64{sum(lines), sum(lines) + taxes, sum(lines) + all[0].tax}
	if r.isHeaded(c, "subtotal") {
		fitting = append(fitting, gross)
	}
	isExchange := slices.ContainsFunc(lines, func(l Line) bool { return l.Kind == Return }) // the file need not price what came back
	fitsReceipt := isNearOne(stated[0], fitting, pieces)
	if mayBeOfReceipt && (isExchange || fitsReceipt) {
		return
	}

	answer := r.answer(Question{Topic: AskAmount})
	for i := range lines {
		switch l := &lines[i]; {
		case answer == "price", l.Kind != Sale, agrees[i] && !mayBeOfReceipt:
		case answer == "":
			l.ask(Question{Topic: AskAmount})
		case mayBeOfReceipt:
			l.unclear("its total of %s may be that of the line or of the whole receipt; record the sale yourself", money.Decimal(stated[0]))
		case c == colTotal && r.cell(rows[i], colTax) != "":
			l.unclear("its total of %s may or may not include the tax; record the sale yourself", money.Decimal(stated[i]))
		default:
			l.Cents = stated[i]
		}
	}
}

// amountColumn returns the column that gives a row its price if the row has no price for one piece.
func (r *reader) amountColumn(row record) column {
	if r.isNet(row) {
		return colNet
	}
	return colTotal
}

// priceText returns a row's price for one piece, or else its amount.
func (r *reader) priceText(row record) string {
	return cmp.Or(r.cell(row, colUnitPrice), r.cell(row, r.amountColumn(row)))
}

// hasSeveralAmounts reports whether the rows of goods on a receipt have different amounts.
func (r *reader) hasSeveralAmounts(rows []record) bool {
	var amounts []string
	for _, row := range rows {
		isLine := r.isGoodsRow(row) && !row.total
		if text := r.cell(row, r.amountColumn(row)); isLine && hasContent(text) {
			amounts = append(amounts, strings.Trim(text, "-()")) // an exchange may have the amount with both signs
		}
	}
	return len(slices.Compact(amounts)) > 1
}

// askAboutSharedAmount holds back the sales of a receipt whose rows have one amount and no prices. Many tills repeat the
// receipt's total on each row, or give it on the first.
func (r *reader) askAboutSharedAmount(lines []Line, rows []record) {
	hasOnlyAmounts := r.first(rows, colUnitPrice) == "" && sum(lines) > 0
	if len(rows) < 2 || !hasOnlyAmounts {
		return
	}
	isKnownPerLine := r.hasLineAmounts || r.isKnownExport() || r.isHeaded(r.amountColumn(rows[0]), lineAmountHeaders...)
	if isKnownPerLine {
		return
	}
	q := Question{Topic: AskTotals}
	for i := range lines {
		switch l := &lines[i]; {
		case l.Kind != Sale:
		case r.answer(q) == "":
			l.ask(q)
		case r.answer(q) == "receipt":
			l.unclear("the file has only the total of its receipt; export the price of each line, or record the sale yourself")
		}
	}
}

// lineAmountHeaders never stand for the amount of a whole receipt.
var lineAmountHeaders = []string{"linetotal", "itemtotal", "netsales"}

// isNearOne reports whether an amount is one of some others, but for the rounding of each piece's price.
func isNearOne(cents uint64, others []uint64, pieces uint64) bool {
	return slices.ContainsFunc(others, func(other uint64) bool { return max(cents, other)-min(cents, other) <= pieces })
}
