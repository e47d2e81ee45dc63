package stocklist

import (
	"io"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
)

// BlankFile is the usual name of the workbook that WriteBlank writes.
const BlankFile = "stock-list.xlsx"

// blankAdvice is the header of the workbook's sheet Help, by which the reader knows that sheet.
const blankAdvice = "Use one row for each piece, and leave empty what you do not know."

// blankColumns has each header, and what goes under it.
var blankColumns = [][]string{
	{"Stock Number", "Your own number. Each row needs its own."},
	{"Name", "What buyers see, such as Sapphire ring. Begin the name of loose stones with the word Loose."},
	{"Qty on Hand", "How many equal pieces you have. Weights and counts are those of one piece."},
	{"Metal", "Such as 14K gold, sterling silver or platinum 950. Leave it empty for loose stones."},
	{"Gross Weight (g)", "The whole piece, in grams."},
	{"Center Stone", "The kind of the main stone or of loose stones, such as sapphire or laboratory-grown diamond."},
	{"Center Stone Count", "How many there are."},
	{"Center Stone Carats", "Their weight together."},
	{"Center Stone Origin", "The country where they were mined."},
	{"Center Stone Treatment", "Such as heated, oiled or untreated."},
	{"Side Stones", "The kind of the other stones."},
	{"Side Stones Count", "How many there are."},
	{"Side Stones Carats", "Their weight together."},
	{"Side Stones Origin", "The country where they were mined."},
	{"Price", "Private."},
	{"Supplier", "Private."},
	{"Invoice", "Private: the number of the supplier's invoice."},
}

// WriteBlank writes an empty stock list with fixed columns, for a shop whose own list has a layout that is not read.
func WriteBlank(w io.Writer) error {
	stock := sheet.Table{Name: "Stock"}
	for _, c := range blankColumns {
		stock.Columns = append(stock.Columns, sheet.Column{Header: c[0]})
	}
	help := sheet.Table{Name: "Help", Columns: []sheet.Column{{Header: blankAdvice}}}
	for _, c := range blankColumns {
		help.Rows = append(help.Rows, []string{c[0] + ": " + c[1]})
	}
	return sheet.WriteTables(w, stock, help)
}

func isHelpOfBlank(t *table.Table) bool { return slices.Contains(t.Headers(), blankAdvice) }
