package certificate

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

// Label is what is stuck on the packet or box of one item.
type Label struct {
	StockNumber string `json:"stock_number,omitempty"`
	Name        string `json:"name"`
	Report      string `json:"report,omitempty"`
	Link        string `json:"link"`
	Notice      string `json:"notice,omitempty"` // of a self-kept ledger, in place of the link
}

// Labels writes a page that prints labels with QR codes on A4 sheets.
func Labels(w io.Writer, labels []Label) error { return LabelsOn(w, labels, A4Sheet) }

// LabelsOn is Labels for any sheet. A link has too many dots for a roll printer.
func LabelsOn(w io.Writer, labels []Label, on Stationery) error {
	if on.IsRoll() {
		return errors.New("labels with a link need a sheet, a4 or letter; print tags on a roll")
	}
	return writeSheets(w, "labels", labels, on.orA4())
}

// Tag is the small label by which a shop finds its own goods.
type Tag struct {
	StockNumber string `json:"stock_number,omitempty"`
	Name        string `json:"name"`
	Price       string `json:"price,omitempty"`
	Code        string `json:"code"`
}

// Groups returns the code in groups of four, for people to type.
func (t Tag) Groups() string {
	var groups []string
	for group := range slices.Chunk([]rune(t.Code), 4) {
		groups = append(groups, string(group))
	}
	return strings.Join(groups, " ")
}

// Tags writes a page that prints tags. On a roll the QR code is 10 mm wide, with its white rim.
func Tags(w io.Writer, tags []Tag, on Stationery) error {
	return writeSheets(w, "tags", tags, on.orA4())
}

func writeSheets[T any](w io.Writer, name string, labels []T, on Stationery) error {
	return look.Render(w, templates(), name, map[string]any{
		"On": on, "Style": on.style(), "Sheets": slices.Collect(slices.Chunk(labels, on.columns*on.rows)),
		"Folded": on.IsRoll() && on.width >= 50,
	})
}
