package undo

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (r *planner) takeApart(ctx context.Context, l *Line, p *planning.Plan) error {
	v := p.Goods.Raw().View
	if v.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED || len(v.Matter.GetChildren()) == 0 {
		return nil
	}
	reworked := slices.ContainsFunc(p.Record().History, func(e client.Entry) bool {
		body, _ := e.Event.Body.(*custodyv1.Transform)
		return body.GetProcess() == custodyv1.Process_PROCESS_REWORK
	})
	switch {
	case p.Goods.State != stock.InStock:
		return fault.New(UsedSince, "", "it is %s; undo this once it is in your own stock", p.Goods.Status())
	case reworked:
		return fault.New(UsedSince, "", "it was worked on since; take it apart instead")
	}
	if err := r.checkEnd(p.Goods); err != nil {
		return err
	}
	work := workshop.Transformation{Process: custodyv1.Process_PROCESS_DISASSEMBLE, Items: []ledger.ItemID{l.Item}}
	if slices.ContainsFunc(v.Matter.Bill, func(line *custodyv1.BillLine) bool { return line.Mass == nil || line.Metal != 0 }) {
		l.Caveat = "What was typed in lacks a weight or fineness, so it stays in stock as a mounting without a number."
		work.Process = custodyv1.Process_PROCESS_REWORK
		for _, child := range v.Matter.Children {
			work.Remove = append(work.Remove, wire.ItemID(child))
		}
	} else if len(v.Matter.Bill) > 0 {
		l.Caveat = "What was typed in, and did not come from stock, is written off."
	}
	p, err := r.workshop.PlanTransform(ctx, work)
	l.will("take it apart, and return its parts to stock", p)
	return err
}

// planPutBacks replaces the lines of splits by one for each lot, which returns the parts to what is left of it.
func (r *planner) planPutBacks(ctx context.Context, lines []*Line) (kept []*Line, err error) {
	if r.action.Kind != book.AssemblyAction && r.action.Kind != book.BenchAction {
		return lines, nil
	}
	restOf, err := r.core.Holdings.Rests()
	if err != nil {
		return nil, err
	}
	pending := map[ledger.ItemID]*Line{}
	parts := map[ledger.ItemID][]ledger.ItemID{}
	lotOf := batchLots(lines)
	var lots []*Line
	for _, l := range lines {
		if l.Was != book.Parted {
			if l.plan != nil {
				pending[l.Item] = l
			}
			kept = append(kept, l)
			continue
		}
		l.Item = cmp.Or(lotOf[l.Item], l.Item)
		for next, ok := restOf[l.Item]; ok; next, ok = restOf[next] {
			l.Item = next
		}
		if parts[l.Item] == nil {
			lots = append(lots, l)
		}
		for i := range l.step.Outputs {
			parts[l.Item] = append(parts[l.Item], ledger.NewItemID(l.Event, uint32(i)))
		}
	}
	for _, l := range lots {
		if err := l.stay(r.core.Reader(), r.putBack(ctx, l, parts[l.Item], pending)); err != nil {
			return nil, err
		}
		if l.Outcome != UndoneBefore {
			kept = append(kept, l)
		}
	}
	return kept, nil
}

// batchLots maps the outputs of an action's splits to their lots. A large run splits those outputs again.
func batchLots(lines []*Line) map[ledger.ItemID]ledger.ItemID {
	lotOf := map[ledger.ItemID]ledger.ItemID{}
	for _, l := range lines {
		for i := range l.step.Outputs {
			lotOf[ledger.NewItemID(l.Event, uint32(i))] = l.Item
		}
	}
	return lotOf
}

// putBack plans the return of those parts that are loose. It waits while some are in pieces that are pending.
func (r *planner) putBack(ctx context.Context, l *Line, parts []ledger.ItemID, pending map[ledger.ItemID]*Line) error {
	rows, err := r.book.RowsByID(append(parts, l.Item))
	if err != nil {
		return err
	}
	isFree := func(row *book.Row) bool {
		return row != nil && (row.Place == book.Shelf || pending[wire.ItemID(row.View.Within)] != nil)
	}
	lot := rows[l.Item]
	var free []*book.Row
	for _, id := range parts {
		switch part := rows[id]; {
		case id == l.Item || !isFree(part):
		case isFree(lot) && canRejoin(part, lot):
			free = append(free, part)
			l.waits = l.waits || part.Place != book.Shelf
		case part.Place != book.Shelf:
			piece := pending[wire.ItemID(part.View.Within)]
			piece.Caveat = words.Join(" ", piece.Caveat, "What came out of "+l.Stock+" keeps a number of its own.")
		}
	}
	if len(free) == 0 {
		return nil
	}
	var p *planning.Plan
	if l.waits = l.waits || lot.Place != book.Shelf; !l.waits {
		p, err = r.workshop.PlanPutBack(ctx, l.Item, free[:min(len(free), ledger.ChangeItemsMax-1)])
	}
	l.will("put back what was taken out", p)
	return err
}

// canRejoin reports whether a part can join a lot without changing what is said of either. The ledger joins no pieces,
// and would count two cuts of one bar as two bars.
func canRejoin(part, lot *book.Row) bool {
	g := lot.Goods
	if g.Form == custodyv1.Form_FORM_PIECE || g.Form == custodyv1.Form_FORM_PART && g.Count <= 1 {
		return false
	}
	return proto.Equal(part.Goods.Description, g.Description) &&
		len(part.Goods.OutsideIds)+len(part.Cached.Concerns.Adverse())+len(lot.Cached.Concerns.Adverse()) == 0
}
