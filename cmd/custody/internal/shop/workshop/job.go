package workshop

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	weighed    = custodyv1.MassBasis_MASS_BASIS_WEIGHED
	calculated = custodyv1.MassBasis_MASS_BASIS_CALCULATED
	metal      = custodyv1.Material_MATERIAL_METAL
	finished   = custodyv1.Form_FORM_PIECE
)

// Pick is goods from stock.
type Pick struct {
	Item ledger.ItemID
	Take *custodyv1.Portion // nil for all
}

// Supplies is what goes into a job.
type Supplies struct {
	Picks []Pick
	Add   []string // what is not in stock, in lines for stocklist.ParseBill
}

// job collects the events of one task at the bench, which are recorded together.
type job struct {
	*Service
	plan    *planning.Plan
	steps   []*planning.Plan
	sources []*stock.Item // from stock, besides the plan's own item
	resold  []*stock.Item // those that enter a customer's piece without their record
	loose   []*goods      // what the job leaves besides its product
	notes   []string
	numbers map[string]int // how many part numbers were given, by stock number
	work    book.Work      // see finishTask
	edits   []book.Edit
}

// goods is an item as it is after the job's steps so far. It may not exist yet.
type goods struct {
	*custodyv1.MatterView
	ref    *custodyv1.ItemRef
	line   *stock.Item
	label  business.Label
	sealed string
}

// startJob starts a job on an item.
func (s *Service) startJob(ctx context.Context, t stock.Target) (*job, *goods, error) {
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, nil, err
	}
	return s.jobOf(ctx, p)
}

func (s *Service) jobOf(ctx context.Context, p *planning.Plan) (*job, *goods, error) {
	j := &job{Service: s, plan: p, numbers: map[string]int{}}
	if err := j.checkAtBench(ctx, p.Goods); err != nil {
		return nil, nil, err
	}
	g, err := j.goodsOf(p.Goods)
	g.ref = p.Ref()
	return j, g, err
}

// startOnPiece starts a job on a piece. Of several equal ones it takes one.
func (s *Service) startOnPiece(ctx context.Context, t stock.Target) (*job, *goods, error) {
	j, piece, err := s.startJob(ctx, t)
	switch {
	case err != nil:
		return nil, nil, err
	case piece.Form != finished:
		return nil, nil, fault.New(fault.Invalid, "", "%s is loose goods; this is for a finished piece, so choose a piece", piece.line.Title())
	case piece.Count > 1:
		j.notes = append(j.notes, fmt.Sprintf("That is one of the %d pieces of %s; the others stay as they are.",
			piece.Count, piece.line.Label))
		_, piece, err = j.split(piece, &custodyv1.Portion{Count: 1}, calculated)
	}
	return j, piece, err
}

func (j *job) checkAtBench(ctx context.Context, l *stock.Item) error {
	if reason := records.Blocked(l.Raw().View, records.Altering); reason != "" {
		return j.core.Stock.Explain(ctx, l.ID, &client.Refused{Reason: reason, Message: l.Status()})
	}
	if !l.MayWork() && l.State != stock.InRepair {
		return fault.New(fault.Invalid, "", "%s is neither in your stock nor with you for work: %s", l.Title(), l.Status())
	}
	return nil
}

func (j *job) goodsOf(l *stock.Item) (*goods, error) {
	label, labelErr := j.labelOf(l.ID)
	sealed, err := book.Sealed.Get(j.book, l.ID)
	ref := &custodyv1.ItemRef{Item: l.ID[:], Prev: l.Raw().View.Prev}
	return &goods{MatterView: proto.CloneOf(l.Raw().View.Matter), ref: ref, line: l, label: label, sealed: sealed}, cmp.Or(labelErr, err)
}

// child returns an item that is set in the job's piece.
func (j *job) child(ctx context.Context, item ledger.ItemID) (*goods, error) {
	p, err := j.core.StartPlan(ctx, stock.Target{Item: item})
	if err != nil {
		return nil, err
	}
	p.Goods.Raw().View.Within = nil
	if reason := records.Blocked(p.Goods.Raw().View, records.Altering); reason != "" {
		return nil, j.core.Stock.Explain(ctx, item, &client.Refused{Reason: reason, Message: p.Goods.Status()})
	}
	return j.goodsOf(p.Goods)
}

// source reads further goods from stock.
func (j *job) source(ctx context.Context, item ledger.ItemID) (*goods, error) {
	p, err := j.core.StartPlan(ctx, stock.Target{Item: item})
	if err != nil {
		return nil, err
	}
	if item == j.plan.Item || slices.ContainsFunc(j.sources, func(l *stock.Item) bool { return l.ID == item }) {
		return nil, fault.New(business.NamedTwice, "", "%s is named twice; name it once, with all that goes in", p.Goods.Title())
	}
	if err := j.checkAtBench(ctx, p.Goods); err != nil {
		return nil, err
	}
	j.sources = append(j.sources, p.Goods)
	return j.goodsOf(p.Goods)
}

// startOnPicks starts a job that joins goods of one owner, and returns them whole.
func (s *Service) startOnPicks(ctx context.Context, picks []Pick) (*job, []*goods, error) {
	if len(picks) == 0 {
		return nil, nil, fault.New(fault.Missing, "", "no item is named; say which goods went in")
	}
	j, first, err := s.startJob(ctx, stock.Target{Item: picks[0].Item})
	if err != nil {
		return nil, nil, err
	}
	all := []*goods{first}
	for _, pick := range picks[1:] {
		g, err := j.source(ctx, pick.Item)
		if err != nil {
			return nil, nil, err
		}
		if g.line.State != first.line.State {
			return nil, nil, errOwnersDiffer(first, g)
		}
		all = append(all, g)
	}
	return j, all, nil
}

func errOwnersDiffer(a, b *goods) error {
	return fault.New(fault.Invalid, "", "%s and %s have different owners, so they cannot be joined; "+
		"sell the one to the other's owner first, or describe it as not from stock", a.line.Label, b.line.Label)
}

func (j *job) record(body proto.Message) *planning.Plan {
	step := planning.NewPlan(body)
	j.steps = append(j.steps, step)
	return step
}

// rework records work on a piece.
func (j *job) rework(piece *goods, body *custodyv1.Transform) *planning.Plan {
	body.Process = custodyv1.Process_PROCESS_REWORK
	body.Inputs = slices.Insert(body.Inputs, 0, piece.ref)
	return j.record(body)
}

// made returns an output of a step that works on from, and has the book label it.
func made(step *planning.Plan, index int, from *goods, label business.Label) *goods {
	outputs := step.Body().(*custodyv1.Transform).Outputs
	o := outputs[index]
	if step.Change().Labels == nil {
		step.Change().Labels = make([]business.Label, len(outputs))
	}
	step.Change().Labels[index] = label
	m := &custodyv1.MatterView{
		Material: o.Material, Form: o.Form, Nature: o.Nature, Stage: o.Stage, Species: o.Description.GetSpecies(),
		Micrograms: o.Mass.GetMicrograms(), Basis: o.Mass.GetBasis(), Count: o.Count, CountBasis: o.CountBasis,
		EqualPieces: o.EqualPieces, Composition: o.Composition, Treatments: from.Treatments,
	}
	if o.Form == finished {
		m.Bill = billOfSome(from.MatterView, max(o.Count, 1))
		m.BillIncomplete = from.BillIncomplete
	}
	view := &custodyv1.ItemView{Matter: m, Output: o}
	row := &book.Row{Copy: records.Unregistered(book.GoodsOf(view)), Private: book.Private{Name: label.Name}}
	row.View = view
	l := stock.Sketch(label.Stock, row)
	l.State = from.line.State
	return &goods{MatterView: m, ref: step.Output(index), line: l, label: label, sealed: from.sealed}
}

// nextNumber is like PartNumber, and also skips the numbers that the job has given.
func (j *job) nextNumber(stock string) (string, error) {
	j.numbers[stock]++
	numbers, err := j.PartNumbers(stock, j.numbers[stock])
	return numbers[len(numbers)-1], err
}

// finish words the plan, and adds the concerns of the goods.
func (j *job) finish(ctx context.Context, verb, past, what string, products ...*goods) (*planning.Plan, error) {
	p := j.plan
	p.SayOf(verb, past, what)
	if len(j.loose) > 0 {
		lead := "Into your stock: "
		if p.Goods.State != stock.InStock {
			lead = "Still the owner's, to be handed back: "
		}
		j.notes = append(j.notes, lead+titles(j.loose)+".")
	}
	if len(j.notes) > 0 {
		p.Note(strings.Join(j.notes, " "))
	}
	for _, g := range slices.Concat(products, j.loose) {
		p.Products = append(p.Products, wire.ItemID(g.ref.Item))
	}
	p.SetSteps(j.steps...)
	p.SetInputs(p.Goods.Raw().View)
	for _, l := range j.sources {
		p.SetInputs(append(p.Inputs(), l.Raw().View)...)
	}
	p.Warn(planning.ForGood)
	if err := j.core.Planner.CheckGoods(ctx, p, j.sources...); err != nil {
		return nil, err
	}
	for _, l := range j.resold {
		if l.IsStopped() {
			return nil, fault.New(planning.GoodsStopped, "", "%s has a stop, which a customer's piece would not show; use other goods", l.Title())
		}
	}
	return p, nil
}

func titles(all []*goods, more ...string) string {
	var names []string
	for _, g := range all {
		names = append(names, g.line.Title())
	}
	return telling.List(append(names, more...), "and")
}

// parseAdditions reads typed material, and checks that the rules in force can record it.
func (j *job) parseAdditions(ctx context.Context, texts []string) ([]*custodyv1.BillLine, error) {
	lines, err := typedgoods.ParseBill("add", texts)
	if err != nil {
		return nil, err
	}
	for _, line := range lines {
		if len(line.Origin) > 0 {
			return nil, fault.New(fault.Invalid, "add", "what is not from stock has no origin; add it to your stock first, with its origin")
		}
	}
	return lines, nil
}
