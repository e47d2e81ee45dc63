package workshop

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ErrWorkedSince means that the goods of a task are no longer where it left them.
var ErrWorkedSince = fault.New(fault.Invalid, "", "the piece or its parts were sold, sent or worked on since; undo that first")

// finishTask is like finish for a task on one item, which goes into the list of actions.
func (j *job) finishTask(ctx context.Context, verb, past, what string, on *goods, products ...*goods) (*planning.Plan, error) {
	j.work.Task = verb
	for _, g := range j.loose {
		j.work.Out = append(j.work.Out, wire.ItemID(g.ref.Item))
	}
	j.plan.LogWork(wire.ItemID(on.ref.Item), j.work, j.edits...)
	return j.finish(ctx, verb, past, what, products...)
}

// removedLines returns the lines that a piece had lost before the job.
func (s *Service) removedLines(piece *goods) (book.RemovedLines, error) {
	numbers, err := s.book.LineNumbers()
	return numbers.Removed(wire.ItemID(piece.ref.Item)), err
}

// PlanReversal returns the events that undo a task, and the weights that no such event can restore. A weight has the
// stable number of its line. The plan is nil if there are no events. linesRestated means that a restatement has already
// taken the added metal off the piece's bill.
func (s *Service) PlanReversal(ctx context.Context, item ledger.ItemID, w book.Work, linesRestated bool) (*planning.Plan, []book.Figure, error) {
	for _, id := range w.Out {
		if l, err := s.core.Stock.Item(id); err != nil || !l.MayWork() && l.State != stock.InRepair {
			return nil, nil, ErrWorkedSince
		}
	}
	if w.Apart {
		p, err := s.planRejoining(ctx, item, w.Out)
		return p, nil, err
	}
	p, err := s.core.StartPlan(ctx, stock.Target{Item: item})
	if err != nil {
		return nil, nil, err
	}
	j := &job{Service: s, plan: p}
	piece, err := j.goodsOf(p.Goods)
	if err != nil {
		return nil, nil, err
	}
	isSet := func(id ledger.ItemID) bool {
		return slices.ContainsFunc(piece.Children, func(child []byte) bool { return wire.ItemID(child) == id })
	}
	if p.Goods.Raw().View.Status != custodyv1.ItemStatus_ITEM_STATUS_LIVE || slices.ContainsFunc(w.In, func(id ledger.ItemID) bool { return !isSet(id) }) {
		return nil, nil, ErrWorkedSince
	}
	weights, stones, err := j.takeBackLines(piece, w.Lines)
	if err != nil {
		return nil, nil, err
	}
	if !linesRestated && len(weights)+len(stones) < len(w.Lines) {
		return nil, nil, ErrWorkedSince
	}
	if w.Lost.Field != "" {
		w.Lost.Item = cmp.Or(w.Lost.Item, item)
		weights = append(weights, w.Lost)
	}
	if len(w.In)+len(w.Out)+len(stones) == 0 {
		return nil, weights, nil
	}
	if j.checkAtBench(ctx, p.Goods) != nil {
		return nil, nil, ErrWorkedSince
	}
	if err := j.swapBack(ctx, piece, w, stones); err != nil {
		return nil, nil, err
	}
	p, err = j.finish(ctx, "Undo the work on", "Undid the work on", piece.name(), piece)
	return p, weights, err
}

// takeBackLines returns the present numbers of added stones. No rework takes any other line off a bill, so each
// such line gets a figure which says that the line is absent.
func (j *job) takeBackLines(piece *goods, added []uint32) (metals []book.Figure, stones []uint32, err error) {
	removed, err := j.removedLines(piece)
	for i, line := range piece.Bill {
		number := uint32(i + 1)
		switch m := telling.MatterOf(line); {
		case !slices.Contains(added, removed.Stable(number)):
		case telling.IsStone(line.Material):
			stones = append(stones, number)
		default:
			absent := summary.Change{Of: summary.MaterialOf(m), Field: summary.FieldWeight, Was: fmt.Sprint(m.Mass)}
			metals = append(metals, book.Figure{Item: j.plan.Item, Line: removed.Stable(number), Change: absent})
		}
	}
	return metals, stones, err
}

// swapBack sets in what came out, and then takes out what went in, so that the piece always has a part.
func (j *job) swapBack(ctx context.Context, piece *goods, w book.Work, stones []uint32) error {
	body := &custodyv1.Transform{}
	for _, id := range w.Out {
		g, err := j.source(ctx, id)
		if err != nil {
			return err
		}
		body.Inputs = append(body.Inputs, g.ref)
	}
	for _, id := range w.In {
		g, err := j.child(ctx, id)
		if err != nil {
			return err
		}
		body.Removed = append(body.Removed, g.ref)
	}
	if len(body.Inputs)+len(body.Removed) > 0 {
		j.rework(piece, body)
	}
	for _, line := range slices.Backward(stones) {
		j.rework(piece, &custodyv1.Transform{LineRemoval: &custodyv1.LineRemoval{BillLine: line}})
	}
	return nil
}

// planRejoining makes a piece of its parts again. The new item keeps the stock number, tag and purchase.
func (s *Service) planRejoining(ctx context.Context, piece ledger.ItemID, parts []ledger.ItemID) (*planning.Plan, error) {
	picks := make([]Pick, len(parts))
	for i, id := range parts {
		picks[i].Item = id
	}
	j, all, err := s.startOnPicks(ctx, picks)
	if err != nil {
		return nil, err
	}
	label, err := s.labelOf(piece)
	if err != nil {
		return nil, err
	}
	if err := s.core.CheckLabel(piece, label); err != nil {
		return nil, err
	}
	out := &custodyv1.Output{Form: finished, Mass: &custodyv1.Mass{Basis: calculated}}
	body := &custodyv1.Transform{Process: custodyv1.Process_PROCESS_ASSEMBLE, Outputs: []*custodyv1.Output{out}}
	for _, g := range all {
		body.Inputs = append(body.Inputs, g.ref)
		out.Mass.Micrograms += g.Micrograms
	}
	if slices.ContainsFunc(all, func(g *goods) bool { return g.Micrograms == 0 }) {
		out.Mass = nil
	}
	step := j.record(body)
	*step.Change() = planning.Change{OfOutput: true, IsRest: true, Continues: piece, Label: label}
	return j.finish(ctx, "Put together", "Put together", cmp.Or(label.Stock, "the piece"), &goods{ref: step.Output(0)})
}
