package stock

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// arrivalShown is how long the inbox tells of an origin that has arrived.
const arrivalShown = 7 * 24 * time.Hour

// Arrival says that an earlier owner has reported the origin of a material in some goods, or has taken that back.
type Arrival struct {
	Material string `json:"material"`
	// Origin is empty if it is unknown again.
	Origin summary.Finding `json:"origin,omitzero"`
	Items  []ledger.ItemID `json:"items"`
	Sold   int             `json:"sold"` // those of them that customers have
	At     int64           `json:"at_ms"`
	Text   string          `json:"text"`
}

// Arrivals returns those of the last days that are about the business's goods, or its customers'. It asks no node.
func (s *Service) Arrivals() (all []Arrival, err error) {
	stored, err := s.Book.Arrivals(s.Now().Add(-arrivalShown))
	for _, found := range stored {
		rows, err := s.Book.Rows(book.WithID(found.Items...))
		if err != nil {
			return nil, err
		}
		a := Arrival{Material: found.Material, At: found.At}
		_ = json.Unmarshal([]byte(found.Origin), &a.Origin) // it stays empty for ""
		slices.SortFunc(rows, func(a, b *book.Row) int { return bytes.Compare(NumberKey(a), NumberKey(b)) })
		var labels []string
		for _, row := range rows {
			if s.records.HasLeft(row.Copy) {
				continue
			}
			if a.Items = append(a.Items, row.ID); row.Place == book.Gone {
				a.Sold++
			}
			labels = append(labels, s.RowLabel(row))
		}
		if a.Text = a.text(labels); len(a.Items) > 0 {
			all = append(all, a)
		}
	}
	return all, err
}

func (a Arrival) text(labels []string) string {
	which := words.Some(labels, 3, "and")
	if a.Sold > 0 {
		which += fmt.Sprintf("; %d sold", a.Sold)
	}
	subject := fmt.Sprintf("The origin of the %s in %s (%s)", a.Material, telling.Count(len(a.Items), "item"), which)
	if origin := telling.Finding(a.Origin); origin != "" {
		return subject + " has arrived: " + origin + "."
	}
	return subject + " is unknown again: an earlier owner's report no longer counts."
}
