package dealer

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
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
	n, lines := s.namer(), unchanged(s.shelf.lines, changes, func(l shelfLine) ledger.ItemID { return l.ID })
	n.private = nil // they change without the item
	for _, row := range rows {
		l := n.line(row)
		lines = append(lines, shelfLine{l, sync.OnceValue(func() string { return textOf(l) })})
	}
	s.shelf = shelf{changes.Serial, mergeTail(lines, len(rows), func(a, b shelfLine) int { return byNumber(a.Line, b.Line) })}
	return s.shelf, nil
}

// unchanged returns a copy of the values whose items have not changed.
func unchanged[T any](values []T, changes book.Changes, itemOf func(T) ledger.ItemID) []T {
	if changes.All {
		return nil
	}
	changed := map[ledger.ItemID]bool{}
	for _, item := range changes.Items {
		changed[item] = true
	}
	return slices.DeleteFunc(slices.Clone(values), func(v T) bool { return changed[itemOf(v)] })
}

// mergeTail sorts values of which all but the last count are sorted.
func mergeTail[T any](values []T, count int, compare func(a, b T) int) []T {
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
	trades := unchanged(s.purchases.trades, changes, func(t cachedTrade) ledger.ItemID { return t.Item })
	for i := range changed {
		t := &changed[i]
		trades = append(trades, cachedTrade{t, sync.OnceValue(func() string { return textOfTrade(t) })})
	}
	s.purchases = purchaseCache{changes.Serial, mergeTail(trades, len(changed), func(a, b cachedTrade) int {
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
	inherited, err := s.inheritedPurchases(latest)
	if err != nil {
		return nil, err
	}
	maps.Copy(latest, inherited)
	n, facts := s.namer(), make(map[ledger.ItemID]tableFacts, len(s.table.facts))
	for item, f := range s.table.facts {
		facts[item] = tableFacts{Kind: f.Kind, Mass: f.Mass, Count: f.Count}
	}
	for item, p := range latest {
		if p.WithMember() {
			p.Name = n.party(p.Partner)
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

// materialCache has the materials of the business's own goods.
type materialCache struct {
	mu        sync.Mutex
	serial    uint64           // guarded by mu
	materials []cachedMaterial // guarded by mu; sorted
}

type cachedMaterial struct {
	*Material
	of       *Line // only what byNumber reads
	position int   // among those of its item
}

// allMaterials lists what the business's own goods are made of, by stock number. It asks no node.
func (s *Service) allMaterials() ([]cachedMaterial, error) {
	c := &s.materialCache
	c.mu.Lock()
	defer c.mu.Unlock()
	changes, err := s.Book.ChangesSince(c.serial)
	if err == nil && changes.Serial != c.serial {
		err = s.updateMaterials(c, changes)
	}
	return c.materials, err
}

// materials returns copies of those materials that suppliers are asked about.
func (s *Service) materials() ([]*Material, error) {
	all, err := s.allMaterials()
	if err != nil {
		return nil, err
	}
	values, copies := make([]Material, len(all)), make([]*Material, 0, len(all))
	for i, m := range all {
		if m.asked {
			values[i] = *m.Material
			copies = append(copies, &values[i])
		}
	}
	return copies, nil
}

func (s *Service) updateMaterials(c *materialCache, changes book.Changes) (err error) {
	if changes.All, err = s.reachesOthers(changes); err != nil {
		return err
	}
	lines, linesErr := s.lines(changes.Select(book.In(book.Shelf, book.Busy)))
	purchases, err := s.changedSupplierPurchases(changes)
	if err := cmp.Or(linesErr, err); err != nil {
		return err
	}
	lines = slices.DeleteFunc(lines, func(l *Line) bool { return !s.owns(l.View) })
	found, err := (&materialLister{Service: s, purchases: purchases}).list(lines)
	if err != nil {
		return err
	}
	keys := make(map[ledger.ItemID]*Line, len(lines))
	for _, l := range lines {
		key := &Line{}
		key.ID, key.Stock, key.Entry, keys[l.ID] = l.ID, l.Stock, l.Entry, key
	}
	all := unchanged(c.materials, changes, func(m cachedMaterial) ledger.ItemID { return m.Item })
	for i, m := range found {
		all = append(all, cachedMaterial{m, keys[m.Item], i})
	}
	c.serial = changes.Serial
	c.materials = mergeTail(all, len(found), func(a, b cachedMaterial) int { return cmp.Or(byNumber(a.of, b.of), a.position-b.position) })
	return nil
}

// reachesOthers reports whether changes can alter the materials of items that they do not name,
// or need the purchases of such items.
func (s *Service) reachesOthers(changes book.Changes) (bool, error) {
	if changes.All || changes.Notes {
		return true, nil
	}
	changed := map[ledger.ItemID]bool{}
	for _, item := range changes.Items {
		changed[item] = true
	}
	splits, splitsErr := s.Book.Splits()
	for part, split := range splits {
		if changed[part] || changed[split.From] {
			return true, nil
		}
	}
	rows, err := s.Book.Rows(book.WithID(changes.Items...))
	return slices.ContainsFunc(rows, func(row *book.Row) bool {
		isInOther := len(row.View.GetWithin()) > 0 && !changed[wire.ItemID(row.View.Within)]
		return isInOther || row.Place != book.Gone && len(row.View.GetMatter().GetChildren()) > 0
	}), cmp.Or(splitsErr, err)
}

// Preload reads the stock into memory, so that the first list or search is as quick as the next.
func (s *Service) Preload() error {
	_, err := s.Table(TableQuery{Query: Query{Text: "a", Past: true, Limit: 1}})
	return err
}
