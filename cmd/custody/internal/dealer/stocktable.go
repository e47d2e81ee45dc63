package dealer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// GoodsKind is a broad class of goods.
type GoodsKind string

// The kinds.
const (
	Jewelry     GoodsKind = "jewelry"
	LooseStones GoodsKind = "stones" // and pearls
	Metal       GoodsKind = "metal"  // bars, grain and findings
)

func kindOf(g *custodyv1.ItemRegister) GoodsKind {
	switch {
	case g.Form == custodyv1.Form_FORM_PIECE:
		return Jewelry
	case telling.IsStone(g.Material):
		return LooseStones
	}
	return Metal
}

// TableQuery chooses and orders the rows of the stock table.
type TableQuery struct {
	Query
	Kind     GoodsKind
	Supplier string
	Items    []ledger.ItemID // if any, only these
	// Sort is number, goods, weight, supplier or price. Anything else keeps the order of a Stock.
	Sort       string
	Descending bool
}

// TableRow is a line with what the table shows beside it.
type TableRow struct {
	*Line
	tableFacts
}

type tableFacts struct {
	Kind     GoodsKind
	Mass     uint64 // micrograms; 0 if unknown
	Count    uint32
	Supplier string
	Invoice  string
	Bought   time.Time
}

// Weight returns the row's weight in the unit of its trade, or "" if it is unknown.
func (r TableRow) Weight() string {
	switch {
	case r.Mass == 0:
		return ""
	case r.Kind == LooseStones:
		return parse.FormatCarats(r.Mass) + " ct"
	}
	return telling.TagWeight(r.Mass, custodyv1.Material_MATERIAL_METAL)
}

// worth returns the row's price in all. A list may have given it for each of several.
func (r TableRow) worth() money.Price {
	if r.Price.Is(money.PerGram) {
		return r.Price.For(r.Count, r.Mass)
	}
	return r.Price.For(r.Count, r.Micrograms)
}

// Table is a page of the stock table.
type Table struct {
	Rows []TableRow
	// The rest is of all pages.
	Totals
	Metal      uint64 // micrograms of jewelry and metal
	Unweighed  int
	Gone       int      // rows that the weights and prices leave out
	HasPrivate bool     // a row has a warning that an Export leaves out
	Suppliers  []string // of the whole stock, sorted
}

// Table answers a query from the book's copy.
func (s *Service) Table(q TableQuery) (*Table, error) {
	lines, linesErr := s.Matching(q.Query)
	facts, factsErr := s.readTableFacts()
	if err := cmp.Or(linesErr, factsErr); err != nil {
		return nil, err
	}
	lines, err := s.withoutSplitLots(lines)
	if err != nil {
		return nil, err
	}
	ticked := map[ledger.ItemID]bool{}
	for _, item := range q.Items {
		ticked[item] = true
	}
	rows := make([]TableRow, 0, len(lines))
	suppliers := map[string]bool{}
	for _, l := range lines {
		row := TableRow{l, facts[l.ID]}
		if l.Goods != nil {
			row.setGoods(l.Goods)
		}
		suppliers[row.Supplier] = true
		if (q.Kind == "" || q.Kind == row.Kind) && (q.Supplier == "" || q.Supplier == row.Supplier) && (len(ticked) == 0 || ticked[l.ID]) {
			rows = append(rows, row)
		}
	}
	delete(suppliers, "")
	q.sort(rows)
	t := totalTable(rows, q.State == Gone)
	t.Suppliers = slices.Sorted(maps.Keys(suppliers))
	rows = rows[min(max(q.Offset, 0), len(rows)):]
	if q.Limit > 0 {
		rows = rows[:min(q.Limit, len(rows))]
	}
	shown := make([]*Line, len(rows))
	for i, row := range rows {
		shown[i] = row.Line
	}
	shown, err = s.completed(shown, q.Brief)
	for i, l := range shown {
		t.Rows = append(t.Rows, TableRow{l, rows[i].tableFacts})
	}
	return t, err
}

// withoutSplitLots drops the lots that were divided into other lines of the list.
func (s *Service) withoutSplitLots(lines []*Line) ([]*Line, error) {
	if !slices.ContainsFunc(lines, func(l *Line) bool { return l.State == Gone }) {
		return lines, nil
	}
	splits, err := s.Book.Splits()
	divided := map[ledger.ItemID]bool{}
	for _, l := range lines {
		if split, ok := splits[l.ID]; ok && split.Sent == 0 {
			divided[split.From] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(lines), func(l *Line) bool { return l.State == Gone && divided[l.ID] }), err
}

func (f *tableFacts) setGoods(g *custodyv1.ItemRegister) {
	f.Kind, f.Mass, f.Count = kindOf(g), g.Mass.GetMicrograms(), g.Count
}

// sortKey is what a row is sorted by. It is worked out once a row, since a sort compares each many times.
type sortKey struct {
	isEmpty      bool
	text, second string
	number       uint64
	position     int
}

// sort keeps rows without a value last, in either direction.
func (q TableQuery) sort(rows []TableRow) {
	keyOf := map[string]func(TableRow) sortKey{
		"number": func(r TableRow) sortKey { return sortKey{isEmpty: r.Stock == ""} },
		"goods":  func(r TableRow) sortKey { return sortKey{text: strings.ToLower(cmp.Or(r.Name, r.Stone))} },
		"weight": func(r TableRow) sortKey { return sortKey{isEmpty: r.Mass == 0, number: r.Mass} },
		"supplier": func(r TableRow) sortKey {
			return sortKey{isEmpty: r.Supplier == "", text: strings.ToLower(r.Supplier), second: strings.ToLower(r.Invoice)}
		},
		"price": func(r TableRow) sortKey {
			total := r.worth()
			if cents, ok := total.Cents(); ok {
				return sortKey{text: total.Currency(), number: cents}
			}
			return sortKey{isEmpty: true}
		},
	}[q.Sort]
	if keyOf == nil {
		return
	}
	unsorted, keys := slices.Clone(rows), make([]*sortKey, len(rows))
	for i, row := range rows {
		key := keyOf(row)
		key.position, keys[i] = i, &key
	}
	slices.SortFunc(keys, func(a, b *sortKey) int {
		order := cmp.Or(strings.Compare(a.text, b.text), strings.Compare(a.second, b.second), cmp.Compare(a.number, b.number))
		if q.Sort == "number" {
			order = ByNumber(unsorted[a.position].Line, unsorted[b.position].Line)
		}
		switch {
		case a.isEmpty && !b.isEmpty:
			return 1
		case b.isEmpty && !a.isEmpty:
			return -1
		case q.Descending:
			order = -order
		}
		return cmp.Or(order, a.position-b.position)
	})
	for i, key := range keys {
		rows[i] = unsorted[key.position]
	}
}

func totalTable(rows []TableRow, withGone bool) *Table {
	t := &Table{Totals: Totals{Count: len(rows)}}
	var sum money.Sum
	for _, r := range rows {
		t.HasPrivate = t.HasPrivate || slices.ContainsFunc(r.Shown(), summary.Concern.Private)
		if r.State == Gone && !withGone {
			t.Gone++
			continue
		}
		if r.Repair || !sum.Add(r.worth()) {
			t.Unpriced++
		}
		switch {
		case r.Repair:
		case r.Mass == 0:
			t.Unweighed++
		case r.Kind == LooseStones:
			t.Micrograms += r.Mass
		default:
			t.Metal += r.Mass
		}
	}
	t.Prices = sum.Texts()
	return t
}

// Summary returns the totals in words, each with what it leaves out.
func (t *Table) Summary() []string {
	parts := []string{telling.Count(t.Count, "line")}
	if t.Metal > 0 {
		parts = append(parts, telling.TagWeight(t.Metal, custodyv1.Material_MATERIAL_METAL)+" of jewelry and metal")
	}
	if t.Micrograms > 0 {
		parts = append(parts, parse.FormatCarats(t.Micrograms)+" ct of loose stones")
	}
	if t.Unweighed > 0 {
		parts = append(parts, fmt.Sprintf("%d not weighed", t.Unweighed))
	}
	if parts = append(parts, t.Prices...); t.Unpriced > 0 && len(t.Prices) > 0 {
		parts = append(parts, fmt.Sprintf("%d without a price", t.Unpriced))
	}
	if t.Gone > 0 {
		parts = append(parts, fmt.Sprintf("%d sold or gone, not in the totals", t.Gone))
	}
	return parts
}
