package trade

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/term"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// stockTable is a list of items for a spreadsheet.
type stockTable struct {
	party   ledger.PartyID
	names   map[ledger.PartyID]string
	format  sheet.Format // of the last list that was imported
	rows    [][]string
	details []map[string]string // by row
}

func checkExport(a *cli.App, workbook bool, path string) error {
	if out, ok := a.Out.(*os.File); ok && workbook && path == "" && term.IsTerminal(int(out.Fd())) {
		return errors.New("a workbook cannot be shown here; name the file to write: custody list --xlsx stock.xlsx")
	}
	return cli.MustBeNew(path)
}

// exportList writes lines, oldest first, to a new file or to standard output.
func exportList(a *cli.App, s *dealer.Service, of ledger.PartyID, lines []*dealer.Line, workbook bool, path string) (err error) {
	t := &stockTable{party: of, names: a.Names()}
	if t.format, err = s.Book.LastFormat(); err != nil {
		return err
	}
	slices.SortStableFunc(lines, func(a, b *dealer.Line) int { return cmp.Compare(a.View.RegisteredIndex, b.View.RegisteredIndex) })
	for _, l := range lines {
		if err := t.add(l); err != nil {
			return fmt.Errorf("item %s in the private book: %w", l.ID, err)
		}
	}
	t.format.Workbook = workbook
	if path == "" {
		return t.write(a.Out)
	}
	if err := keyfile.Stream(path, 0o600, t.write); err != nil {
		return err
	}
	return a.Print(&exportedList{path, len(t.rows)})
}

type exportedList struct {
	File  string `json:"file"`
	Items int    `json:"items"`
}

func (e *exportedList) Text(w io.Writer) {
	fmt.Fprintf(w, "%s has %s.\n", e.File, telling.Count(e.Items, "item"))
}

// afterFacts are the columns between the goods and the details, as add fills them.
var afterFacts = []sheet.Column{
	{Header: "total price", Number: true}, {Header: "price per carat", Number: true}, {Header: "other price"}, {Header: "currency"},
	{Header: "customer"}, {Header: "registered on"}, {Header: "ledger state"}, {Header: "held by"}, {Header: "owned by"}, {Header: "due on"}, {Header: "ledger item"},
}

func (t *stockTable) add(item *dealer.Line) (err error) {
	id, view, goods := item.ID, item.View, item.Goods
	row := []string{item.Stock, item.Name}
	for _, fact := range format.Facts {
		row = append(row, fact.Of(goods))
	}
	var until uint64
	if len(view.Terms) > 0 {
		until = view.Terms[len(view.Terms)-1].UntilMs
	}
	row = append(append(row, priceCells(item.Price)...), item.Customer, day(view.RegisteredAtMs), strings.TrimPrefix(stateText(format.NewItemReport(view, goods)), ", "),
		t.who(view.Custody), t.who(view.GetTitle().GetManagingOwner()), day(until), id.String())
	for _, fact := range format.GoodsFacts {
		row = append(row, fact.Of(goods))
	}
	var details map[string]string
	err = json.Unmarshal([]byte(cmp.Or(item.Details, "{}")), &details)
	t.rows, t.details = append(t.rows, row), append(t.details, details)
	return err
}

var plainPrice = regexp.MustCompile(`^(\d+(?:\.\d+)?) ([A-Z]{3})(/ct)?$`)

// priceCells puts a price where a spreadsheet can add it up, if it is certain what it is the price of.
func priceCells(price string) []string {
	switch m := plainPrice.FindStringSubmatch(price); {
	case m == nil:
		return []string{"", "", price, ""}
	case m[3] == "":
		return []string{m[1], "", "", m[2]}
	default:
		return []string{"", m[1], "", m[2]}
	}
}

func day(ms uint64) string {
	if ms == 0 {
		return ""
	}
	return telling.Date(ms)
}

func (t *stockTable) who(holder *custodyv1.Holder) string {
	if bytes.Equal(holder.GetParty(), t.party[:]) {
		return "own"
	}
	party, _ := client.PartyOf(holder)
	if outside := holder.GetOutside(); outside != nil {
		return "a non-member in " + telling.Country(outside.Country)
	}
	return cmp.Or(t.names[party], party.String())
}

// write adds the other cells of the imported lists.
func (t *stockTable) write(w io.Writer) error {
	columns := []sheet.Column{{Header: "stock number"}, {Header: "name"}}
	for _, fact := range format.Facts {
		columns = append(columns, sheet.Column{Header: fact.Name, Number: fact.Number})
	}
	columns = append(columns, afterFacts...)
	for _, fact := range format.GoodsFacts {
		columns = append(columns, sheet.Column{Header: fact.Name, Number: fact.Number})
	}
	headers := map[string]string{}
	for _, details := range t.details {
		maps.Copy(headers, details)
	}
	for _, c := range columns[len(columns)-len(afterFacts)-len(format.GoodsFacts):] {
		delete(headers, c.Header) // of an export that was imported
	}
	for _, header := range slices.Sorted(maps.Keys(headers)) {
		for i := range t.rows {
			t.rows[i] = append(t.rows[i], t.details[i][header])
		}
		if stocklist.IsHeader(header) { // or an import would take it for the column of that name
			header += stocklist.AsListed
		}
		columns = append(columns, sheet.Column{Header: header})
	}
	return sheet.Write(w, t.format, columns, t.rows)
}
