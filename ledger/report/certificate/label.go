package certificate

import (
	"io"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/report/look"
)

// labelsPerSheet fits the common A4 sheet of 3 by 7 labels, each 63.5 by 38.1 mm.
const labelsPerSheet = 21

// Label is what is stuck on the packet or box of one item.
type Label struct {
	StockNumber string `json:"stock_number,omitempty"`
	Name        string `json:"name"`
	Report      string `json:"report,omitempty"`
	Link        string `json:"link"`
}

// Labels writes a page that prints labels with QR codes.
func Labels(w io.Writer, labels []Label) error {
	return look.Render(w, templates(), "labels", slices.Collect(slices.Chunk(labels, labelsPerSheet)))
}
