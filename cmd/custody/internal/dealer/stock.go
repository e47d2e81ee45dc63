package dealer

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
)

// Query chooses lines of the stock. The zero value is all that the shop holds or owns, except customers' repairs.
type Query struct {
	Text      string // words that must all be found: "0.7 oval", "AL-101", "north"
	State     State
	With      ledger.PartyID
	Late      bool
	Contested bool
	Advised   bool
	OrSold    bool // State also admits goods whose sale waits in the book
	Past      bool // also what is gone or only offered; customers and invoices are searched too
	// Offset and Limit cut out a page; a Limit of 0 is none.
	Offset, Limit int
	Brief         bool // lines may lack View and Goods
	Shared        bool // lines are as Matching returns them, which saves a copy of each; see Described
	// After, if set, orders the lines by id, and starts the page after this one. The usual order changes with time.
	After *ledger.ItemID
}

// Stock is a page of lines: the stock number searched for, then late ones, then what is due, then by stock number.
type Stock struct {
	Lines  []*Line
	Totals Totals // of all pages
	More   bool   // lines follow this page
}

// Totals adds lines up.
type Totals struct {
	Count      int      `json:"count"`
	Micrograms uint64   `json:"micrograms"` // of loose stones and pearls
	Prices     []string `json:"prices"`     // a sum for each currency: "4500 EUR"
	Unpriced   int      `json:"unpriced"`   // lines that are in no sum
}

// Stock answers a query from the book's copy.
func (s *Service) Stock(q Query) (*Stock, error) {
	lines, err := s.Matching(q)
	if err != nil {
		return nil, err
	}
	counted, err := s.withCounts(lines)
	if err != nil {
		return nil, err
	}
	page, more := q.page(lines)
	result := &Stock{Lines: page, Totals: Total(counted), More: more}
	if !q.Shared {
		result.Lines, err = s.completed(page, q.Brief)
	}
	return result, err
}

// withCounts returns lines in any order, completing those priced per piece or gram: a brief line has neither measure.
func (s *Service) withCounts(lines []*Line) ([]*Line, error) {
	var others, perPiece []*Line
	for _, l := range lines {
		if l.Price.Is(money.Each, money.PerGram) {
			perPiece = append(perPiece, l)
		} else {
			others = append(others, l)
		}
	}
	perPiece, err := s.completed(perPiece, false)
	return append(others, perPiece...), err
}

// completed returns copies of shared lines with their labels and, unless they may stay brief, their goods.
func (s *Service) completed(lines []*Line, stayBrief bool) (copies []*Line, err error) {
	brief := map[ledger.ItemID]*Line{}
	for _, shared := range lines {
		l := *shared
		l.Label = s.RowLabel(&l.Row)
		if copies = append(copies, &l); l.View == nil && !stayBrief {
			brief[l.ID] = &l
		}
	}
	rows, err := s.Book.Rows(book.WithID(slices.Collect(maps.Keys(brief))...))
	for _, row := range rows {
		brief[row.ID].Row = *row
	}
	return copies, err
}

// Described returns copies of lines, which may be brief, with their labels, goods and summaries.
func (s *Service) Described(lines []*Line) ([]*Line, error) {
	copies, err := s.completed(lines, false)
	if err != nil {
		return nil, err
	}
	for i, l := range copies {
		if l.Entry != lines[i].Entry || l.Cached.Stale != lines[i].Cached.Stale || l.Cached.At != lines[i].Cached.At {
			copies[i] = s.Namer().Line(&l.Row) // another program has synced meanwhile
		}
		copies[i].Label = cmp.Or(lines[i].Label, l.Label)
	}
	copies = slices.DeleteFunc(copies, func(l *Line) bool { return l.View == nil }) // or has dropped the item
	return copies, s.Describe(copies...)
}

// Matching returns all lines of a query. They are shared, may be brief, and have no labels.
func (s *Service) Matching(q Query) (lines []*Line, err error) {
	noted, err := s.NotedConcerns()
	if err != nil {
		return nil, err
	}
	if rows, err := s.byScan(q.Text); err != nil || len(rows) > 0 {
		isLeftOut := func(l *Line) bool { return !q.admits(l) || l.State == Gone && !q.Past && q.State != Gone }
		return slices.DeleteFunc(s.LinesOf(rows), isLeftOut), err
	}
	places := []book.Place{book.Busy}
	if q.Past || q.State == Gone || q.State == Waiting {
		places = append(places, book.Offered, book.Gone)
	}
	others, othersErr := s.Book.Rows(book.In(places...))
	shelf, shelfErr := s.readShelf()
	sales, salesErr := s.salesTexts(q)
	if err := cmp.Or(othersErr, shelfErr, salesErr); err != nil {
		return nil, err
	}
	n, wanted := s.Namer(), newSearch(q.Text)
	stockOnly := !q.Past && !q.Late && !q.Contested && q.State == "" && q.With == ledger.PartyID{}
	busy := make([]*Line, len(others))
	for i, row := range others {
		busy[i] = n.Line(row)
	}
	if q.OrSold {
		if err := s.hooks.MarkReserved(busy...); err != nil {
			return nil, err
		}
	}
	for _, l := range busy {
		if l.SaleWaits {
			l.nameCustomer()
		}
		if q.admits(l) && !(stockOnly && (l.Repair || l.State == Gone)) && (wanted == nil || wanted.finds(l, textOf(l)+sales[l.ID])) {
			lines = append(lines, l)
		}
	}
	slices.SortFunc(lines, Compare)
	var onShelf []*Line
	for _, l := range shelf.lines {
		if l.Line = n.lessQueued(l.Line); l.State == Gone && !q.Past && q.State != Gone {
			continue
		}
		if private := noted[l.ID]; private != nil {
			l.Line = new(*l.Line)
			l.Concerns = l.Concerns.With(private...)
		}
		if q.admits(l.Line) && (wanted == nil || wanted.finds(l.Line, l.text()+sales[l.ID])) {
			onShelf = append(onShelf, l.Line)
		}
	}
	at, _ := slices.BinarySearchFunc(lines, rankGone, func(l *Line, r int) int { return rank(l) - r })
	return exactFirst(slices.Insert(lines, at, onShelf...), q.Text), nil
}

// exactFirst moves the lines whose stock number is the text to the front.
func exactFirst(lines []*Line, text string) []*Line {
	key := parse.Key(text)
	if key == "" {
		return lines
	}
	var exact, rest []*Line
	for _, l := range lines {
		if parse.Key(l.Stock) == key {
			exact = append(exact, l)
		} else {
			rest = append(rest, l)
		}
	}
	return append(exact, rest...)
}

func (q Query) page(lines []*Line) (page []*Line, more bool) {
	if q.After != nil {
		lines = slices.DeleteFunc(slices.Clone(lines), func(l *Line) bool { return bytes.Compare(l.ID[:], q.After[:]) <= 0 })
		slices.SortFunc(lines, func(a, b *Line) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	}
	lines = lines[min(max(q.Offset, 0), len(lines)):]
	if q.Limit > 0 && q.Limit < len(lines) {
		return lines[:q.Limit], true
	}
	return lines, false
}

func (q Query) admits(l *Line) bool {
	return (q.State == "" || q.State == l.State || q.OrSold && l.SaleWaits) && (q.With == ledger.PartyID{} || q.With == l.With) &&
		(!q.Late || l.Late) && (!q.Contested || len(l.ToCheck()) > 0) && (!q.Advised || !l.left && len(l.News()) > 0)
}

// salesTexts returns what the trades of each item can be found by.
func (s *Service) salesTexts(q Query) (map[ledger.ItemID]string, error) {
	if !q.Past || q.Text == "" {
		return nil, nil
	}
	s.reading.Lock()
	defer s.reading.Unlock()
	purchases, purchasesErr := s.readPurchases()
	sales, err := s.Book.Trades(book.Sales)
	texts := make(map[ledger.ItemID]string, len(purchases))
	for _, p := range purchases {
		texts[p.Item] += p.text()
	}
	for _, sale := range sales {
		texts[sale.Item] += textOfTrade(&sale)
	}
	return texts, cmp.Or(purchasesErr, err)
}

func textOfTrade(t *book.Trade) string {
	return fold(t.Name, t.Address, t.Invoice, t.Price.String(), t.Note)
}

const (
	rankLate = iota
	rankDue
	rankOpen
	rankShelf
	rankGone
)

func rank(l *Line) int {
	switch {
	case l.Late:
		return rankLate
	case !l.Due.IsZero():
		return rankDue
	case l.State == Gone:
		return rankGone
	case l.Place == book.Shelf:
		return rankShelf
	}
	return rankOpen
}

// Compare is the order of a Stock.
func Compare(a, b *Line) int { return cmp.Or(rank(a)-rank(b), a.Due.Compare(b.Due), ByNumber(a, b)) }

// ByNumber puts A-9 before A-10.
func ByNumber(a, b *Line) int {
	if order := cmp.Or(strings.Compare(series(a.Stock), series(b.Stock)), len(a.Stock)-len(b.Stock), strings.Compare(a.Stock, b.Stock)); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(a.Entry, b.Entry), bytes.Compare(a.ID[:], b.ID[:]))
}

// series gives a stock number without the digits at its end.
func series(number string) string {
	end := len(number)
	for end > 0 && isDigit(number[end-1]) {
		end--
	}
	return number[:end]
}

// Total adds up weights and prices. Customers' repairs are in no sum.
func Total(lines []*Line) Totals {
	t := Totals{Count: len(lines)}
	var sum money.Sum
	for _, l := range lines {
		if l.Repair {
			t.Unpriced++
			continue
		}
		t.Micrograms += l.Micrograms
		if !sum.Add(l.Price.For(l.View.GetMatter().GetCount(), book.PricedWeight(l.Price, &l.Row))) {
			t.Unpriced++
		}
	}
	t.Prices = sum.Texts()
	return t
}
