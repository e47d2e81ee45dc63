package stock

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// buildListings is the RowBuilder of book.Listings. Only goods on the shelf have a row: how others stand depends on the
// clock and on other items.
func (s *Service) buildListings(items []ledger.ItemID) (func(*book.Tx), error) {
	rows, err := s.Book.Rows(book.WithID(items...).At(book.Shelf))
	if err != nil {
		return nil, err
	}
	n := s.Builder()
	n.private, n.queued = nil, nil
	lines := make([]*Item, len(rows))
	for i, row := range rows {
		lines[i] = n.Item(row)
	}
	table, err := s.tableRows(lines, true)
	if err != nil {
		return nil, err
	}
	if err := s.addPast(table); err != nil {
		return nil, err
	}
	listings := make([]*book.Listing, len(table))
	for i, row := range table {
		listings[i] = row.listing(true)
		if len(row.View.GetMatter().GetChildren()) > 0 && s.GemNames(row.Copy) != nil {
			listings[i].Specs = s.StoneIn(row.Item, telling.Tag{})
			listings[i].Words += business.Fold(listings[i].Specs)
		}
	}
	return func(t *book.Tx) {
		for _, l := range listings {
			t.SetListing(l)
		}
	}, err
}

// tableRows returns the rows of lines that are not brief, perhaps with what their trades say.
func (s *Service) tableRows(lines []*Item, withTrades bool) ([]TableRow, error) {
	rows := make([]TableRow, len(lines))
	items := make([]ledger.ItemID, len(lines))
	for i, l := range lines {
		rows[i] = TableRow{Item: l, Kind: kindOf(l.Goods), Mass: l.Goods.GetMass().GetMicrograms(), Count: l.Goods.GetCount()}
		items[i] = l.ID
	}
	if !withTrades || len(lines) == 0 {
		return rows, nil
	}
	trades, err := s.lineage.TradesBehind(items)
	if err != nil {
		return nil, err
	}
	n := s.Namer()
	own, latest := map[ledger.ItemID][]*book.Trade{}, map[ledger.ItemID]book.Trade{}
	for i, t := range trades {
		trades[i] = n.NamedTrade(t)
		if own[t.Item] = append(own[t.Item], &trades[i]); t.Purchase {
			latest[t.Item] = trades[i]
		}
	}
	inherited, err := s.lineage.InheritedPurchases(latest, items...)
	maps.Copy(latest, inherited)
	for i, item := range items {
		p := latest[item]
		rows[i].Supplier, rows[i].Invoice, rows[i].Bought, rows[i].trades = p.Name, p.Invoice, p.At, own[item]
	}
	return rows, err
}

// listing has Specs only with the words.
func (r TableRow) listing(withWords bool) *book.Listing {
	l := &book.Listing{
		Item: r.ID, Position: positionOf(r.Item), Kind: string(r.Kind), Mass: r.Mass, Stones: r.Micrograms, Supplier: r.Supplier,
		Number: parse.Key(r.Stock), Report: r.Report, Marks: r.marks(),
	}
	worth := r.worth()
	if cents, ok := worth.Cents(); ok {
		l.Currency, l.Cents = worth.Currency(), cents
	}
	key := func(isEmpty bool, parts ...[]byte) []byte { // rows without a value come last
		first := []byte{0}
		if isEmpty {
			first[0] = 1
		}
		return append(first, bytes.Join(parts, []byte{0})...)
	}
	lower := func(text string) []byte { return []byte(strings.ToLower(text)) }
	l.Keys = [book.OrdersCount][]byte{
		book.ByNumber:   key(r.Stock == "", NumberKey(&r.Row)),
		book.ByGoods:    key(false, lower(cmp.Or(r.Name, r.Stone))),
		book.ByWeight:   key(r.Mass == 0, binary.BigEndian.AppendUint64(nil, r.Mass)),
		book.BySupplier: key(r.Supplier == "", lower(r.Supplier), lower(r.Invoice)),
		book.ByPrice:    key(l.Currency == "", []byte(l.Currency), binary.BigEndian.AppendUint64(nil, l.Cents)),
	}
	if withWords {
		l.Specs = r.shortSpecs(telling.Tag{})
		l.Words, l.TradeWords = textOf(r.Item)+business.Fold(l.Specs)+business.Fold(r.countries...), business.Fold(r.Supplier, r.Invoice)+business.Fold(r.inputs...)
		for _, t := range r.trades {
			l.TradeWords += business.Fold(t.Name, t.Address, t.Invoice, t.Price.String(), t.Note)
		}
	}
	return l
}

func (l *Item) marks() (marks book.Marks) {
	if len(l.ToCheck()) > 0 {
		marks |= book.MarkToCheck
	}
	if !l.left && len(l.News()) > 0 {
		marks |= book.MarkAdvised
	}
	if slices.ContainsFunc(l.Shown(), summary.Concern.Private) {
		marks |= book.MarkPrivate
	}
	return marks
}

// worth returns the line's price in all. A list may have given it for each of several.
func (l *Item) worth() money.Price {
	return l.Price.For(l.View.GetMatter().GetCount(), book.PricedWeight(l.Price, &l.Row))
}

// positionOf returns bytes in the order of a Stock.
func positionOf(l *Item) []byte {
	const late, due, open, shelf, gone = 0, 1, 2, 3, 4
	var rank byte
	switch {
	case l.Late:
		rank = late
	case !l.Due.IsZero():
		rank = due
	case l.Place == book.Shelf:
		rank = shelf
	case l.State == Gone:
		rank = gone
	default:
		rank = open
	}
	return append(binary.BigEndian.AppendUint64([]byte{rank}, uint64(max(l.Due.UnixMilli(), 0))), NumberKey(&l.Row)...)
}

// NumberKey returns bytes in the order of ByNumber.
func NumberKey(r *book.Row) []byte {
	key := binary.BigEndian.AppendUint32(append([]byte(series(r.Stock)), 0), uint32(len(r.Stock)))
	return append(binary.BigEndian.AppendUint64(append(key, r.Stock...), r.Entry), r.ID[:]...)
}
