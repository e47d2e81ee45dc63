package shipping

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

const lineColumnNames = "Stock number, Part, Carats, Quantity, Price, Price per carat, Price each and Currency"

// Words of headers and cells, as parse.Words returns them.
var (
	// amountWords mark a header as that of a price or a part.
	amountWords = strings.Fields("price prices total amount weight carat carats qty quantity")
	// otherWords make up the headers of columns whose numbers are neither.
	otherWords = strings.Fields(`line row pos position no nr num number id code ref reference serial barcode ean order po invoice memo
		report cert certificate lab gia igi hrd date due year size sieve measurements dimensions length width height depth table
		ratio diameter mm fineness purity karat metal alloy hs tariff name description goods model style shape cut color colour
		clarity origin country note notes remark remarks comment comments your our of`)
	unitWords = strings.Fields("ct cts carat carats g gr gram grams kg oz dwt pc pcs piece pieces stones each per euro euros dollars")
)

func hasAmountWord(header string) bool {
	return slices.ContainsFunc(parse.Words(header), func(word string) bool { return slices.Contains(amountWords, word) })
}

func isOtherColumn(header string) bool {
	found := parse.Words(header)
	unknown := func(word string) bool { return !slices.Contains(otherWords, word) }
	return header == "#" || len(found) > 0 && !slices.ContainsFunc(found, unknown)
}

// isAmount reports whether a cell is a number, with at most a currency or unit.
func isAmount(cell string) bool {
	for _, word := range strings.FieldsFunc(cell, func(r rune) bool { return !unicode.IsLetter(r) }) {
		if !slices.Contains(unitWords, strings.ToLower(word)) && len(parse.Currencies(word)) == 0 {
			return false
		}
	}
	return strings.ContainsFunc(cell, unicode.IsDigit)
}

// unreadColumns returns the columns that are not read, and whose header does not rule out a price or a part.
func unreadColumns(header sheet.Row) (columns []int) {
	for i, cell := range header.Cells {
		if lineColumn(cell) == "" && !isOtherColumn(cell) {
			columns = append(columns, i)
		}
	}
	return columns
}

// checkUnread refuses a row with an amount in one of the columns.
func checkUnread(header, row sheet.Row, columns []int) error {
	for _, i := range columns {
		if i < len(row.Cells) && isAmount(row.Cells[i]) {
			return fmt.Errorf("%.40q in column %d (%.40q) may be a price or a part, and would not be read; "+
				"delete the column, or give it one of the headers %s", row.Cells[i], i+1, header.Cells[i], lineColumnNames)
		}
	}
	return nil
}

// checkCurrency refuses a currency that has no price, or contradicts the price's own.
func checkCurrency(price, currency string) error {
	if currency == "" {
		return nil
	}
	if price == "" {
		return fmt.Errorf("it has the currency %.20q and no price; add the price, or clear the currency to take your asking price", currency)
	}
	parsed, _ := money.Parse(price) // ResolveLines reports one that is not clear
	if own := parsed.Currency(); own != "" && !slices.Contains(parse.Currencies(currency), own) {
		return fmt.Errorf("the price is in %s, but the currency is %.20q; correct one of them", own, currency)
	}
	return nil
}
