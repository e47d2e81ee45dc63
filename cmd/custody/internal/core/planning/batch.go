package planning

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
)

// Batch is all that one outbox.Operation would sign.
type Batch struct {
	Plans    []*Plan
	Action   *Action // nil unless the plans are one step for a person
	Warnings []business.Warning
	Concerns []stock.ItemConcern
}

// One returns the batch of a plan, or the planner's error.
func One(p *Plan, err error) (*Batch, error) { return Several([]*Plan{p}, err) }

// Several returns the batch of plans, or the planner's error.
func Several(plans []*Plan, err error) (*Batch, error) {
	if err != nil {
		return nil, err
	}
	b := &Batch{Plans: plans}
	for _, d := range Decisions(plans) {
		b.Warnings = append(b.Warnings, d.Warnings...)
	}
	for _, p := range plans {
		b.Concerns = append(b.Concerns, p.Concerns...)
	}
	return b, nil
}

// Planned returns an Operation.Plan for plans that exist already.
func Planned(plans ...*Plan) func() (*Batch, error) {
	return func() (*Batch, error) { return Several(plans, nil) }
}

// Warn adds warnings that are about the request as a whole.
func (b *Batch) Warn(warnings ...business.Warning) {
	b.Warnings = append(b.Warnings, warnings...)
	if len(b.Plans) > 0 { // results and questions take their warnings from the plans
		b.Plans[0].Warnings = append(b.Plans[0].Warnings, warnings...)
	}
}

// NeedsDraft reports whether the batch is one event that others sign too.
func (b *Batch) NeedsDraft() bool { return len(b.Plans) == 1 && b.Plans[0].NeedsDraft() }
