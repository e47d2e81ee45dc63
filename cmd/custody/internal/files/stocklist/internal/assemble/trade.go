package assemble

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// tradeReader reads what any goods cost, where they were bought and whose they are.
type tradeReader struct{ *draft.Reading }

// readPrice takes the total if the row has one. A price per carat is kept as one, not multiplied.
func (r tradeReader) readPrice() {
	for _, name := range dialog.PriceFields {
		c, text := r.Cell(name)
		if text == "" {
			continue
		}
		cell, err := parse.Price(text, c.Style)
		if !r.Accept(c, err) || cell.Cents == 0 {
			continue
		}
		code := r.currency(c, cell.Sign)
		if !r.Accept(c, cell.CheckIn(code)) {
			continue
		}
		isRate := cell.PerCarat || name == "price-per-carat" || r.Each
		r.askToRound(c, cell, code, isRate)
		r.Price = money.New(cell.Cents, code).String()
		perCarat := float64(cell.Cents) / 100
		switch {
		case cell.PerCarat || name == "price-per-carat":
			r.Price += string(money.PerCarat)
		case r.PriceUnsure, r.PricedByUnit:
			r.Price += dialog.AsListed
		case r.Each:
			r.Price += string(money.Each)
		default:
			perCarat *= parse.MicrogramsPerCarat / float64(max(r.Register.Mass.GetMicrograms(), 1))
		}
		if perCarat < diamondPriceMin && r.Register.Material == terms.Diamond {
			r.Warn("a very low price for a diamond", fmt.Sprintf("%.2f per carat", perCarat))
		}
		return
	}
}

// smallRateCents is the price for a carat or a piece below which rounding to cents can change it by more than 0.05 %.
const smallRateCents = 1_000

// askToRound holds a row back if the two decimals of the book would change an amount by more than its currency's smallest
// coin, or a rate by a share that adds up.
func (r tradeReader) askToRound(c *table.Column, cell parse.PriceCell, code string, isRate bool) {
	losesMoney := parse.HasThreeDecimals(code) || isRate && cell.Cents < smallRateCents
	if cell.IsRounded && losesMoney && r.List.Answers[dialog.KeyRound] == "" {
		r.Blocking = append(r.Blocking, &dialog.Question{
			Key: dialog.KeyRound, Column: c.Number, Choices: []string{"yes"},
			Text: fmt.Sprintf("Some amounts in %s have a third decimal, and your book keeps two. Shall they be rounded?", c.Text),
		})
	}
}

// diamondPriceMin is the price per carat, in any currency, below which a decimal mark is likely misplaced.
const diamondPriceMin = 20

var askCurrency = &dialog.Question{Key: dialog.KeyCurrency, Text: "The list has prices without a currency. Which is it?", Choices: []string{"USD", "EUR", "INR", "HKD"}, Open: true}

// currency gives the one that cell, row and header agree on, or else the dealer's answer.
func (r tradeReader) currency(c *table.Column, sign string) string {
	own, text := r.Cell("currency")
	if text != "" && parse.Currencies(text) == nil {
		r.Fail(own, "a currency such as USD")
		return ""
	}
	possible, contradicted := parse.CommonCurrencies(sign, text, c.Currency)
	if contradicted != "" {
		r.Fail(c, "a price in "+strings.ToUpper(contradicted)+", as the list says elsewhere")
		return ""
	}
	answer := strings.ToUpper(r.List.Answers[dialog.KeyCurrency])
	isOwnDollar := func() bool {
		return answer == "" && slices.Contains(possible, "USD") && r.List.InDollars != nil && r.List.InDollars()
	}
	switch {
	case len(possible) == 1:
		if answer != "" && answer != possible[0] {
			r.Warn("the list names another currency than "+answer+", and that one is kept", possible[0])
		}
		return possible[0]
	case isOwnDollar():
		return "USD"
	case answer == "":
		r.Blocking = append(r.Blocking, askCurrency)
	case possible != nil && !slices.Contains(possible, answer):
		r.Fail(c, "a price in "+answer+", or the three letters of its own currency")
	default:
		return answer
	}
	return ""
}

// checkOwnerHints asks about a cell that may say that the goods are sold or somebody else's.
func (r tradeReader) checkOwnerHints() {
	if r.IsExported() {
		return
	}
	for _, c := range r.Columns {
		text := r.Text(c)
		isMereNumber := terms.IsPlainNumber(text) && (c.Field != nil || !c.Topics.Has(parse.Ownership))
		needsNoCheck := text == "" || isMereNumber || len(text) >= terms.NameBytesMax || c.Ignored || c.Means("note", "status", "available", "sold", "owner", "stock")
		if needsNoCheck {
			continue
		}
		topics := r.CellTopics(c, text)
		headerSaysNotOwned := func() bool {
			return c.Field == nil && c.Role.Meaning == "" && c.Topics.Has(parse.Ownership) && r.HeaderTopics(c, text).Has(parse.Ownership)
		}
		switch {
		case headerSaysNotOwned():
			r.AskColumn(c, dialog.NotOwned)
		case topics.Has(parse.Ownership), len(text) > 3 && saysNotStock(c, text):
			r.Captions = append(r.Captions, table.Caption{Source: c.Name(), Text: words.OneLine(text), Topics: parse.Ownership})
		}
	}
}

func (r tradeReader) readPurchase() {
	r.Purchase = readout.Purchase{Supplier: r.Label("supplier"), Invoice: r.Label("invoice"), SupplierStock: r.Label("supplier-stock")}
	if c, text := r.RoleCell("purchased"); text != "" {
		day, err := parse.Day(text, c.DayOrder)
		if r.Purchase.Day = day; err != nil {
			r.KeepPrivately(c, "not read as the day of purchase, which needs the form 2026-03-02")
		}
	}
	r.readCost()
}

// readCost gives the purchase the cost of the whole row.
func (r tradeReader) readCost() {
	c, text := r.RoleCell("cost")
	if text == "" || r.PricedByUnit {
		return
	}
	cell, err := parse.Price(text, c.Style)
	if errors.Is(err, parse.ErrAmbiguous) {
		r.Accept(c, err) // asks
	}
	if err != nil || cell.Cents == 0 && !cell.IsRounded {
		return
	}
	unit, isKnown := r.costUnit(c, cell.PerCarat)
	if !isKnown {
		return
	}
	code := r.currency(c, cell.Sign)
	if !r.Accept(c, cell.CheckIn(code)) {
		return
	}
	if quantity := unit.CountIn(r.Register.Count, r.Register.Mass.GetMicrograms()); cell.IsRounded && quantity > 0 {
		cell, unit = cell.Times(quantity), money.Total // a rounded rate would multiply its error
	}
	r.askToRound(c, cell, code, false)
	cost := money.New(cell.Cents, code).Per(unit).For(r.Register.Count, r.Register.Mass.GetMicrograms())
	r.Purchase.Cost, r.Purchase.CostColumn = cost.String(), strings.TrimSuffix(c.Text, dialog.AsListed)
}

// costUnit returns what a cost is for. For loose stones, it asks if the list gives a reason to think that it is not the total.
func (r tradeReader) costUnit(c *table.Column, saysPerCarat bool) (_ money.Unit, isKnown bool) {
	ofRow := money.Total
	if r.Each {
		ofRow = money.Each
	}
	if format.IsJewelryOrMetal(r.Register) {
		return ofRow, !saysPerCarat
	}
	switch answer := r.List.Answers[dialog.KeyCost]; {
	case saysPerCarat, c.Unit == "ct", answer == "per-carat":
		return money.PerCarat, true
	case answer == "each":
		return money.Each, r.Register.Form != terms.Bulk
	case answer == "total":
		return money.Total, true
	}
	isParcel := r.Register.Form != terms.Single && !r.Each
	mayBeOfOneStone := isParcel && (strings.Contains(c.Key, "unit") || strings.Contains(c.Key, "item"))
	isPricedByCarat := r.PriceUnsure || r.Column("price-per-carat") != nil || money.Stored(r.Price).Is(money.PerCarat)
	if !mayBeOfOneStone && !isPricedByCarat {
		return ofRow, true
	}
	r.Preview.Ask(&dialog.Question{
		Key: dialog.KeyCost, Column: c.Number, Choices: dialog.CostChoices, Optional: true,
		Text: fmt.Sprintf("Is %s of loose stones the total, per carat, or for each stone? Without an answer it is kept only as a note.", c.Text),
	})
	return ofRow, false
}
