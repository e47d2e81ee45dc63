package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
)

// CommitShipment is Commit for an action on a shipment. A terminal always asks, after it has printed what shown
// returns. shown may be nil.
func (c *Action) CommitShipment(a *App, shown func(*dealer.ShipmentPlan) Result, plan func(*dealer.Service) (*dealer.ShipmentPlan, error)) error {
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	approval := dealer.Approval{WaitFinal: a.WaitFinal}
	if approval.Key, err = a.RequestKey(c.requestID); err != nil {
		return err
	}
	if result, err := s.ReplayShipment(a.Context(), approval); result != nil || err != nil {
		return cmp.Or(err, printShipped(a, result))
	}
	if s, err = a.CopiedShop(); err != nil {
		return err
	}
	if isLockedOut(a.AfterOutput) { // nothing that this book notes would reach anybody
		return a.AfterOutput
	}
	p, err := plan(s)
	if err == nil {
		err = c.confirmShipment(a, p, shown)
	}
	if err != nil {
		// The same request, running at the same time, may be what stands in the way.
		if result, _ := s.ReplayShipment(a.Context(), approval); result != nil {
			return printShipped(a, result)
		}
		return err
	}
	approval.Accepted = p.Codes()
	result, err := s.CommitShipment(a.Context(), approval, p)
	if err == nil && len(result.Results) == 0 { // it took no node, so it has not failed for want of one
		a.AfterOutput = nil
	}
	return cmp.Or(err, printShipped(a, result))
}

func (c *Action) confirmShipment(a *App, p *dealer.ShipmentPlan, shown func(*dealer.ShipmentPlan) Result) error {
	if err := a.shop.Strict(p.Concerns); err != nil && c.strict {
		return err
	}
	if a.Interactive() && !c.Yes {
		var question strings.Builder
		if shown != nil {
			shown(p).Text(&question)
		}
		for _, w := range p.Warnings {
			fmt.Fprintln(&question, warningText(w))
		}
		return a.Confirm(question.String() + p.Question)
	}
	if at := slices.IndexFunc(p.Warnings, func(w dealer.Warning) bool { return !w.Routine }); at >= 0 && !c.Yes {
		w := p.Warnings[at]
		return &ExitError{Code: ExitLocal, Err: &fault.Error{Code: w.Code, Values: w.Values, Err: errors.New(w.Message)}, Hint: "Nothing was signed. To go on all the same, say --yes."}
	}
	for _, w := range p.Warnings {
		if w.Code != dealer.SaleWaits { // the result says so
			a.Warn(errors.New(warningText(w)))
		}
	}
	return nil
}

type shipped struct {
	Shipment string               `json:"shipment,omitempty"`
	Done     string               `json:"done"`
	Events   []*Written           `json:"events"`
	Concerns []dealer.ItemConcern `json:"concerns"`
}

func printShipped(a *App, result *dealer.ShipmentResult) error {
	if result == nil {
		return nil
	}
	r := shipped{Shipment: result.Shipment, Done: result.Text, Events: []*Written{}}
	r.Concerns = append([]dealer.ItemConcern{}, result.Concerns...)
	for _, event := range result.Results {
		w := a.Written(event.Receipt, event.Proof, event.Text)
		w.Item = event.Item.String()
		w.Concerns = event.Concerns
		r.Events = append(r.Events, w)
	}
	return a.Print(r)
}

func (r shipped) Text(w io.Writer) {
	fmt.Fprintln(w, r.Done)
	if len(r.Events) == 0 {
		return
	}
	if r.Events[0].Duplicate {
		fmt.Fprintln(w, "This was recorded before; nothing was added.")
	}
	if final := r.Events[len(r.Events)-1].Final; final != nil {
		fmt.Fprintf(w, "  final  %s\n", final)
	}
}
