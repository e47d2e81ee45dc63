package retail

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PlanOutwork plans giving an item, and others with it, to a setter or workshop that is no member.
func (s *Service) PlanOutwork(ctx context.Context, t stock.Target, with []ledger.ItemID, to Sale) (*planning.Plan, error) {
	plans, names, err := planEach(t, with, func(t stock.Target) (*planning.Plan, error) {
		return s.PlanRelease(ctx, t, custodyv1.OutsideReason_OUTSIDE_REASON_SERVICE, to)
	})
	if err != nil {
		return nil, err
	}
	p := plans[0]
	p.Then(plans[1:]...)
	what := names + " to " + words.OneLine(to.Customer)
	if !to.Due.IsZero() {
		what += " until " + s.core.Locale().Day(to.Due.UTC())
	}
	p.Title = "Give " + names + " to a setter"
	p.Question = "Give " + what + "?"
	p.Text = "Gave " + what + "."
	return p, nil
}

// planEach returns the plan of the target, followed by those of the other items, and the names of all.
// The first plan has the obstacle and the warnings of all.
func planEach(
	t stock.Target, others []ledger.ItemID, plan func(stock.Target) (*planning.Plan, error),
) (plans []*planning.Plan, names string, err error) {
	first, err := plan(t)
	if err != nil {
		return nil, "", err
	}
	plans = []*planning.Plan{first}
	titles := []string{first.Goods.Title()}
	for _, item := range others {
		if item == t.Item || slices.ContainsFunc(plans, func(p *planning.Plan) bool { return p.Item == item }) {
			continue
		}
		p, err := plan(stock.Target{Item: item})
		if err != nil {
			return nil, "", err
		}
		first.Adopt(p)
		plans = append(plans, p)
		titles = append(titles, p.Goods.Title())
	}
	return plans, telling.List(titles, "and"), nil
}

// planMadeOutside plans taking goods back as the one piece that a non-member has made of them.
func (s *Returns) planMadeOutside(ctx context.Context, t stock.Target, in TakingIn) (*planning.Plan, error) {
	steps, names, err := planEach(t, in.With, func(t stock.Target) (*planning.Plan, error) {
		p, err := s.PlanTakeBack(ctx, t, TakingIn{Identity: in.Identity, Exactly: true})
		if err == nil && s.core.SoldToCustomer(p.Goods.Raw().View) {
			err = fault.New(fault.Invalid, "with", "%s was sold, and is not with a setter; take it back by itself first", p.Goods.Title())
		}
		return p, err
	})
	if err != nil {
		return nil, err
	}
	back := steps[0]
	if back.Obstacle != nil {
		back.Then(steps[1:]...)
		return back, nil
	}
	work := workshop.Transformation{Process: custodyv1.Process_PROCESS_ASSEMBLE, Add: in.Add, Label: in.Label}
	for _, step := range steps {
		work.Items = append(work.Items, step.Item)
	}
	p, err := s.workshop.PlanTransform(ctx, work)
	if err != nil {
		return nil, err
	}
	p.First(steps...)
	p.Adopt(back)
	p.Warn(planning.ForGood)
	what := names + " back as one piece" + words.After(", with ", telling.List(in.Add, "and"))
	p.Question = "Take " + what + "?"
	p.Text = "Took " + what + "."
	if in.Mass == nil {
		return p, nil
	}
	body := p.Body().(*custodyv1.Transform)
	if body.Outputs[0].Mass == nil { // a part is not weighed, so there is nothing to compare with
		body.Outputs[0].Mass = in.Mass
		return p, nil
	}
	made := &custodyv1.ItemView{Matter: &custodyv1.MatterView{Micrograms: body.Outputs[0].Mass.Micrograms, Bill: body.Additions}}
	piece := weighedPiece{view: made, children: p.Inputs(), name: cmp.Or(words.OneLine(in.Stock), "The piece")}
	if piece.fitsScales(in.Mass) {
		p.Then(p.Step(&custodyv1.Reweigh{Item: &custodyv1.ItemRef{}, Mass: in.Mass}, ledger.ItemID{}))
		return p, nil
	}
	return p, s.addLoss(ctx, p, piece, in)
}

// ParseDue reads a due date as the end of that day.
func ParseDue(text string) (time.Time, error) {
	ms, err := parse.DayEnd(text)
	return time.UnixMilli(int64(ms)), err
}
