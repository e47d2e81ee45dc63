package trade

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/jsonout"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// listBatch is the number of items whose goods and summaries are read together.
const listBatch = 100

// lineResult is a stock.Item for programs.
type lineResult struct {
	Label    string            `json:"label"`
	Stock    string            `json:"stock,omitempty"`
	Name     string            `json:"name,omitempty"`
	Stone    string            `json:"stone"`
	Report   string            `json:"report,omitempty"`
	Price    string            `json:"price,omitempty"`
	Details  map[string]string `json:"details,omitempty"`
	Picture  bool              `json:"has_picture,omitempty"`
	State    stock.State       `json:"state"`
	Standing string            `json:"standing"`
	With     string            `json:"with,omitempty"`
	WithName string            `json:"with_name,omitempty"`
	Due      int64             `json:"due_ms,omitempty"`
	Late     bool              `json:"late,omitempty"`
	SaleLost bool              `json:"sale_lost,omitempty"`

	isRevised bool
}

func newLineResult(l *stock.Item, names map[ledger.PartyID]string) lineResult {
	r := lineResult{
		Label: l.Label, Stock: l.Stock, Name: l.Name, Stone: l.Description, Report: l.Report, Price: l.Price.String(), Picture: l.HasPicture,
		State: l.State, Standing: l.Standing(), WithName: names[l.With], Due: max(l.Due.UnixMilli(), 0), Late: l.Late,
		SaleLost: l.LostSale != nil, isRevised: l.IsRevised(),
	}
	_ = json.Unmarshal([]byte(l.Details), &r.Details) // empty for an item that the book does not have
	if l.With != (ledger.PartyID{}) {
		r.With = l.With.String()
	}
	return r
}

// listedItem is what the ledger and the private book say of an item.
type listedItem struct {
	*format.ItemReport
	lineResult
	PartDetails []stock.PartDetail `json:"part_details"`
}

// newListedItem describes a line that has its Summary.
func newListedItem(l *stock.Item, names map[ledger.PartyID]string) listedItem {
	return listedItem{l.ItemReport(), newLineResult(l, names), l.Summary.PartDetails()}
}

// itemList is what list and find give. With -o json it is one object.
type itemList struct {
	By     string       `json:"by"`
	Party  string       `json:"party"`
	Items  []listedItem `json:"items"` // always empty, since print streams the items
	Totals stock.Totals `json:"totals"`
	Next   string       `json:"next_cursor,omitempty"`
	// FromBook says that the ledger could not be read, so the list is what the book knew last.
	FromBook bool `json:"from_book,omitempty"`

	shop  *shop.Service
	lines []*stock.Item
	ids   bool
}

func newItemList(a *cli.App, s *shop.Service, found *stock.List, by string, of ledger.PartyID) *itemList {
	isByNumber := by == byStock || by == bySearch // these lists have the same text for scripts
	return &itemList{
		By: by, Party: of.String(), Items: []listedItem{}, Totals: found.Totals, FromBook: a.IsFromBook, shop: s, lines: found.Items,
		ids: a.IDs || of != s.Party || a.ShowsIDs() && !isByNumber,
	}
}

// print prints r, which is l or embeds it.
func (l *itemList) print(a *cli.App, r cli.Result) error {
	if a.Output != "json" {
		return a.Print(r)
	}
	names := l.shop.Contacts()
	batches := slices.Collect(slices.Chunk(l.lines, listBatch))
	return jsonout.Stream(a.Out, r, batches, func(batch []*stock.Item) ([]listedItem, error) {
		lines, err := l.shop.Described(batch)
		if err = cmp.Or(err, a.Context().Err()); err != nil {
			return nil, err
		}
		items := make([]listedItem, len(lines))
		for i, line := range lines {
			items[i] = newListedItem(line, names)
		}
		return items, nil
	})
}

func (l *itemList) Text(w io.Writer) {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	if len(l.lines) > 0 {
		fmt.Fprintln(table, "NUMBER\tGOODS\tREPORT\tPRICE\tSTATE")
	}
	for _, line := range l.lines {
		what := line.What()
		if line.HasPicture {
			what += " [picture]"
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", numberOf(l.shop, line, l.ids), what,
			line.Report, words.OneLine(line.Price.String()), standingOf(line, l.ids))
	}
	table.Flush()
	fmt.Fprintln(w, totalsText(l.Totals, len(l.lines)))
}

func numberOf(s *shop.Service, l *stock.Item, ids bool) string {
	switch {
	case ids:
		return words.Join(" ", l.ID.String(), words.OneLine(l.Stock))
	case l.Stock == "":
		return s.ShortID(l.ID)
	}
	return l.Label
}

func standingOf(l *stock.Item, ids bool) string {
	if ids && l.With != (ledger.PartyID{}) {
		return l.Standing() + " (" + l.With.String() + ")"
	}
	return l.Standing()
}

func totalsText(t stock.Totals, shown int) string {
	text := telling.Count(t.Count, "item")
	if t.Micrograms > 0 {
		text += ", " + parse.FormatCarats(t.Micrograms) + " ct of loose stones"
	}
	if text = words.Join(", ", text, strings.Join(t.Prices, " + ")); t.Unpriced > 0 && len(t.Prices) > 0 {
		text += fmt.Sprintf(" (%d without a price)", t.Unpriced)
	}
	if t.Gone > 0 && (t.Micrograms > 0 || len(t.Prices) > 0) {
		text += fmt.Sprintf("; the sums leave out %d used up, set or gone", t.Gone)
	}
	if t.SaleLost > 0 {
		text += fmt.Sprintf("; the sums leave out %d with a lost sale", t.SaleLost)
	}
	if shown < t.Count {
		text += fmt.Sprintf("; the first %d are shown", shown)
	}
	return text
}
