package dealer

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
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
	Workable  bool // see Line.MayWork
	OrSold    bool // State also admits goods whose sale waits in the book
	InTrades  bool // suppliers, customers and invoices are searched too
	Past      bool // also what is gone or only offered; it implies InTrades
	// Offset and Limit cut out a page; a Limit of 0 is none.
	Offset, Limit int
	Brief         bool // lines may lack View and Goods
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
	Micrograms uint64   `json:"micrograms"`    // of loose stones and pearls
	Prices     []string `json:"prices"`        // a sum for each currency: "4500 EUR"
	Unpriced   int      `json:"unpriced"`      // lines that are in no sum
	Gone       int      `json:"gone,omitzero"` // lines that the weights and prices leave out
}

// Stock answers a query from the book's copy.
func (s *Service) Stock(q Query) (*Stock, error) {
	f, err := s.find(TableQuery{Query: q}, needTotals)
	if err != nil {
		return nil, err
	}
	lines, err := s.lines(f, q.Brief)
	return &Stock{Lines: lines, Totals: total(f.Sums, f.added).Totals, More: f.more}, err
}

// Described returns copies of lines, which may be brief, with their goods and summaries.
func (s *Service) Described(lines []*Line) (copies []*Line, err error) {
	var brief []ledger.ItemID
	for _, l := range lines {
		if l.View == nil {
			brief = append(brief, l.ID)
		}
	}
	rows, err := s.Book.RowsByID(brief)
	if err != nil {
		return nil, err
	}
	n := s.Builder()
	for _, l := range lines {
		switch row := rows[l.ID]; {
		case l.View != nil:
			copies = append(copies, new(*l))
		case row != nil: // another program may have dropped the item meanwhile
			whole := n.Line(row)
			whole.Label = l.Label
			copies = append(copies, whole)
		}
	}
	return copies, s.Describe(copies...)
}

// Matching is Stock without the totals.
func (s *Service) Matching(q Query) ([]*Line, error) {
	f, err := s.find(TableQuery{Query: q}, needPage)
	if err != nil {
		return nil, err
	}
	return s.lines(f, q.Brief)
}

func (q Query) admits(l *Line) bool {
	return (q.State == "" || q.State == l.State || q.OrSold && l.SaleWaits) && (q.With == ledger.PartyID{} || q.With == l.With) &&
		(!q.Late || l.Late) && (!q.Workable || l.MayWork()) && (q.marks() == 0 || l.marks()&q.marks() == q.marks())
}

// admitsShelf reports whether the query admits goods that nothing is happening to, if they have its marks.
func (q Query) admitsShelf() bool {
	return (q.State == "" || q.State == InStock) && !q.Late && q.With == ledger.PartyID{}
}

func (q Query) marks() (marks book.Marks) {
	if q.Contested {
		marks |= book.MarkToCheck
	}
	if q.Advised {
		marks |= book.MarkAdvised
	}
	return marks
}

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
