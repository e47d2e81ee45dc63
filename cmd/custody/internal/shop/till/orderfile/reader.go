package orderfile

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/language"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// reader reads the values of one table.
type reader struct {
	*table
	Options
	style          parse.Style
	assumptions    []string
	marksCompleted bool  // some row has that status, so a blank one does not mean it
	err            error // concerns the whole file
}

func newReader(t *table, o Options) (*reader, error) {
	r := &reader{table: t, Options: o}
	if codes := parse.Currencies(o.Currency); len(codes) == 1 {
		r.Currency = codes[0]
	} else if o.Currency != "" {
		return nil, fault.New(fault.Invalid, "currency", "%.20q: expected a code, such as USD", o.Currency)
	} else {
		r.Currency = format.Locale(o.Country).Currency()
	}
	var shown parse.DayOrder
	var decimal parse.Marks
	ambiguous := ""
	for _, row := range t.rows {
		date, _ := cutClock(t.cell(row, colDay))
		r.marksCompleted = r.marksCompleted || knownStatus(t.cell(row, colStatus)) == statusCompleted
		shown |= parse.OrderShown(date)
		if _, err := parse.Day(date, 0); err != nil {
			if _, err := parse.Day(date, parse.DayFirst); err == nil {
				ambiguous = date
			}
		}
		for _, c := range priceColumns {
			mark, _ := parse.MarkShown(strings.Trim(t.cell(row, c), "-()"))
			decimal |= mark
		}
	}
	if decimal == parse.Point || decimal == parse.Comma {
		r.style.Decimal = decimal
	}
	r.style.Thousands = (parse.Point | parse.Comma) &^ r.style.Decimal
	switch r.Dates = cmp.Or(shown, o.Dates); {
	case r.Dates == parse.DayFirst|parse.MonthFirst:
		return nil, fault.New(fault.Invalid, "file", "some dates have the day first and others the month; export it again")
	case r.Dates != 0 || ambiguous == "":
	case o.Country == "US":
		r.Dates = parse.MonthFirst
		r.assume("Dates have the month first.")
	default:
		return nil, fault.New(fault.Missing, "dates", "the date %s can be read in two ways: say whether the day or the month comes first", ambiguous)
	}
	return r, nil
}

func (r *reader) assume(sentence string) {
	if !slices.Contains(r.assumptions, sentence) {
		r.assumptions = append(r.assumptions, sentence)
	}
}

// first returns the first value of a column in an order's rows.
func (r *reader) first(rows []record, c column) string {
	for _, row := range rows {
		if text := r.cell(row, c); text != "" {
			return text
		}
	}
	return ""
}

// order returns what the lines of an order share.
func (r *reader) order(rows []record) Line {
	l := Line{Kind: Sale, Order: r.first(rows, colOrder), Customer: r.customer(rows), Receipt: r.receipt(rows...)}
	l.Address = words.Join(", ", r.first(rows, colStreet), words.Join(" ", strings.TrimPrefix(r.first(rows, colZip), "'"), r.first(rows, colCity)))
	l.limit("customer", &l.Customer)
	l.limit("address", &l.Address)
	l.Day = r.day(&l, r.first(rows, colDay))
	if country := r.first(rows, colCountry); country != "" {
		var ok bool
		if l.Country, ok = countryOf(country); !ok {
			l.unclear("%.40q is no country", country)
		}
	}
	if l.Order == "" || len(l.Order) > keyBytesMax || shortened.MatchString(l.Order) {
		l.unclear("%.40q is no receipt or order number; without one, a second import would count it again", l.Order)
		l.Order = words.CutName(l.Order)
	}
	return l
}

// countryOf also reads the codes of three letters that Wix writes.
func countryOf(text string) (code string, ok bool) {
	if code, ok = parse.Country(text); ok || len(text) != 3 {
		return code, ok
	}
	region, err := language.ParseRegion(text)
	return region.String(), err == nil && region.IsCountry() && region.ISO3() == text
}

// day reads a date. One that cannot be read makes the line unclear.
func (r *reader) day(l *Line, text string) string {
	date, _ := cutClock(text)
	day, err := parse.Day(date, r.Dates)
	if err != nil || day.Year() <= 1970 {
		l.unclear("%.40q is no date: expected one such as 2027-01-31", date)
		return ""
	}
	return day.Format(time.DateOnly)
}

var (
	shortened = lazyregexp.New(`^\d[.,]\d+E\+\d+$`) // by a spreadsheet
	quantity  = lazyregexp.New(`^(\d{1,6})(?:[.,](?:0{1,2}|0{4,}))?$`)
	clock     = lazyregexp.New(`(?i)(?:^|,?\s+|T)(\d{1,2}):(\d\d)(:\d\d)?(?:\.\d+)?\s*([ap]m)?`)
)

// line reads a row's SKU and quantity. A negative quantity makes it a Return.
func (r *reader) line(order Line, row record) Line {
	l := order
	l.Row, l.SKU = row.line, strings.TrimPrefix(r.cell(row, colSKU), "'")
	l.clock = cmp.Or(r.clock(row), order.clock)
	l.transaction = r.cell(row, colTransaction)
	l.limit("transaction", &l.transaction)
	text, negative := cutSign(r.cell(row, colQuantity))
	var count int
	m := quantity.FindStringSubmatch(text)
	if m != nil {
		count, _ = strconv.Atoi(m[1])
	}
	switch {
	case row.broken:
		l.Kind, l.Reason = Unclear, "its quotation marks do not match"
	case row.unsaved:
		l.Kind, l.Reason = Unclear, sheet.ErrUnsaved.Error()
	case row.tooWide:
		l.Kind, l.Reason = Unclear, "it has more cells than the header"
	case l.SKU == "":
		l.Kind, l.Reason = Ignored, fmt.Sprintf("%.60s has no SKU", cmp.Or(r.cell(row, colGoods), "the row"))
	case len(l.SKU) > keyBytesMax:
		l.SKU = fmt.Sprintf("%.40s...", l.SKU)
		l.unclear("the SKU is longer than %d bytes", keyBytesMax)
	case m == nil || count > quantityMax:
		l.unclear("the quantity %.20q is no number of pieces up to %d", r.cell(row, colQuantity), quantityMax)
	case count == 0:
		l.Kind, l.Reason = Ignored, "the quantity is 0"
	case negative && l.Kind == Sale:
		l.Kind = Return
	}
	l.Quantity = uint32(min(count, quantityMax))
	r.checkDelivered(&l, row)
	return l
}

func (l *Line) set(kind Kind, reason string) {
	l.Kind = kind
	l.Reason = reason
}

// refundInFull reverses a line whose money was paid back. mayHaveLeft is false if the goods were never shipped.
func (l *Line) refundInFull(mayHaveLeft bool) {
	l.set(Reversed, "refunded in full")
	l.MayBeKept = mayHaveLeft
}

// unclear keeps the first reason for which a line is not recorded.
func (l *Line) unclear(format string, args ...any) {
	if l.Kind != Unclear && l.Kind != Ignored {
		l.Kind, l.Reason = Unclear, fmt.Sprintf(format, args...)
	}
}

// limit makes a line unclear if one of its texts is too long for the book.
func (l *Line) limit(name string, text *string) {
	if err := words.CheckName(*text); err != nil {
		l.unclear("the %s %.40q is too long: %v", name, *text, err)
		*text = words.CutName(*text)
	}
}

// cutClock separates a date from its time, which it returns as 15:04:05.
func cutClock(text string) (date, hms string) {
	at := clock.FindStringIndex(text)
	if at == nil {
		return text, ""
	}
	m := clock.FindStringSubmatch(text)
	hour, _ := strconv.Atoi(m[1])
	switch strings.ToLower(m[4]) {
	case "am":
		hour %= 12
	case "pm":
		hour = hour%12 + 12
	}
	return text[:at[0]], fmt.Sprintf("%02d:%s%s", hour, m[2], cmp.Or(m[3], ":00"))
}

var signs = strings.NewReplacer("-", "", "−", "", "(", "", ")", "")

// cutSign reads -5, $-5, 5- and (5) as negative, but not 5,-.
func cutSign(text string) (rest string, negative bool) {
	text = strings.TrimSuffix(strings.TrimSuffix(strings.TrimLeft(text, "'+"), ",-"), ".-")
	if amountRange.MatchString(text) {
		return text, false
	}
	rest = signs.Replace(text)
	return strings.TrimSpace(rest), rest != text
}

var amountRange = lazyregexp.New(`\d.*[-−()].*\d`)

// money reads an amount without its sign. One that cannot be read makes the line unclear.
func (r *reader) money(l *Line, text string) (m parse.PriceCell, negative bool) {
	rest, negative := cutSign(text)
	m, err := parse.Price(rest, r.style)
	if err != nil || m.PerCarat || m.Cents > centsMax {
		l.unclear("%.40q is no amount of money", text)
		return parse.PriceCell{}, false
	}
	return m, negative && m.Cents > 0
}

// price sets a line's price from a cell that is for one piece or for all. code may be empty.
func (r *reader) price(l *Line, text, code string, each bool) {
	if text == "" || l.Kind == Return {
		return
	}
	m, negative := r.money(l, text)
	if negative {
		l.unclear("the price is negative but the quantity is not, so the file does not say whether the piece came back")
	}
	if l.Cents = m.Cents; each {
		l.Cents *= uint64(l.Quantity)
	}
	if l.Cents > centsMax {
		l.Cents = 0
		l.unclear("the price is too large")
	}
	sign := cmp.Or(code, m.Sign)
	switch codes := parse.Currencies(sign); {
	case len(codes) == 1:
		l.Currency = codes[0]
	case r.Currency != "" && (sign == "" || slices.Contains(codes, r.Currency)):
		l.Currency = r.Currency
		r.assume("Prices are in " + r.Currency + ".")
	case len(codes) == 0 && sign != "":
		l.unclear("%.20q is no currency", sign)
	case l.Kind == Sale:
		r.err = cmp.Or[error](r.err, fault.New(fault.Missing, "currency", "row %d: the currency of %.40q is not clear: expected a code, such as USD", l.Row, text))
	}
}

// discount takes an amount off a line's price.
func (r *reader) discount(l *Line, text string) (cents uint64) {
	off, _ := r.money(l, text)
	if off.Cents > l.Cents && l.Kind == Sale {
		l.unclear("the discount is more than the price")
	}
	cents = min(off.Cents, l.Cents)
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

// meansByWord is searched in order, since a gift card is no card and Cash App no cash.
var meansByWord = [][2]string{
	{"gift", "voucher"}, {"voucher", "voucher"}, {"storecredit", "voucher"}, {"cashapp", "other"}, {"cashless", "other"},
	{"check", "cheque"}, {"cheque", "cheque"}, {"cash", "cash"}, {"trade", "trade-in"},
	{"card", "card"}, {"visa", "card"}, {"amex", "card"}, {"credit", "card"}, {"debit", "card"}, {"stripe", "card"},
	{"shopifypayments", "card"}, {"lightspeedpayments", "card"}, {"bank", "transfer"}, {"wire", "transfer"}, {"transfer", "transfer"},
	{"financ", "financing"}, {"klarna", "financing"}, {"affirm", "financing"}, {"crypto", "crypto"}, {"onlinecc", "card"},
}

func meansOf(text string) string {
	key := strings.ReplaceAll(parse.Key(text), "checkout", "")
	for _, m := range meansByWord {
		if strings.Contains(key, m[0]) {
			return m[1]
		}
	}
	return "other"
}

var meansSeparator = lazyregexp.New(`[+,;/&]| and `)

// pay notes that a line is paid. Cash counts with tax, since the limits on cash do.
func (l *Line) pay(text string, withTax uint64) {
	if text == "" || l.Cents == 0 {
		return
	}
	parts := meansSeparator.Split(text, -1)
	p := Payment{Means: meansOf(parts[0]), Cents: l.Cents}
	if slices.ContainsFunc(parts, func(part string) bool { return meansOf(part) != p.Means }) {
		l.Check = fmt.Sprintf("it was paid by %.60q, and the file does not say how much by each; note the payments", text)
		return
	}
	if p.Means == "cash" {
		p.Cents = max(p.Cents, withTax)
	}
	l.Payments = []Payment{p}
}

// paidInPart notes a payment whose day the file does not give. means may be empty.
func (l *Line) paidInPart(means string) {
	l.Payments = nil
	l.Check = fmt.Sprintf("a part of the order was paid%.60s, which is not imported; note it with the sale yourself", words.After(" by ", means))
	if meansOf(means) == "cash" {
		l.Check += ", and watch the limits on cash"
	}
}
