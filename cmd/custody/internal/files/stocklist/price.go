package stocklist

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// decidePrice settles what a column "Price" is: price networks mean per carat by it, and
// shops the total.
func (t *table) decidePrice() {
	c := t.column("price")
	if c == nil || c.filled == 0 {
		return
	}
	has := func(name string) bool { return t.column(name) != nil && t.column(name).filled > 0 }
	name, why := "", "as you said"
	switch answer := t.list.answers[KeyPrice]; {
	case answer == "" && c.preset != "" && t.stated(c) == "":
		return
	case answer == "total", answer == "" && c.rank == 0:
		name = "total-price"
	case answer == "per-carat":
		name = "price-per-carat"
	case c.unit == "ct":
		name, why = "price-per-carat", ""
	case has("total-price") && t.mostRows(c, t.column("total-price"), func(price, total, carats float64) bool { return near(price*carats, total) }):
		name, why = "price-per-carat", "times the weight, it is "+t.column("total-price").text
	case has("total-price"):
		if total := t.column("total-price"); total.weak { // Amount or Value may be anything
			total.candidate, total.why = candidate{}, c.text+" is read instead"
			delete(t.byField, "total-price")
		}
		return
	case has("price-per-carat"):
		name, why = "total-price", t.column("price-per-carat").text+" is per carat"
	case has("discount") && t.mostRows(c, t.column("discount"), isOffPriceList):
		name, why = "price-per-carat", "it follows from "+t.column("discount").text
	default:
		t.priceUnsure = has("discount") || slices.ContainsFunc(t.columns, func(c *column) bool {
			return !c.ignored && (strings.HasPrefix(c.key, "girdle") || strings.HasPrefix(c.key, "rap"))
		})
		if t.priceUnsure {
			t.preview.ask(&Question{Key: KeyPrice, Column: c.number, Choices: []string{"per-carat", "total"}, Optional: true,
				Text: fmt.Sprintf("Is %s per carat, as on price networks, or the total? Without an answer it is kept%s.", c.text, AsListed)})
		}
		return
	}
	delete(t.byField, "price")
	c.field, c.why, t.byField[name] = fieldNamed(name), why, append([]*column{c}, t.byField[name]...)
}

// AsListed follows what is kept as the list had it, such as a price that may be per carat or the total.
const AsListed = " as listed"

func near(a, b float64) bool { return math.Abs(a-b) <= b/100 }

// isOffPriceList tells whether a price is a discount off whole hundreds, in which the
// Rapaport list gives prices per carat. A stone of whole carats proves nothing.
func isOffPriceList(price, discount, carats float64) bool {
	list := price / (1 - discount/100)
	return carats != math.Round(carats) && math.Abs(list-100*math.Round(list/100)) < 3
}

// mostRows tells whether the numbers of two columns and the weight are related so in most of the first rows.
func (t *table) mostRows(a, b *column, related func(a, b, carats float64) bool) bool {
	weight := t.column("carat")
	seen, count := 0, 0
	for row := range t.rows {
		if weight == nil || seen == samplesMax {
			break
		}
		first, _ := parse.Price(row.Cell(a.index), a.style)
		second, _ := parse.Price(strings.Trim(row.Cell(b.index), "-%"), b.style)
		micrograms, _ := parse.Weight(row.Cell(weight.index), weight.style)
		if first.Cents == 0 || second.Cents == 0 || micrograms == 0 {
			continue
		}
		if seen++; related(float64(first.Cents)/100, float64(second.Cents)/100, float64(micrograms)/parse.MicrogramsPerCarat) {
			count++
		}
	}
	return count*3 >= seen*2 && count > 0
}

// tradeReader reads what any goods cost, where they were bought and whose they are.
type tradeReader struct{ *reading }

// readPrice takes the total if the row has one. A price per carat is kept as one, not multiplied.
func (r tradeReader) readPrice() {
	for _, name := range priceFields {
		c, text := r.cell(name)
		if text == "" {
			continue
		}
		cell, err := parse.Price(text, c.style)
		if !r.accept(c, err) || cell.Cents == 0 {
			continue
		}
		r.Price = money.New(cell.Cents, r.currency(c, cell.Sign)).String()
		perCarat := float64(cell.Cents) / 100
		switch {
		case cell.PerCarat || name == "price-per-carat":
			r.Price += string(money.PerCarat)
		case r.priceUnsure, r.pricedByUnit:
			r.Price += AsListed
		case r.each:
			r.Price += string(money.Each)
		default:
			perCarat *= parse.MicrogramsPerCarat / float64(max(r.Register.Mass.GetMicrograms(), 1))
		}
		if perCarat < diamondPriceMin && r.Register.Material == diamond {
			r.warn("a very low price for a diamond", fmt.Sprintf("%.2f per carat", perCarat))
		}
		return
	}
}

// diamondPriceMin is the price per carat, in any currency, below which a decimal mark is likely misplaced.
const diamondPriceMin = 20

var askCurrency = &Question{Key: KeyCurrency, Text: "The list has prices without a currency. Which is it?", Choices: []string{"USD", "EUR", "INR", "HKD"}, Open: true}

// currency gives the one that cell, row and header agree on, or else the dealer's answer.
func (r tradeReader) currency(c *column, sign string) string {
	own, text := r.cell("currency")
	if text != "" && parse.Currencies(text) == nil {
		r.fail(own, "a currency such as USD")
		return ""
	}
	var possible []string
	for _, said := range []string{sign, text, c.currency} {
		codes := parse.Currencies(said)
		if codes == nil {
			continue
		}
		if possible == nil {
			possible = codes
		}
		if possible = slices.DeleteFunc(possible, func(code string) bool { return !slices.Contains(codes, code) }); len(possible) == 0 {
			r.fail(c, "a price in "+strings.ToUpper(said)+", as the list says elsewhere")
			return ""
		}
	}
	answer := strings.ToUpper(r.list.answers[KeyCurrency])
	isOwnDollar := func() bool {
		return answer == "" && slices.Contains(possible, "USD") && r.list.InDollars != nil && r.list.InDollars()
	}
	switch {
	case len(possible) == 1:
		if answer != "" && answer != possible[0] {
			r.warn("the list names another currency than "+answer+", and that one is kept", possible[0])
		}
		return possible[0]
	case isOwnDollar():
		return "USD"
	case answer == "":
		r.blocking = append(r.blocking, askCurrency)
	case possible != nil && !slices.Contains(possible, answer):
		r.fail(c, "a price in "+answer+", or the three letters of its own currency")
	default:
		return answer
	}
	return ""
}

// checkOwnerHints asks about a cell that may say that the goods are sold or somebody else's.
func (r tradeReader) checkOwnerHints() {
	if r.isExported() {
		return
	}
	for _, c := range r.columns {
		text := r.text(c)
		isMereNumber := isPlainNumber(text) && (c.field != nil || !c.topics.Has(parse.Ownership))
		needsNoCheck := text == "" || isMereNumber || len(text) >= nameBytesMax || c.ignored || c.means("note", "status", "available", "sold", "owner", "stock")
		if needsNoCheck {
			continue
		}
		topics := r.cellTopics(c, text)
		headerSaysNotOwned := func() bool {
			return c.field == nil && c.role.meaning == "" && c.topics.Has(parse.Ownership) && r.headerTopics(c, text).Has(parse.Ownership)
		}
		switch {
		case headerSaysNotOwned():
			r.askColumn(c, notOwned)
		case topics.Has(parse.Ownership), len(text) > 3 && c.saysNotStock(text):
			r.captions = append(r.captions, caption{source: c.name(), text: words.OneLine(text), topics: parse.Ownership})
		}
	}
}
