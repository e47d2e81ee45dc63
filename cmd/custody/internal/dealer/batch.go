package dealer

import (
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Batch is all that one Operation would sign.
type Batch struct {
	Plans    []*Plan
	Action   *Action // nil unless the plans are one step for a person
	Warnings []Warning
	Concerns []ItemConcern
}

// One returns the batch of a plan, or the planner's error.
func One(p *Plan, err error) (*Batch, error) { return Several([]*Plan{p}, err) }

// Several returns the batch of plans, or the planner's error.
func Several(plans []*Plan, err error) (*Batch, error) {
	if err != nil {
		return nil, err
	}
	b := &Batch{Plans: plans}
	for _, p := range plans {
		b.Warnings = append(b.Warnings, p.Warnings...)
		b.Concerns = append(b.Concerns, p.Concerns...)
	}
	return b, nil
}

// Planned returns an Operation.Plan for plans that exist already.
func Planned(plans ...*Plan) func() (*Batch, error) {
	return func() (*Batch, error) { return Several(plans, nil) }
}

// NeedsDraft reports whether the batch is one event that others sign too.
func (b *Batch) NeedsDraft() bool { return len(b.Plans) == 1 && b.Plans[0].NeedsDraft() }

// CodedWarning is a warning for programs. It has no sentence: results are stored, and would keep a deleted name.
type CodedWarning struct {
	Code    fault.Code   `json:"code"`
	Field   string       `json:"field,omitzero"`
	Concern summary.Code `json:"concern,omitzero"`
	Routine bool         `json:"routine"`
}

// Coded returns the warning for programs.
func (w Warning) Coded() CodedWarning {
	c := CodedWarning{Code: w.Code, Field: w.Field, Routine: w.Routine}
	if w.Concern != nil {
		c.Concern = w.Concern.Code
	}
	return c
}

// Err returns the error of a warning that was not accepted.
func (w Warning) Err() error {
	return &fault.Error{Code: w.Code, Values: w.Values, Err: errors.New(w.Message)}
}

func coded(warnings []Warning) (all []CodedWarning) {
	for _, w := range warnings {
		all = append(all, w.Coded())
	}
	return all
}
