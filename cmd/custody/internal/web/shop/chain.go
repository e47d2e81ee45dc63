package shop

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// chainDrawing has a lane for each material. The owners that all lanes end with are drawn once.
type chainDrawing struct {
	Lanes  []lane
	Joined []chainStep
}

type lane struct {
	Material string
	Steps    []chainStep
}

// chainStep is an owner. The zero value is a gap in the record.
type chainStep struct{ Who, Where, Note string }

func drawChain(s *summary.Summary) (d chainDrawing) {
	for _, part := range s.Parts {
		for _, chain := range part.Chains {
			l := lane{telling.QualifiedNoun(part.Matter), chainSteps(chain)}
			if !slices.ContainsFunc(d.Lanes, func(o lane) bool { return o.Material == l.Material && slices.Equal(o.Steps, l.Steps) }) {
				d.Lanes = append(d.Lanes, l)
			}
		}
	}
	for len(d.Lanes) > 1 && d.endsAlike() {
		d.Joined = slices.Insert(d.Joined, 0, d.Lanes[0].last())
		for i, l := range d.Lanes {
			d.Lanes[i].Steps = l.Steps[:len(l.Steps)-1]
		}
	}
	return d
}

func (l lane) last() chainStep { return l.Steps[len(l.Steps)-1] }

func (d chainDrawing) endsAlike() bool {
	return !slices.ContainsFunc(d.Lanes, func(l lane) bool { return len(l.Steps) < 2 || l.last() != d.Lanes[0].last() })
}

func chainSteps(c summary.Chain) (steps []chainStep) {
	add := func(owners []summary.Owner, note string) {
		for _, o := range owners {
			steps = append(steps, chainStep{cmp.Or(o.Role, "owner"), telling.Country(o.Country), note})
		}
	}
	addSet := func(owners []summary.Owner, note string) {
		var names []string
		for _, o := range owners {
			names = append(names, telling.Chain(summary.Chain{Owners: []summary.Owner{o}}))
		}
		if len(names) > 0 {
			steps = append(steps, chainStep{"in no order", telling.List(names, "and"), note})
		}
	}
	if c.Gap {
		steps = append(steps, chainStep{})
	}
	if c.Earlier.Unordered {
		addSet(c.Earlier.Owners, "supplier's statement")
	} else {
		add(c.Earlier.Owners, "supplier's statement")
	}
	addSet(c.Pooled, "before it was mixed")
	add(c.Owners, "")
	return steps
}

// HasContent reports whether any material has had more than one known owner.
func (d chainDrawing) HasContent() bool {
	return slices.ContainsFunc(d.Lanes, func(l lane) bool {
		owners := slices.DeleteFunc(slices.Concat(l.Steps, d.Joined), func(s chainStep) bool { return s == chainStep{} })
		return len(owners) > 1
	})
}

// FitsAcross reports whether the lanes are short enough to run from left to right.
func (d chainDrawing) FitsAcross() bool {
	const stepsMax = 6
	return !slices.ContainsFunc(d.Lanes, func(l lane) bool { return len(l.Steps)+len(d.Joined) > stepsMax })
}
