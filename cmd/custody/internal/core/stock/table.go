package stock

import (
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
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

func kindOf(g Goods) GoodsKind {
	switch {
	case g.GetForm() == custodyv1.Form_FORM_PIECE:
		return Jewelry
	case telling.IsStone(g.GetMaterial()):
		return LooseStones
	}
	return Metal
}

// TableQuery chooses and orders the rows of the stock table.
type TableQuery struct {
	Query
	Kind, NotKind GoodsKind
	Supplier      string
	Items         []ledger.ItemID // if any, only these
	// Sort is number, goods, weight, supplier or price. Anything else keeps the order of a Stock.
	Sort       string
	Descending bool
}

var orders = map[string]book.Order{
	"number": book.ByNumber, "goods": book.ByGoods, "weight": book.ByWeight, "supplier": book.BySupplier, "price": book.ByPrice,
}

// TableRow is an item with what the table shows beside it.
type TableRow struct {
	*Item
	Kind     GoodsKind
	Mass     uint64 // micrograms; 0 if unknown
	Count    uint32
	Supplier string
	Invoice  string
	Bought   time.Time

	trades             []*book.Trade
	summarized, inputs []string // see addPast
	outOfTotals        bool
}

// Weight returns the row's weight in the unit of its trade, or "" if it is unknown.
func (r TableRow) Weight(tag telling.Tag) string {
	switch {
	case r.Mass == 0:
		return ""
	case r.Kind == LooseStones:
		return parse.FormatCarats(r.Mass) + " ct"
	}
	return tag.Weight(r.Mass, custodyv1.Material_MATERIAL_METAL, 1)
}

// Table is a page of the stock table.
type Table struct {
	Rows []TableRow
	// The rest is of all pages.
	Totals
	Metal      uint64 // micrograms of jewelry and metal
	Unweighed  int
	HasPrivate bool     // a row has a warning that an Export leaves out
	Suppliers  []string // of the whole stock, sorted
}

// Table answers a query from the book's copy. Its items are not brief.
func (s *Service) Table(q TableQuery) (*Table, error) {
	f, err := s.find(q, needTable)
	if err != nil {
		return nil, err
	}
	t := total(f.Sums, f.added)
	slices.Sort(f.Suppliers)
	t.Suppliers = slices.DeleteFunc(slices.Compact(f.Suppliers), func(name string) bool { return name == "" })
	items, err := s.itemsOfHits(f, false)
	if err == nil {
		t.Rows, err = s.tableRows(items, true)
	}
	return t, err
}

// soldWhole reports whether a list of past goods adds up a row that is gone. What was used up or set would count twice,
// and a lot that only a part was bought from was never the business's.
func (r TableRow) soldWhole() bool {
	sold := slices.ContainsFunc(r.trades, func(t *book.Trade) bool { return !t.Purchase })
	return sold && r.row.View.GetStatus() == custodyv1.ItemStatus_ITEM_STATUS_LIVE && len(r.row.View.GetWithin()) == 0
}

// total adds up weights and prices. Customers' repairs are in no sum, and neither are goods with a lost sale, which have
// left although the ledger shows them in stock.
func total(stored []book.Sums, rows []TableRow) *Table {
	t := &Table{Totals: Totals{Count: len(rows)}}
	var prices money.Sum
	weigh := func(kind GoodsKind, mass, stones uint64, unweighed int) {
		t.Micrograms += stones
		t.Unweighed += unweighed
		if kind != LooseStones {
			t.Metal += mass
		}
	}
	for _, sum := range stored {
		t.Count += sum.Count
		t.HasPrivate = t.HasPrivate || sum.HasPrivate
		weigh(GoodsKind(sum.Kind), sum.Mass, sum.Stones, sum.Unweighed)
		if sum.Currency == "" {
			t.Unpriced += sum.Count
		} else {
			prices.AddCents(sum.Currency, sum.Cents)
		}
	}
	for _, r := range rows {
		t.HasPrivate = t.HasPrivate || r.marks()&book.MarkPrivate != 0
		if r.outOfTotals {
			t.Gone++
			continue
		}
		if r.LostSale != nil {
			t.SaleLost++
			continue
		}
		if r.Repair || !prices.Add(r.worth()) {
			t.Unpriced++
		}
		if !r.Repair {
			weigh(r.Kind, r.Mass, r.Micrograms, int(1-min(r.Mass, 1)))
		}
	}
	t.Prices = prices.Texts()
	return t
}

// Summary returns the totals in words, each with what it leaves out.
func (t *Table) Summary(tag telling.Tag) []string {
	parts := []string{telling.Count(t.Count, "line")}
	if t.Metal > 0 {
		parts = append(parts, tag.Weight(t.Metal, custodyv1.Material_MATERIAL_METAL, 1)+" of jewelry and metal")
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
		parts = append(parts, fmt.Sprintf("%d sold, set or gone, not in the totals", t.Gone))
	}
	if t.SaleLost > 0 {
		parts = append(parts, fmt.Sprintf("%d with a lost sale, not in the totals", t.SaleLost))
	}
	return parts
}
