package dealer

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file keeps a large stock in memory, and reads again only what book.Changes names.
// What it returns is shared, and is never changed afterwards.

// shelf has the many items that nothing is happening to.
type shelf struct {
	serial uint64
	lines  []shelfLine // sorted
}

type shelfLine struct {
	*Line
	text func() string // for searches
}

func (s *Service) readShelf() (shelf, error) {
	s.reading.Lock()
	defer s.reading.Unlock()
	changes, err := s.Book.ChangesSince(s.shelf.serial)
	if err != nil || changes.Serial == s.shelf.serial {
		return s.shelf, err
	}
	rows, err := s.Book.Rows(changes.Select(book.In(book.Shelf).Brief()))
	if err != nil {
		return shelf{}, err
	}
	n, lines := s.Namer(), Unchanged(s.shelf.lines, changes, func(l shelfLine) ledger.ItemID { return l.ID })
	n.private = nil // they change without the item
	n.queued = nil
	for _, row := range rows {
		l := n.Line(row)
		lines = append(lines, shelfLine{l, sync.OnceValue(func() string { return textOf(l) })})
	}
	s.shelf = shelf{changes.Serial, MergeTail(lines, len(rows), func(a, b shelfLine) int { return ByNumber(a.Line, b.Line) })}
	return s.shelf, nil
}

// Unchanged returns a copy of the values whose items have not changed.
func Unchanged[T any](values []T, changes book.Changes, itemOf func(T) ledger.ItemID) []T {
	if changes.All {
		return nil
	}
	changed := map[ledger.ItemID]bool{}
	for _, item := range changes.Items {
		changed[item] = true
	}
	return slices.DeleteFunc(slices.Clone(values), func(v T) bool { return changed[itemOf(v)] })
}

// MergeTail sorts values of which all but the last count are sorted.
func MergeTail[T any](values []T, count int, compare func(a, b T) int) []T {
	head, tail := values[:len(values)-count], values[len(values)-count:]
	slices.SortFunc(tail, compare)
	merged := make([]T, 0, len(values))
	for _, v := range tail {
		at, _ := slices.BinarySearchFunc(head, v, compare)
		merged, head = append(append(merged, head[:at]...), v), head[at:]
	}
	return append(merged, head...)
}

// purchaseCache has all purchases, in the order of the ledger.
type purchaseCache struct {
	serial uint64
	trades []cachedTrade
}

type cachedTrade struct {
	*book.Trade
	text func() string // for searches
}

// readPurchases must be called with s.reading held.
func (s *Service) readPurchases() ([]cachedTrade, error) {
	changes, err := s.Book.ChangesSince(s.purchases.serial)
	if err != nil || changes.Serial == s.purchases.serial {
		return s.purchases.trades, err
	}
	changed, err := s.Book.ChangedTrades(changes, book.Purchases)
	if err != nil {
		return nil, err
	}
	trades := Unchanged(s.purchases.trades, changes, func(t cachedTrade) ledger.ItemID { return t.Item })
	for i := range changed {
		t := &changed[i]
		trades = append(trades, cachedTrade{t, sync.OnceValue(func() string { return textOfTrade(t) })})
	}
	s.purchases = purchaseCache{changes.Serial, MergeTail(trades, len(changed), func(a, b cachedTrade) int {
		return cmp.Or(cmp.Compare(a.Entry, b.Entry), slices.Compare(a.Event[:], b.Event[:]))
	})}
	return s.purchases.trades, nil
}

// tableCache has what the stock table shows beside each line.
type tableCache struct {
	serial uint64
	facts  map[ledger.ItemID]tableFacts
}

func (s *Service) readTableFacts() (map[ledger.ItemID]tableFacts, error) {
	s.reading.Lock()
	defer s.reading.Unlock()
	changes, err := s.Book.ChangesSince(s.table.serial)
	if err != nil || changes.Serial == s.table.serial {
		return s.table.facts, err
	}
	purchases, err := s.readPurchases()
	if err != nil {
		return nil, err
	}
	latest := make(map[ledger.ItemID]book.Trade, len(purchases))
	for _, p := range purchases {
		latest[p.Item] = *p.Trade
	}
	inherited, err := s.InheritedPurchases(latest)
	if err != nil {
		return nil, err
	}
	maps.Copy(latest, inherited)
	n, facts := s.Namer(), make(map[ledger.ItemID]tableFacts, len(s.table.facts))
	for item, f := range s.table.facts {
		facts[item] = tableFacts{Kind: f.Kind, Mass: f.Mass, Count: f.Count}
	}
	for item, p := range latest {
		if p.WithMember() {
			p.Name = n.PartyName(p.Partner)
		}
		f := facts[item]
		f.Supplier, f.Invoice, f.Bought = p.Name, p.Invoice, p.At
		facts[item] = f
	}
	err = s.Book.Goods(changes.Select(book.In(book.Shelf)), func(item ledger.ItemID, g *custodyv1.ItemRegister) {
		f := facts[item]
		f.setGoods(g)
		facts[item] = f
	})
	if err == nil {
		s.table = tableCache{changes.Serial, facts}
	}
	return facts, err
}

// Preload reads the stock into memory, so that the first list or search is as quick as the next.
func (s *Service) Preload() error {
	_, err := s.Table(TableQuery{Query: Query{Text: "a", Past: true, Limit: 1}})
	return err
}

// ShelfLines returns the goods that nothing is happening to. The lines are shared and brief.
func (s *Service) ShelfLines() ([]*Line, error) {
	shelf, err := s.readShelf()
	n := s.Namer()
	lines := make([]*Line, 0, len(shelf.lines))
	for _, l := range shelf.lines {
		if line := n.lessQueued(l.Line); line.State != Gone {
			lines = append(lines, line)
		}
	}
	return lines, err
}

// AllPurchases returns the purchases in the order of the ledger. The trades are shared.
func (s *Service) AllPurchases() ([]*book.Trade, error) {
	s.reading.Lock()
	defer s.reading.Unlock()
	cached, err := s.readPurchases()
	all := make([]*book.Trade, len(cached))
	for i, t := range cached {
		all[i] = t.Trade
	}
	return all, err
}
