package stocktake

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Sighting is a scan of the stock-take, with the goods that it stands for now.
type Sighting struct {
	book.Scan
	Line    *stock.Item // nil if the code names no item, or several
	Unknown string      // why Line is nil
	IsHere  bool        // the goods belong on the shelves now
	// Shelf has all deliveries of a stock number, which are counted together. Line is then the first.
	Shelf []*stock.Item
}

// shelfOf returns the deliveries of a stock number, or nil unless several items are in stock.
func (s *Service) shelfOf(code string) ([]*stock.Item, error) {
	if _, isTag := parse.Tag(code); isTag {
		return nil, nil
	}
	h, err := s.core.Holdings.Of(code)
	if err != nil || len(h.Shelf()) < 2 {
		return nil, err
	}
	return h.Shelf(), nil
}

// unsoldWeight leaves out the pieces whose sale waits for a node.
func unsoldWeight(l *stock.Item) uint64 {
	m := l.Raw().View.GetMatter()
	return money.Prorate(m.GetMicrograms(), uint64(holding.Pieces(l)), uint64(max(m.GetCount(), 1)))
}

// quantity returns what the book has of the goods.
func (s Sighting) quantity() (q book.Quantity) {
	if s.Shelf == nil {
		m := s.Line.Raw().View.GetMatter()
		return book.Quantity{Count: min(m.GetCount(), holding.Pieces(s.Line)), Micrograms: unsoldWeight(s.Line)}
	}
	for _, l := range s.Shelf {
		m := l.Raw().View.GetMatter()
		q.Micrograms += unsoldWeight(l)
		if m.GetForm() != custodyv1.Form_FORM_BULK {
			q.Count += holding.Pieces(l)
		}
	}
	return q
}

// Title names the goods, or else repeats the code.
func (s Sighting) Title() string {
	if s.Line == nil {
		return fmt.Sprintf("%.60s", s.Code)
	}
	if s.Shelf != nil {
		return s.Code + " (" + words.Join(", ", words.OneLine(s.Line.Name), "all deliveries") + ")"
	}
	return s.Line.Title()
}

// Surprise says why the goods should not have been found, or returns "".
func (s Sighting) Surprise() string {
	switch {
	case s.Line == nil:
		return s.Unknown
	case s.Line.IsReported():
		return s.Line.Standing()
	case !s.IsHere && !s.Expected:
		return whyAway(s.Line)
	}
	return ""
}

// IsLot reports whether the goods are several, or sold by weight, so that a scan does not say how much is there.
func (s Sighting) IsLot() bool {
	if s.Line == nil {
		return false
	}
	m := s.Line.Raw().View.GetMatter()
	return s.Shelf != nil || m.GetCount() > 1 || m.GetForm() == custodyv1.Form_FORM_BULK
}

// Differs reports whether the count was not what the book said at that moment. Later sales change nothing.
func (s Sighting) Differs() bool { return s.Counted != nil && *s.Counted != s.Recorded }

// Tally compares the count of a lot with the book, in words. It returns "" for a single thing.
func (s Sighting) Tally() string {
	if s.Line == nil || s.Counted == nil && !s.IsLot() {
		return ""
	}
	m := s.Line.Raw().View.GetMatter()
	text := func(q book.Quantity) string {
		var parts []string
		if q.Count > 0 {
			parts = append(parts, telling.Count(int(q.Count), "piece"))
		}
		if q.Micrograms > 0 {
			parts = append(parts, telling.TagWeight(q.Micrograms, m.GetMaterial()))
		}
		return cmp.Or(strings.Join(parts, " of "), "none")
	}
	switch {
	case s.Counted == nil:
		return "not counted; the book has " + text(s.quantity())
	case s.Differs():
		return "counted " + text(*s.Counted) + "; the book had " + text(s.Recorded)
	}
	return "counted " + text(*s.Counted) + ", as in the book"
}

// whyAway says where goods are that do not belong on the shelves.
func whyAway(l *stock.Item) string {
	if l.State == stock.Borrowed {
		return "sold to a customer; " + l.Status()
	}
	return l.Status()
}

// belongsHere reports whether the shop should have the goods on its shelves, whoever owns them.
func (s *Service) belongsHere(l *stock.Item) bool {
	switch l.State {
	case stock.InStock, stock.InRepair:
		return true
	case stock.Borrowed, stock.Waiting:
		return s.core.Holds(l.Raw().View) && fault.CodeOf(s.core.Stock.CheckNoWaitingSale(l.ID)) != stock.SoldAlready
	}
	return false
}

// linesHere returns what should be on the shelves. The lines may be brief.
func (s *Service) linesHere() ([]*stock.Item, error) {
	busy, busyErr := s.core.Stock.Items(book.In(book.Busy))
	shelf, err := s.core.Stock.Matching(stock.Query{State: stock.InStock, Brief: true})
	shelf = slices.DeleteFunc(shelf, func(l *stock.Item) bool { return l.Raw().Place != book.Shelf })
	lines := slices.DeleteFunc(busy, func(l *stock.Item) bool { return !s.belongsHere(l) })
	return append(lines, shelf...), cmp.Or(busyErr, err)
}

// AddScans notes codes as found on the shelves, and begins a stock-take if none is under way. A repeated code counts
// once; an unknown one is kept for the result. All are on disk when it returns. Nothing is signed.
// It returns how many of the latest Sightings the codes stand for.
func (s *Service) AddScans(codes ...string) (int, error) {
	var scans []book.Scan
	for _, code := range codes {
		if code = words.OneLine(code); code == "" {
			continue
		}
		code = strings.ToValidUTF8(code[:min(len(code), parse.ScanBytesMax)], "")
		shelf, err := s.shelfOf(code)
		if err != nil {
			return 0, err
		}
		switch l, err := s.core.Holdings.Scanned(code); {
		case shelf != nil:
			scans = append(scans, book.Scan{Code: code, Expected: true})
		case err == nil:
			scans = append(scans, book.Scan{Code: l.ID.String(), Expected: s.belongsHere(l)})
		case fault.CodeOf(err) == "":
			return 0, err
		default:
			scans = append(scans, book.Scan{Code: code})
		}
	}
	distinct := map[string]bool{}
	for _, scan := range scans {
		distinct[scan.Code] = true
	}
	return len(distinct), s.saveScans(scans)
}

// CountLot notes how much of a lot or parcel was found: a number such as 12, a weight such as 5g, or 0.24ct/12.
func (s *Service) CountLot(code, quantity string) error {
	code = words.OneLine(code)
	shelf, err := s.shelfOf(code)
	if err != nil {
		return err
	}
	var l *stock.Item
	if shelf != nil {
		l = shelf[0]
	} else {
		if l, err = s.core.Holdings.Scanned(code); err != nil {
			return err
		}
		code = l.ID.String()
	}
	var counted book.Quantity
	if quantity = strings.TrimSpace(quantity); quantity != "0" {
		part, err := workshop.ParseTake(quantity)
		if err != nil {
			return fault.At("count", err)
		}
		counted = book.Quantity{Count: part.Count, Micrograms: part.Micrograms}
	}
	m := l.Raw().View.GetMatter()
	recorded := Sighting{Line: l, Shelf: shelf}.quantity()
	if m.GetForm() != custodyv1.Form_FORM_BULK {
		recorded.Count = max(recorded.Count, 1)
	}
	switch {
	case counted.Count > 0 && recorded.Count == 0:
		return fault.New(fault.Invalid, "count", "%s is not counted: expected a weight, such as 5g or 0.5ct", l.Title())
	case counted.Micrograms > 0 && recorded.Micrograms == 0:
		return fault.New(fault.Invalid, "count", "%s has no recorded weight: expected a number, such as 12", l.Title())
	case counted.Micrograms == 0 && recorded.Count > 0: // only what was measured is compared
		recorded.Micrograms = 0
	case counted.Count == 0:
		recorded.Count = 0
	}
	return s.saveScans([]book.Scan{{Code: code, Expected: s.belongsHere(l), Counted: &counted, Recorded: recorded}})
}

func (s *Service) saveScans(scans []book.Scan) error {
	began, err := s.book.StockTakeBegan()
	if err != nil || len(scans) == 0 {
		return err
	}
	var expected []ledger.ItemID
	if began.IsZero() {
		lines, err := s.linesHere()
		if err != nil {
			return err
		}
		for _, l := range lines {
			expected = append(expected, l.ID)
		}
	}
	now := s.core.Now()
	return s.book.Update(func(t *book.Tx) error {
		t.BeginStockTake(now, expected)
		for _, scan := range scans {
			t.AddScan(scan)
		}
		return nil
	})
}

// UndoScan removes the scans of an item or of an unknown code.
func (s *Service) UndoScan(code string) error {
	seen, err := s.Sightings(-1)
	if err != nil {
		return err
	}
	meant, _ := s.core.Holdings.Scanned(code) // else only the same text is removed
	seen = slices.DeleteFunc(seen, func(one Sighting) bool {
		return one.Code != words.OneLine(code) && (meant == nil || one.Line == nil || one.Line.ID != meant.ID)
	})
	if len(seen) == 0 {
		return fault.New(fault.Invalid, "code", "%.60q is not among the scans; check the code", code)
	}
	return s.book.Update(func(t *book.Tx) error {
		for _, one := range seen {
			t.RemoveScan(one.Code)
		}
		return nil
	})
}

// ClearStockTake deletes all scans. The next one begins a new stock-take.
func (s *Service) ClearStockTake() error {
	return s.book.Update(func(t *book.Tx) error {
		t.ClearStockTake()
		return nil
	})
}

// Sightings returns up to limit scans, the latest first; a negative limit is none.
func (s *Service) Sightings(limit int) ([]Sighting, error) {
	scans, err := s.book.Scans(limit)
	if err != nil {
		return nil, err
	}
	var ids []ledger.ItemID
	for _, scan := range scans {
		if id, err := ledger.ParseItemID(scan.Code); err == nil {
			ids = append(ids, id)
		}
	}
	lines, err := s.core.Stock.Items(book.WithID(ids...))
	if err != nil {
		return nil, err
	}
	byCode := make(map[string]*stock.Item, len(lines))
	for _, l := range lines {
		byCode[l.ID.String()] = l
	}
	seen := make([]Sighting, len(scans))
	for i, scan := range scans {
		if seen[i], err = s.sighting(scan, byCode[scan.Code]); err != nil {
			return nil, err
		}
	}
	return seen, nil
}

// sighting follows a scanned item to its successor. Without an item it tries the code again: it may be registered by now.
func (s *Service) sighting(scan book.Scan, l *stock.Item) (_ Sighting, err error) {
	if l == nil {
		if shelf, err := s.shelfOf(scan.Code); shelf != nil {
			return Sighting{Scan: scan, Line: shelf[0], Shelf: shelf, IsHere: true}, err
		}
		switch l, err = s.core.Holdings.Scanned(scan.Code); {
		case fault.CodeOf(err) == business.UnknownItem:
			return Sighting{Scan: scan, Unknown: "unknown code" + stock.TypoHint(scan.Code)}, nil
		case fault.CodeOf(err) != "":
			return Sighting{Scan: scan, Unknown: err.Error()}, nil
		case err != nil:
			return Sighting{}, err
		}
	}
	now, err := s.core.Stock.CurrentRows([]*book.Row{l.Raw()})
	if len(now) == 1 && now[0].ID != l.ID {
		items, err := s.core.Stock.ItemsOf(now)
		if err != nil {
			return Sighting{}, err
		}
		l = items[0]
	}
	return Sighting{Scan: scan, Line: l, IsHere: s.belongsHere(l)}, err
}
