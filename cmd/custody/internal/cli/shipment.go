package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
)

// CommitShipment is Commit for a request about a shipment. A terminal always asks, after it has printed what shown
// returns. shown may be nil.
func (c *Action) CommitShipment(a *App, shown func(*shipping.ShipmentPlan) Result, read Reader) error {
	c.shown = shown
	done, err := c.ExecuteShipment(a, read)
	if err == nil && tookNoNode(done) {
		a.AfterOutput = nil
	}
	return c.show(a, done, err)
}

// ExecuteShipment is CommitShipment without the output.
func (c *Action) ExecuteShipment(a *App, read Reader) (outbox.Outcome, error) {
	return c.execute(a, func(s *shop.Service) (request.Request, error) {
		if err := a.syncShipments(); err != nil {
			return request.Request{}, err
		}
		return read(s)
	})
}

// syncShipments brings the book up to date, if a node answers.
func (a *App) syncShipments() error {
	if _, err := a.CopiedShop(); err != nil {
		return err
	}
	if isLockedOut(a.AfterOutput) { // nothing that this book notes would reach anybody
		return a.AfterOutput
	}
	return nil
}

// tookNoNode reports whether a request changes only the book, and so has not failed for want of a node.
func tookNoNode(done outbox.Outcome) bool {
	return len(done.Results) == 0 && (done.Planned == nil || len(done.Planned.Plans) == 0)
}

// confirmStep is confirm for a batch that is one step for a person, such as a shipment or a fix.
func (c *Action) confirmStep(a *App, b *planning.Batch) error {
	shipment, warnings := shipping.PlanOf(b), b.Warnings
	if shipment == nil { // the question says so
		warnings = slices.DeleteFunc(slices.Clone(warnings), func(w business.Warning) bool { return w.Code == planning.Irreversible })
	}
	if c.asks(a) {
		if a.DryRun {
			return nil
		}
		var question strings.Builder
		if c.shown != nil {
			c.shown(shipment).Text(&question)
		}
		for _, w := range warnings {
			fmt.Fprintln(&question, warningText(w))
		}
		return a.Confirm(question.String() + b.Action.Question)
	}
	return c.confirmUnasked(a, planning.Decision{Warnings: warnings})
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
