package telling

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has the words for one origin: its place, its producer and its refiners. Every output builds on these
// functions. Declarations hash the results of Place, Source, RefinedBy and Refiner, so those results must not change.

// Place words the kind and countries of an origin: mined in Peru, harvested in Japan, recycled.
func (n Names) Place(o summary.Origin) string {
	n.harvested = o.Harvested
	kind := n.originKindName(o.Kind)
	switch {
	case o.Countries == "":
		return kind
	case o.Unknown():
		return kind + "; some of it from " + n.Countries(o.Countries, "or")
	}
	return kind + " in " + n.Countries(o.Countries, "or")
}

// Provenance is Place with the producer and the refiners: mined in Peru, produced by Example Mining.
func (n Names) Provenance(o summary.Origin) string {
	return joinClauses(append([]string{n.Place(o), ProducedBy(o.Producer)}, Refining(o)...))
}

// Source is Provenance for what a document or a correction states. A source may have names and no place.
func (n Names) Source(s rules.Source) string {
	o := summary.Origin{Source: s, Harvested: n.harvested}
	if s.Countries == "" && s.Kind == 0 {
		return joinClauses([]string{ProducedBy(s.Producer), StatedRefiner(s)})
	}
	o.Kind = cmp.Or(s.Kind, custodyv1.OriginKind_ORIGIN_KIND_MINED)
	return n.Provenance(o)
}

// Reported says when a later document reported an origin: "reported on 5 March 2026" or, of a signed summary,
// "reported in March 2026". It returns "" if none did.
func (n Names) Reported(o summary.Origin) string {
	switch {
	case o.ReportedAt != 0:
		return "reported on " + n.Date(o.ReportedAt)
	case o.Late:
		return "reported in " + Month(o.ReportedMonth) + " by " + Recorder
	case o.ReportedMonth != 0:
		return "reported in " + Month(o.ReportedMonth)
	}
	return ""
}

// ProducedBy returns the clause on a producer. It returns "" for no name, and for a placeholder such as "various".
func ProducedBy(producer string) string {
	if Named(producer) == "" {
		return ""
	}
	return "produced by " + producer
}

// Refining returns the clauses on the refiners of one or more origins: first on the accredited refiners that refined
// the goods on the ledger, and then on those that were only stated. A clause begins with "partly" if it does not hold
// for all of the origins.
func Refining(origins ...summary.Origin) (clauses []string) {
	var accredited, stated []string
	allAccredited, allStated := true, true
	for _, o := range origins {
		accredited = addOnce(accredited, o.RefinedBy...)
		isOnlyStated := o.Refiner != "" && !slices.Contains(o.RefinedBy, o.Refiner)
		if isOnlyStated {
			stated = addOnce(stated, Refiner(o.Source))
		}
		allAccredited = allAccredited && len(o.RefinedBy) > 0
		allStated = allStated && isOnlyStated
	}
	add := func(holdsForAll bool, clause string) {
		if !holdsForAll {
			clause = "partly " + clause
		}
		clauses = append(clauses, clause)
	}
	if len(accredited) > 0 {
		add(allAccredited, RefinedBy(accredited))
	}
	if len(stated) > 0 {
		add(allStated, refinedBy+List(stated, "and"))
	}
	return clauses
}

const refinedBy = "refined by "

// RefinedBy names the accredited refiners that refined goods on the ledger. There must be one.
func RefinedBy(refiners []string) string {
	if len(refiners) == 1 {
		return refinedBy + refiners[0] + ", an accredited refiner"
	}
	return refinedBy + "the accredited refiners " + List(refiners, "and")
}

// StatedRefiner returns the clause on the refiner that a source names, or "" if the source names none.
func StatedRefiner(s rules.Source) string {
	if s.Refiner == "" {
		return ""
	}
	return refinedBy + Refiner(s)
}

// Refiner writes the name of a refiner with its RMI id, if it has one.
func Refiner(s rules.Source) string {
	if s.RefinerID == "" {
		return s.Refiner
	}
	return s.Refiner + " (" + s.RefinerID + ")"
}

// joinClauses joins the clauses that are not empty with commas.
func joinClauses(clauses []string) string {
	return joinCommas(slices.DeleteFunc(clauses, func(clause string) bool { return clause == "" }))
}
