package origin

import (
	"cmp"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
)

// materialCache has the materials of the business's own goods.
type materialCache struct {
	mu         sync.Mutex
	serial     uint64           // guarded by mu
	onVersion4 bool             // guarded by mu
	materials  []cachedMaterial // guarded by mu; sorted
}

type cachedMaterial struct {
	*Material
	of       *dealer.Line // only what ByNumber reads
	position int          // among those of its item
}

// allMaterials lists what the business's own goods are made of, by stock number. It asks no node.
func (s *Suppliers) allMaterials() ([]cachedMaterial, error) {
	c := &s.materialCache
	c.mu.Lock()
	defer c.mu.Unlock()
	changes, err := s.book.ChangesSince(c.serial)
	onVersion4 := s.recordsPast()
	changes.All = changes.All || c.onVersion4 != onVersion4
	if err == nil && (changes.Serial != c.serial || c.onVersion4 != onVersion4) {
		err = s.updateMaterials(c, changes, onVersion4)
	}
	return c.materials, err
}

// materials returns copies of those materials that suppliers are asked about.
func (s *Suppliers) Materials() ([]*Material, error) {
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

func (s *Suppliers) updateMaterials(c *materialCache, changes book.Changes, onVersion4 bool) (err error) {
	if changes.All, err = s.reachesOthers(changes); err != nil {
		return err
	}
	lines, linesErr := s.core.Lines(changes.Select(book.In(book.Shelf, book.Busy)))
	purchases, err := s.changedSupplierPurchases(changes)
	if err := cmp.Or(linesErr, err); err != nil {
		return err
	}
	lines = slices.DeleteFunc(lines, func(l *dealer.Line) bool { return !s.core.Owns(l.View) })
	lister := &materialLister{Suppliers: s, purchases: purchases, onVersion4: onVersion4}
	found, err := lister.list(lines)
	if err != nil {
		return err
	}
	keys := make(map[ledger.ItemID]*dealer.Line, len(lines))
	for _, l := range lines {
		key := &dealer.Line{}
		key.ID, key.Stock, key.Entry, keys[l.ID] = l.ID, l.Stock, l.Entry, key
	}
	all := dealer.Unchanged(c.materials, changes, func(m cachedMaterial) ledger.ItemID { return m.Item })
	for i, m := range found {
		all = append(all, cachedMaterial{m, keys[m.Item], i})
	}
	c.onVersion4 = onVersion4
	c.serial = changes.Serial
	c.materials = dealer.MergeTail(all, len(found), func(a, b cachedMaterial) int {
		return cmp.Or(dealer.ByNumber(a.of, b.of), a.position-b.position)
	})
	return nil
}

// reachesOthers reports whether changes can alter the materials of items that they do not name,
// or need the purchases of such items.
func (s *Suppliers) reachesOthers(changes book.Changes) (bool, error) {
	if changes.All || changes.Notes {
		return true, nil
	}
	changed := map[ledger.ItemID]bool{}
	for _, item := range changes.Items {
		changed[item] = true
	}
	splits, splitsErr := s.book.Splits()
	for part, split := range splits {
		if changed[part] || changed[split.From] {
			return true, nil
		}
	}
	rows, err := s.book.Rows(book.WithID(changes.Items...))
	return slices.ContainsFunc(rows, func(row *book.Row) bool {
		isInOther := len(row.View.GetWithin()) > 0 && !changed[wire.ItemID(row.View.Within)]
		return isInOther || row.Place != book.Gone && len(row.View.GetMatter().GetChildren()) > 0
	}), cmp.Or(splitsErr, err)
}
