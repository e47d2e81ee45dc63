package orderfile

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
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
	style           parse.Style
	zones           map[string]*time.Location // by name; nil if it is not understood
	assumptions     []string
	isCurrencyGiven bool  // and not only that of the country
	isDecimalOpen   bool  // an amount can be read in two ways
	marksCompleted  bool  // some row has that status, so a blank one does not mean it
	hasLineAmounts  bool  // the rows of some receipt differ in their amounts, so those are not the receipt's
	hasOpenColumns  bool  // see File.Unread
	err             error // concerns the whole file
}

func newReader(t *table, o Options) (*reader, error) {
	r := &reader{table: t, Options: o, zones: map[string]*time.Location{}, isCurrencyGiven: o.Currency != ""}
	if codes := parse.Currencies(o.Currency); len(codes) == 1 {
		r.Currency = codes[0]
	} else if o.Currency != "" {
		return nil, fault.New(fault.Invalid, "currency", "%.20q: expected a code, such as USD", o.Currency)
	} else {
		r.Currency = format.Locale(o.Country).Currency()
	}
	var shown parse.Shown
	for _, row := range t.rows {
		r.marksCompleted = r.marksCompleted || knownStatus(t.cell(row, colStatus)) == statusCompleted
		for _, c := range amountColumns {
			shown.Add(t.cell(row, c))
		}
	}
	r.style = shown.AmountStyle(t.sheet.Format.Separator)
	if style, isAnswered := parse.StylesByMark[r.answer(Question{Topic: AskDecimal})]; isAnswered {
		r.style = style
	}
	return r, r.readTimes()
}

// readTimes gives each row its day and clock.
func (r *reader) readTimes() error {
	if err := r.settleDayOrder(); err != nil {
		return err
	}
	for i, row := range r.rows {
		if moment, zone, hasClock, err := r.moment(row); err == nil {
			if r.rows[i].day = moment.Format(time.DateOnly); hasClock {
				r.rows[i].clock = moment.Format(time.TimeOnly)
				if r.zoneNamed(zone) == nil {
					r.rows[i].unknownZone = zone
				}
			}
		}
	}
	return nil
}

func (r *reader) settleDayOrder() error {
	var shown parse.DayOrder
	for _, row := range r.rows {
		date, _ := cutZone(r.cell(row, colDay))
		shown |= parse.OrderShown(date)
	}
	switch r.Dates = cmp.Or(shown, r.Dates); r.Dates {
	case parse.DayFirst | parse.MonthFirst:
		return fault.New(fault.Invalid, "file", "some dates have the day first and others the month; export it again")
	case parse.DayFirst, parse.MonthFirst:
		return nil
	}
	at := slices.IndexFunc(r.rows, func(row record) bool {
		date, _ := cutZone(r.cell(row, colDay))
		if _, err := parse.Day(date, 0); err == nil {
			return false
		}
		_, err := parse.Day(date, parse.DayFirst)
		return err == nil
	})
	switch {
	case at < 0:
	case r.Country == "US":
		r.Dates = parse.MonthFirst
		r.assume("Dates have the month first.")
	default:
		return fault.New(fault.Missing, "dates", "the date %s can be read in two ways: say whether the day or the month comes first", r.cell(r.rows[at], colDay))
	}
	return nil
}

// dateText returns a row's date with its time.
func (r *reader) dateText(row record) string {
	date, clock := r.cell(row, colDay), r.cell(row, colTime)
	if strings.Contains(date, ":") || !strings.Contains(clock, ":") {
		return date
	}
	return words.Join(" ", date, clock)
}

// moment reads a row's time and the name of its zone. In a zone that is not understood, it takes the time as it is written.
func (r *reader) moment(row record) (_ time.Time, zone string, hasClock bool, _ error) {
	local := cmp.Or(r.Zone, time.Local)
	zone = r.zoneName(row)
	moment, hasClock, err := parse.Moment(r.dateText(row), r.Dates, cmp.Or(r.zoneNamed(zone), local), local)
	if date, name := cutZone(r.dateText(row)); err != nil && name != "" {
		zone = name
		moment, hasClock, err = parse.Moment(date, r.Dates, cmp.Or(r.zoneNamed(zone), local), local)
	}
	if err == nil && moment.Year() <= 1970 {
		err = errors.New("a day after 1970")
	}
	return moment, zone, hasClock, err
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
	l.namedCurrency = r.first(rows, colCurrency)
	l.Address = words.Join(", ", r.first(rows, colStreet), words.Join(" ", strings.TrimPrefix(r.first(rows, colZip), "'"), r.first(rows, colCity)))
	l.limit("customer", &l.Customer)
	l.limit("address", &l.Address)
	dated := rows[max(slices.IndexFunc(rows, func(row record) bool { return r.cell(row, colDay) != "" }), 0)]
	l.Day, l.clock = r.day(&l, dated), dated.clock
	l.UnknownZone = dated.unknownZone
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

// day returns a row's day. One that cannot be read makes the line unclear.
func (r *reader) day(l *Line, row record) string {
	if row.day == "" {
		_, _, _, err := r.moment(row)
		l.unclear("%.40q is no date: expected %v", r.dateText(row), err)
	}
	return row.day
}

var shortened = lazyregexp.New(`^\d[.,]\d+E\+\d+$`) // by a spreadsheet

// line reads a row's SKU and quantity. A negative quantity makes it a Return.
func (r *reader) line(order Line, row record) Line {
	l := order
	l.Row, l.SKU = row.line, strings.TrimPrefix(r.cell(row, colSKU), "'")
	l.clock = cmp.Or(row.clock, order.clock)
	l.UnknownZone = cmp.Or(row.unknownZone, order.UnknownZone)
	l.namedCurrency = cmp.Or(r.cell(row, colCurrency), order.namedCurrency)
	l.transaction = r.cell(row, colTransaction)
	l.limit("transaction", &l.transaction)
	text, negative := parse.CutMinus(r.cell(row, colQuantity))
	count, err := parse.CountIn(text, parse.Style{})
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
	case err != nil || count > quantityMax:
		l.unclear("the quantity %.20q is no number of pieces up to %d", r.cell(row, colQuantity), quantityMax)
	case count == 0:
		l.Kind, l.Reason = Ignored, "the quantity is 0"
	case negative && l.Kind == Sale:
		l.Kind = Return
	}
	l.Quantity = min(count, quantityMax)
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

// ask holds back a line's money until some questions are answered.
func (l *Line) ask(questions ...Question) {
	for _, q := range questions {
		if !slices.Contains(l.Asks, q) {
			l.Asks = append(slices.Clip(l.Asks), q)
		}
	}
}
