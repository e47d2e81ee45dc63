package stocklist

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// keepPlatings adds a detail with the platings that papers could not read from the row's name and other details.
// Those come from an answer, from the shop's own abbreviation, or from a cell that is too long to keep.
func (r bookRow) keepPlatings(row *Row) {
	platings := parse.Platings(format.PlatingKey, row.Plating)
	for _, c := range r.columns {
		if r.saysRhodium(c) { // any other plating has a line in the bill
			platings = append(platings, custodyv1.Metal_METAL_RHODIUM)
			break
		}
	}
	if platings == nil {
		return
	}
	readable := parse.Platings("", row.Name)
	for header, text := range row.Details {
		readable = append(readable, parse.Platings(header, text)...)
	}
	for _, metal := range platings {
		if !slices.Contains(readable, metal) {
			row.Details[format.PlatingKey] = words.Join(" and ", row.Details[format.PlatingKey], words.Of(metal))
		}
	}
}

// saysRhodium reports whether the row's cell in a column says that the piece is plated with rhodium.
func (r *rowCells) saysRhodium(c *column) bool {
	cell := r.cells.Cell(c.index)
	if c.ignored || cell == "" {
		return false
	}
	cell = c.gloss(cell).text
	return strings.Contains(strings.ToLower(cell), "rh") && slices.Contains(parse.Platings(c.text, cell), custodyv1.Metal_METAL_RHODIUM)
}
