package telling

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Warning says in one sentence what speaks against goods. It names no business but an accredited issuer.
func (n Names) Warning(w provenance.Warning) string {
	w.Event = cmp.Or(w.Event, &provenance.Event{Event: &ledger.Event{}}) // the fate of a document needs none
	text := Sentence(summary.OfWarning(w))
	alone := n.Graph != nil && selfkept.Is(n.Graph.Name)
	if w.Advisory != nil && w.Advisory.Red() && !alone {
		text += AskAssociation
	}
	return text
}

// Source writes all of an origin: mined in Peru, refined by Example Refinery.
func (n Names) Source(s rules.Source) string {
	var words []string
	switch {
	case s.Countries != "":
		kind := cmp.Or(s.Kind, custodyv1.OriginKind_ORIGIN_KIND_MINED)
		words = append(words, n.kind(kind)+" in "+n.Countries(s.Countries, "or"))
	case s.Kind != 0:
		words = append(words, n.kind(s.Kind))
	}
	if Named(s.Producer) != "" {
		words = append(words, "produced by "+s.Producer)
	}
	if s.Refiner != "" {
		words = append(words, "refined by "+Refiner(s))
	}
	return joinCommas(words)
}

// Refiner writes the name of a refiner with its RMI id, if it has one.
func Refiner(s rules.Source) string {
	if s.RefinerID == "" {
		return s.Refiner
	}
	return s.Refiner + " (" + s.RefinerID + ")"
}

// Earlier lists what was once stated about a component and is not part of its origin now; "" if nothing.
func (n Names) Earlier(o provenance.Origin) string {
	earlier := o.Earlier()
	refiners := slices.DeleteFunc(earlier.Refiners, func(name string) bool { return slices.Contains(o.RefinedBy(), name) })
	names := slices.Concat(earlier.Producers, refiners)
	for i, code := range earlier.Countries {
		names = slices.Insert(names, i, n.Countries(code, ""))
	}
	return List(names, "and")
}
