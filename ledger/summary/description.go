package summary

import (
	"cmp"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Grading says whose word the grades and the report number of a stone are.
type Grading struct {
	Grades Word `json:"grades"`
	Number Word `json:"number"`
	// Regraded means that a correction changed the grades, and that no report was filed on the present ones.
	Regraded bool `json:"regraded,omitempty"`
}

// GradingOf returns whose word a stone's grades and number are. A report supports the grades only if it was filed as
// describing this stone.
func GradingOf(stone provenance.Part) provenance.Grading {
	g := stone.Grading()
	if g.Report != nil && g.Report.Level(custodyv1.Claim_CLAIM_IDENTITY) == custodyv1.Evidence_EVIDENCE_UNSPECIFIED {
		g.Grades = provenance.Word{Basis: provenance.BasisSeller}
	}
	return g
}

// GradingWords is GradingOf without ids.
func GradingWords(stone provenance.Part) Grading {
	g := GradingOf(stone)
	return Grading{WordOf(g.Grades), WordOf(g.Number), g.Regraded}
}

// Correction is a correction of a description. Corrected origins are concerns instead.
type Correction struct {
	// Of names goods that went into the item, as MaterialOf does, or is "piece". It is empty for the item itself.
	Of      string  `json:"of,omitempty"`
	At      uint64  `json:"at_ms"`
	Changes Changes `json:"changes"`
}

// correctionsOf returns the corrections of an item and of what went into it, by entry.
func correctionsOf(item *provenance.Item, records []record) (list []Correction) {
	byEntry := map[uint64]Correction{}
	add := func(s stage) {
		if len(s.Corrections) == 0 {
			return
		}
		var of string
		if s.ID != item.ID {
			of = cmp.Or(MaterialOf(point{s.Item, s.left}.matter()), "piece")
		}
		for _, c := range s.Corrected() {
			changes := describedTraits(c.Before).changesTo(describedTraits(c.After))
			if !s.isLast() || s.IsPortion() {
				changes = changes.filter(isShared)
			}
			if len(changes) > 0 && (s.isLast() || c.Event.Index < s.left) {
				byEntry[c.Event.Index] = Correction{of, c.Event.RecordedAt, changes}
			}
		}
	}
	for _, r := range records {
		for _, s := range r.stages {
			add(s)
		}
	}
	for open := []*provenance.Item{item}; len(open) > 0; open = append(open[1:], open[0].Children...) {
		add(stage{Item: open[0], left: open[0].End()})
	}
	for _, index := range slices.Sorted(maps.Keys(byEntry)) {
		list = append(list, byEntry[index])
	}
	return list
}

func describedTraits(d provenance.Described) traits {
	return itemTraits(provenance.Record{Matter: rules.Matter{Form: custodyv1.Form_FORM_PIECE}, Described: d})
}
