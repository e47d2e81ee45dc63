package report

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lateOrigins has the origins that a signed summary knows better than the entries.
type lateOrigins map[componentKey]summary.Origin

type componentKey struct {
	item           ledger.ItemID
	line, position int
}

// take adds those of an item's parts.
func (late lateOrigins) take(parts []provenance.Part, s *summary.Summary) {
	for n, p := range parts {
		for k, o := range s.Parts[n].Origins {
			if o.HasLateNews() {
				late[componentKey{p.Item.ID, p.Line, k}] = o
			}
		}
	}
}

// of returns the zero Origin for a component without late news.
func (late lateOrigins) of(p provenance.Part, position int) summary.Origin {
	return late[componentKey{p.Item.ID, p.Line, position}]
}

// apply returns parts for sums, in which late origins stand in for the recorded ones.
func (late lateOrigins) apply(parts []provenance.Part) []provenance.Part {
	if len(late) == 0 {
		return parts
	}
	parts = slices.Clone(parts)
	for n, p := range parts {
		parts[n].Components = slices.Clone(p.Components)
		for k := range p.Components {
			c, o := &parts[n].Components[k], late.of(p, k)
			if c.Disputed = c.Disputed || o.Disputed; o.Late {
				c.Source, c.Reported = o.Source, nil
				c.Level, c.Basis = o.Level, o.Word.Basis
			}
		}
	}
	return parts
}

// originText words a component's origin with its late news, which may be zero.
func originText(names telling.Names, c provenance.Component, late summary.Origin) string {
	if late.Late {
		c.Reported = nil
	}
	text := names.Origin(c)
	if late.Late {
		text += "; " + names.Reported(late) + ": " + names.Source(late.Source)
	}
	if others := late.AlsoNamed().Countries; len(others) > 0 {
		text += "; the record also names " + names.Countries(strings.Join(others, " "), "and")
	}
	return text
}

// addLateNews corrects what the entries say of a component.
func (r *Component) addLateNews(names telling.Names, c provenance.Component, o summary.Origin) {
	r.Text = originText(names, c, o)
	if o.Late && o.Word.Basis != provenance.BasisNone {
		r.WhoSays = telling.WhoSaysOfOrigin(o)
	}
	if r.WhoSays != "" {
		r.Text += "; " + r.WhoSays
	}
	r.Disputed = r.Disputed || o.Disputed
	r.addNamed(o)
	if !o.Late {
		return
	}
	r.Unknown = o.Unknown()
	r.Evidence = telling.Level(o.Level)
	r.Basis = o.Word.Basis.String()
	r.Reported = &Reported{
		Time: o.ReportedMonth, Late: true, Countries: strings.Fields(o.Countries),
		Producer: o.Producer, Refiner: o.Refiner, RefinerID: o.RefinerID, Evidence: r.Evidence, Basis: r.Basis,
	}
	if !o.Unknown() {
		r.Reported.Kind = vocabulary.Value(o.Kind)
	}
}

// addNamed adds all countries and names that were ever stated for an origin.
func (r *Component) addNamed(o summary.Origin) {
	r.EverCountries = sortedSet(r.EverCountries, strings.Fields(o.Countries), o.Earlier.Countries)
	r.EverProducers = sortedSet(r.EverProducers, []string{o.Producer}, o.Earlier.Producers)
	r.EverRefiners = sortedSet(r.EverRefiners, []string{o.Refiner}, o.Earlier.Refiners)
}

func sortedSet(lists ...[]string) []string {
	all := slices.DeleteFunc(slices.Concat(lists...), func(s string) bool { return s == "" })
	slices.Sort(all)
	return slices.Compact(all)
}

// mayBeLate reports whether a document that the entries do not count may count in a signed summary.
func mayBeLate(a *provenance.Attestation) bool {
	if !a.Unconfirmed || a.Attest.Kind != custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION {
		return false
	}
	return a.Party == a.About.MadeBy.Party || slices.ContainsFunc(a.About.Amendments, func(fix *provenance.Amendment) bool {
		return fix.Event.Party == a.Party && fix.Event.Index < a.Index && !fix.KeepsOriginOf(0)
	})
}
