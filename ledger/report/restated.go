package report

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// This file gives a report what revisions have changed, where the entries alone would tell something outdated.

const restatedText = "The record was corrected after the last entry shown here. The materials, weights and origins are " +
	"the corrected ones, from a signed summary. The history, the documents, any drawing and the bundle are from before."

// noteRestated flags an item whose values are not those of the entries. It replaces a caller's flag of that code.
func (r *Report) noteRestated(item *provenance.Item) {
	flag := Flag{FlagRestated, item.ID.String(), restatedText}
	isSame := func(f Flag) bool { return f.Code == flag.Code && f.Item == flag.Item }
	r.since = append(slices.DeleteFunc(r.since, isSame), flag)
}

// restatedItem returns a copy of an item with the values of a signed summary.
func restatedItem(item *provenance.Item, s *summary.Summary) *provenance.Item {
	restated := *item
	restated.Matter = s.Matter
	restated.HSCode = s.HSCode
	restated.Description = s.Description
	if len(s.Parts) == 1 && s.Parts[0].Matter.Form == s.Matter.Form {
		restated.Description = s.Parts[0].Description
	}
	restated.OutsideIDs = nil
	for _, number := range s.Numbers {
		restated.OutsideIDs = append(restated.OutsideIDs, provenance.OutsideID{OutsideID: number})
	}

	// The summary has these only in its route and its parts.
	restated.ProcessedIn, restated.CustomsOrigin, restated.ExportedFrom = "", "", ""
	restated.Fineness = 0
	restated.Declared = nil
	restated.Claims = nil
	return &restated
}

// restatedParts returns the parts of a signed summary. They have no history, and all belong to the item itself.
func restatedParts(item *provenance.Item, s *summary.Summary) (parts []provenance.Part) {
	for _, p := range s.Parts {
		part := provenance.Part{Item: item, Line: p.Line, Matter: p.Matter, Unlisted: p.Unlisted}
		for _, o := range p.Origins {
			c := provenance.Component{Level: o.Level, ProducerLevel: o.ProducerLevel, Basis: o.Word.Basis, Disputed: o.Disputed}
			c.Source = o.Source
			c.Micrograms = o.Micrograms
			part.Components = append(part.Components, c)
		}
		parts = append(parts, part)
	}
	return parts
}

// restate completes a component of restatedParts with what only its summary knows.
func (r *Component) restate(names telling.Names, o summary.Origin) {
	r.WhoSays = telling.WhoSaysOfOrigin(o)
	clauses := []string{names.Source(o.Source)}
	if r.WhoSays != "" {
		clauses = append(clauses, r.WhoSays)
	}
	if others := o.AlsoNamed().Countries; len(others) > 0 {
		clauses = append(clauses, "the record also names "+names.Countries(strings.Join(others, " "), "and"))
	}
	r.Text = strings.Join(clauses, "; ")
	r.addNamed(o)
}

// withoutAdopted returns parts whose origins are not disputed by a finding that a revision has put on the record.
func withoutAdopted(parts []provenance.Part, s *summary.Summary) []provenance.Part {
	if !slices.ContainsFunc(s.Concerns, summary.Concern.IsRestatement) {
		return parts
	}
	parts = slices.Clone(parts)
	for n, p := range parts {
		isDisputed := slices.ContainsFunc(s.Parts[n].Origins, func(o summary.Origin) bool { return o.Disputed })
		parts[n].Components = slices.Clone(p.Components)
		for k, c := range p.Components {
			parts[n].Components[k].Disputed = c.Disputed && isDisputed
		}
	}
	return parts
}
