package transfer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// family is a set of items whose histories depend on each other, or that are deliveries of one product.
type family struct {
	items     []ledger.ItemID
	entries   []client.Entry // in the ledger's order
	stock     []*book.Row    // the items that are still owned, without set ones
	restocked bool
}

// readFamilies returns the families of the goods that a business owns, oldest first.
func readFamilies(ctx context.Context, s *core.Core, rows map[ledger.ItemID]*book.Row) (all []*family, _ error) {
	deliveries, err := s.Holdings.Products()
	if err != nil {
		return nil, err
	}
	g := graph{histories: map[ledger.ItemID][]client.Entry{}, links: map[ledger.ItemID][]ledger.ItemID{}}
	var stock []ledger.ItemID
	for id, row := range rows {
		if deliveries.IsRestocked(id) {
			g.link(id, deliveries.Product(id))
		}
		if isOwned(s, row) && len(row.View.Within) == 0 {
			stock = append(stock, id)
		}
	}
	if err := g.read(ctx, s.Client, stock); err != nil {
		return nil, err
	}
	slices.SortFunc(stock, func(a, b ledger.ItemID) int {
		return cmp.Or(cmp.Compare(rows[a].View.RegisteredIndex, rows[b].View.RegisteredIndex), bytes.Compare(a[:], b[:]))
	})
	families := map[ledger.ItemID]*family{}
	for _, id := range stock {
		if families[id] == nil {
			all = append(all, g.collect(id, families))
		}
		f := families[id]
		f.stock = append(f.stock, rows[id])
		f.restocked = f.restocked || deliveries.IsRestocked(id)
	}
	return all, nil
}

func isOwned(s *core.Core, row *book.Row) bool {
	return row != nil && row.View.GetStatus() == custodyv1.ItemStatus_ITEM_STATUS_LIVE && s.Owns(row.View)
}

type graph struct {
	histories map[ledger.ItemID][]client.Entry
	links     map[ledger.ItemID][]ledger.ItemID
}

func (g graph) link(a, b ledger.ItemID) {
	if a != b {
		g.links[a] = append(g.links[a], b)
		g.links[b] = append(g.links[b], a)
	}
}

// read fetches the histories of items, and of all items that are linked to them.
func (g graph) read(ctx context.Context, c *client.Client, items []ledger.ItemID) error {
	linked := map[uint64]bool{}
	for len(items) > 0 {
		found := make([][]client.Entry, len(items))
		err := meter.Each(ctx, "Reading your own records", len(items), func(ctx context.Context, i int) error {
			for entry, err := range c.History(ctx, items[i], client.Linearizable) {
				if err != nil && !errors.Is(err, client.ErrPartial) { // it ends at a sale
					return err
				} else if err == nil {
					found[i] = append(found[i], entry)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		next := map[ledger.ItemID]bool{}
		for i, id := range items {
			g.histories[id] = found[i]
			for _, entry := range found[i] {
				if !linked[entry.Index] {
					linked[entry.Index] = true
					for _, other := range entry.Event.Touches() {
						g.link(id, other)
					}
				}
			}
			for _, other := range g.links[id] {
				next[other] = true
			}
		}
		items = slices.DeleteFunc(slices.Collect(maps.Keys(next)), func(id ledger.ItemID) bool {
			_, read := g.histories[id]
			return read
		})
	}
	return nil
}

// collect returns the family of an item, and adds its members to families.
func (g graph) collect(first ledger.ItemID, families map[ledger.ItemID]*family) *family {
	f := &family{items: []ledger.ItemID{first}}
	families[first] = f
	for i := 0; i < len(f.items); i++ {
		f.entries = append(f.entries, g.histories[f.items[i]]...)
		for _, other := range g.links[f.items[i]] {
			if families[other] == nil {
				families[other] = f
				f.items = append(f.items, other)
			}
		}
	}
	slices.SortFunc(f.entries, func(a, b client.Entry) int { return cmp.Compare(a.Index, b.Index) })
	f.entries = slices.CompactFunc(f.entries, func(a, b client.Entry) bool { return a.Index == b.Index })
	return f
}
