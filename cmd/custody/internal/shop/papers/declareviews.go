package papers

import (
	"context"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// views caches the state of items, from the book or else from a node. It is safe for concurrent use.
type views struct {
	core  *core.Core
	known sync.Map // of *custodyv1.ItemView, by item
}

// loadStanding reads from the book where many items are and who has them, and returns each one once. It leaves out
// their descriptions, which take most of the memory.
func (v *views) loadStanding(ids []ledger.ItemID) (goods []book.Copy, _ error) {
	standings, err := v.core.Book.Standings(ids)
	if err != nil {
		return nil, err
	}
	seen := make(map[ledger.ItemID]bool, len(ids))
	for _, id := range ids {
		if seen[id] {
			continue
		}
		seen[id] = true
		standing, inBook := standings[id]
		if inBook {
			v.known.Store(id, standing.View)
		}
		goods = append(goods, book.Copy{ID: id, Place: standing.Place, View: standing.View})
	}
	return goods, nil
}

// reset forgets all but the views of some rows.
func (v *views) reset(rows []*book.Row) {
	v.known.Clear()
	for _, row := range rows {
		v.known.Store(row.ID, row.View)
	}
}

// get returns nil for an item that the business may not see.
func (v *views) get(ctx context.Context, id ledger.ItemID) (*custodyv1.ItemView, error) {
	if view, ok := v.known.Load(id); ok {
		return view.(*custodyv1.ItemView), nil
	}
	rows, err := v.core.Book.Rows(book.WithID(id))
	if err != nil {
		return nil, err
	}
	if len(rows) > 0 && rows[0].View != nil {
		v.known.Store(id, rows[0].View)
		return rows[0].View, nil
	}
	response, err := v.core.Client.GetItem(ctx, id, client.Linearizable)
	if err != nil && !wire.RefusedFor(err, client.ReasonNotFound) {
		return nil, err
	}
	v.known.Store(id, response.GetItem())
	return response.GetItem(), nil
}

// around returns the pieces that an item is set in, and the view of the outermost one or else its own.
func (v *views) around(ctx context.Context, id ledger.ItemID) (pieces []ledger.ItemID, _ *custodyv1.ItemView, _ error) {
	for {
		view, err := v.get(ctx, id)
		if len(view.GetWithin()) == 0 || len(pieces) > wire.NestingMax {
			return pieces, view, err
		}
		id = wire.ItemID(view.Within)
		pieces = append(pieces, id)
	}
}

// tree returns the views of an item and of what is set in it.
func (v *views) tree(ctx context.Context, id ledger.ItemID, depth int) (*records.Record, error) {
	view, err := v.get(ctx, id)
	f := &records.Record{Copy: book.Copy{ID: id, View: view}}
	if err != nil || depth == wire.NestingMax {
		return f, err
	}
	for _, child := range view.GetMatter().GetChildren() {
		part, err := v.tree(ctx, wire.ItemID(child), depth+1)
		if err != nil {
			return nil, err
		}
		f.Parts = append(f.Parts, part)
	}
	return f, nil
}
