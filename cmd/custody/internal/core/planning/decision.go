package planning

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Decision is one question to a person. It is about one plan, or about all plans of a call of Combine.
type Decision struct {
	Question string
	Warnings []business.Warning
	Obstacle error // the first among the plans
}

// Combine makes consecutive plans one Decision. The remarks are sentences about all the plans, such as their total.
// They come before the plans' questions, and after the last result.
func Combine(plans []*Plan, remarks ...string) {
	plans[0].remarks = remarks
	for _, p := range plans[1:] {
		p.IsLaterPart = true
	}
	for _, remark := range remarks {
		plans[len(plans)-1].noteInResult(remark)
	}
}

// Decisions returns the questions that a person answers before the plans are signed.
func Decisions(plans []*Plan) (all []Decision) {
	for _, p := range plans {
		if p.IsLaterPart {
			all[len(all)-1].add(p)
			continue
		}
		question := words.Join(" ", strings.Join(p.remarks, " "), p.Question)
		all = append(all, Decision{Question: question, Warnings: slices.Clip(p.Warnings), Obstacle: p.Obstacle})
	}
	return all
}

// add includes a plan. A warning that several plans share is given once, but each item keeps its own concerns.
func (d *Decision) add(p *Plan) {
	d.Question = words.Join(" ", d.Question, p.Question)
	if d.Obstacle == nil {
		d.Obstacle = p.Obstacle
	}
	for _, w := range p.Warnings {
		isSame := func(earlier business.Warning) bool { return earlier.Code == w.Code && earlier.Message == w.Message }
		if w.Concern != nil || !slices.ContainsFunc(d.Warnings, isSame) {
			d.Warnings = append(d.Warnings, w)
		}
	}
}

// Questions returns the batch's questions, of which an Action has only one.
func (b *Batch) Questions() (all []string) {
	if b.Action != nil {
		return []string{b.Action.Question}
	}
	for _, d := range Decisions(b.Plans) {
		all = append(all, d.Question)
	}
	return all
}
