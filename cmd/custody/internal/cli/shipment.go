package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
)

// CommitShipment is Commit for an action on a shipment. A terminal always asks, after it has printed what shown
// returns. shown may be nil.
func (c *Action) CommitShipment(
	a *App, shown func(*shipping.ShipmentPlan) Result, plan func(*shop.Service) (*shipping.ShipmentPlan, error),
) error {
	done, err := c.ExecuteShipment(a, shown, plan)
	if err != nil {
		return err
	}
	if len(done.Results) == 0 && (done.Planned == nil || len(done.Planned.Plans) == 0) {
		a.AfterOutput = nil // it takes no node, so it has not failed for want of one
	}
	if a.DryRun {
		return a.Print(NewPreview(done))
	}
	return printShipped(a, done)
}

// ExecuteShipment is CommitShipment without the output.
func (c *Action) ExecuteShipment(
	a *App, shown func(*shipping.ShipmentPlan) Result, plan func(*shop.Service) (*shipping.ShipmentPlan, error),
) (outbox.Outcome, error) {
	s, op, err := c.operation(a)
	if err != nil {
		return outbox.Outcome{}, err
	}
	op.Plan = func() (*planning.Batch, error) {
		a.synced = a.synced && !c.TakesPart // the lot may have got a new id while this command waited
		if _, err := a.CopiedShop(); err != nil {
			return nil, err
		}
		if isLockedOut(a.AfterOutput) { // nothing that this book notes would reach anybody
			return nil, a.AfterOutput
		}
		return shipping.OfShipment(plan(s))
	}
	op.Decide = func(b *planning.Batch) error { return c.confirmShipment(a, shipping.PlanOf(b), shown) }
	return s.Execute(a.Context(), op)
}

func (c *Action) confirmShipment(a *App, p *shipping.ShipmentPlan, shown func(*shipping.ShipmentPlan) Result) error {
	if c.asks(a) {
		if a.DryRun {
			return nil
		}
		var question strings.Builder
		if shown != nil {
			shown(p).Text(&question)
		}
		for _, w := range p.Warnings {
			fmt.Fprintln(&question, warningText(w))
		}
		return a.Confirm(question.String() + p.Question)
	}
	if at := slices.IndexFunc(p.Warnings, func(w business.Warning) bool { return !w.Routine }); at >= 0 && !c.Yes {
		return &ExitError{Code: ExitLocal, Err: p.Warnings[at].Err(), Hint: "Nothing was signed. To go on all the same, say --yes."}
	}
	for _, w := range p.Warnings {
		if w.Code != retail.SaleWaits { // the result says so
			a.warnOf(w)
		}
	}
	return nil
}

type shipped struct {
	Shipment  string                  `json:"shipment,omitempty"`
	Done      string                  `json:"done"`
	Duplicate bool                    `json:"duplicate,omitempty"`
	Events    []*Written              `json:"events"`
	Concerns  []stock.ItemConcern     `json:"concerns"`
	Warnings  []business.CodedWarning `json:"warnings"`
}

func printShipped(a *App, result outbox.Outcome) error {
	r := shipped{Shipment: result.Shipment, Done: result.Text, Duplicate: result.Duplicate, Events: []*Written{}}
	r.Concerns = append([]stock.ItemConcern{}, result.Concerns...)
	r.Warnings = append([]business.CodedWarning{}, result.Warnings...)
	for _, event := range result.Results {
		w := a.Executed(event, event.Text)
		w.Item = event.Item.String()
		r.Events = append(r.Events, w)
	}
	return a.Print(r)
}

func (r shipped) Text(w io.Writer) {
	fmt.Fprintln(w, r.Done)
	if r.Duplicate {
		fmt.Fprintln(w, "This was recorded before; nothing was added.")
	}
	if len(r.Events) == 0 {
		return
	}
	if last := r.Events[len(r.Events)-1]; last.ShowsProof() {
		fmt.Fprintf(w, "  final  %s\n", last.Final)
	}
}

// RunBatch is Run for one item whose batch has a planning.Action. It asks and prints as for a shipment.
func (c *Action) RunBatch(a *App, item string, plan func(*shop.Service, stock.Target) (*planning.Batch, error)) error {
	return c.CommitBatch(a, func(s *shop.Service) (*planning.Batch, error) {
		t, err := c.Target(a, item, c.Prefer...)
		if err != nil {
			return nil, err
		}
		return plan(s, t)
	})
}

// CommitBatch is RunBatch for a planner that finds its goods itself.
func (c *Action) CommitBatch(a *App, plan func(*shop.Service) (*planning.Batch, error)) error {
	s, op, err := c.operation(a)
	if err != nil {
		return err
	}
	op.Plan = func() (*planning.Batch, error) { return plan(s) }
	op.Decide = func(b *planning.Batch) error {
		warnings := slices.DeleteFunc(slices.Clone(b.Warnings), func(w business.Warning) bool { return w.Code == planning.Irreversible })
		return c.confirmShipment(a, &shipping.ShipmentPlan{Question: b.Action.Question, Warnings: warnings}, nil)
	}
	done, err := s.Execute(a.Context(), op)
	if err != nil || a.DryRun {
		return a.Show(NewPreview(done), err)
	}
	return printShipped(a, done)
}
