package stock

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Urgency says which notices a person sees first, whatever their section.
type Urgency int

// The urgencies, from the lowest.
const (
	Ordinary   Urgency = iota
	Sanctioned         // a country or a business is on a sanctions list
	Stopped
)

// Why returns the words that follow "goods" to say what makes them urgent, or "".
func (u Urgency) Why() string {
	switch u {
	case Stopped:
		return "with a stop"
	case Sanctioned:
		return "that sanctions may concern"
	}
	return ""
}

// urgencyOf returns the urgency of a notice, given the concerns that nobody has dealt with.
func urgencyOf(kind Kind, news summary.Concerns) Urgency {
	switch {
	case kind != Contested && kind != ToCall && kind != Late:
		return Ordinary
	case news.Rank() == summary.Stop:
		return Stopped
	case slices.ContainsFunc(news.Adverse(), isAboutSanctions):
		return Sanctioned
	}
	return Ordinary
}

// isAboutSanctions reports whether a concern comes from screening, or names a country that the built-in rules list for
// diamonds or gold. The result only orders notices, so the goods' own material does not matter.
func isAboutSanctions(c summary.Concern) bool {
	if records.IsFlag(c) || c.Code == summary.SupplierListed {
		return true
	}
	countries := strings.Join(slices.Concat(c.Found.Countries, c.Was.Countries), " ")
	if countries == "" {
		return false
	}
	diamond := summary.Part{
		Matter:  rules.Matter{Material: custodyv1.Material_MATERIAL_DIAMOND, Nature: custodyv1.Nature_NATURE_NATURAL},
		Origins: []summary.Origin{{Source: rules.Source{Countries: countries}}},
	}
	gold := summary.Part{
		Matter:  rules.Matter{Material: custodyv1.Material_MATERIAL_METAL, Metal: custodyv1.Metal_METAL_GOLD},
		Origins: []summary.Origin{{Source: rules.Source{Metal: custodyv1.Metal_METAL_GOLD, Countries: countries}}},
	}
	return len(builtin.Listed(diamond))+len(builtin.Listed(gold)) > 0
}
