package summary

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Effect is what filing a document would do to the summary of goods.
type Effect struct {
	// Record has the recorded origins and treatments.
	Record Finding
	// Concerns would be raised.
	Concerns Concerns
	// Reports means that it fills in an origin, a producer or a refiner.
	Reports bool
	// Repeats means that a document or an earlier record has stated the same origin.
	Repeats bool
	// Omits has the countries of a mixed lot that it leaves out. It then reports nothing.
	Omits []string
	// Widens has the countries that it names beside the recorded ones. They would count in screening.
	Widens []string
}

// Preview returns the effect of an owner's document about one part, or about several together.
func Preview(document *custodyv1.Attest, parts ...Part) (e Effect) {
	said := provenance.Stated(document)
	add := func(c Concern) {
		c.Document = name(document.Kind)
		e.Concerns = e.Concerns.With(c)
	}
	e.Concerns = List(pastConcerns(document.Past)...)
	var matters []rules.Matter
	for _, p := range parts {
		matters = append(matters, p.recorded())
		e.Record.add(matters[len(matters)-1])
	}
	contradicts := len(parts) > 0 && provenance.Contradicted(document, matters...) != rules.Source{}
	if contradicts {
		add(Concern{Code: OriginFound, Found: FindingOf(said)})
	} else if len(e.Record.Countries) > 0 {
		e.Widens = without(document.Countries, e.Record.Countries...)
	}
	harmless := len(parts) == 1 && parts[0].Matter.NatureUnknown() && document.FoundNature == custodyv1.Nature_NATURE_NATURAL
	if document.FoundCount > 0 && !harmless {
		add(Concern{Code: NatureFound, Found: Finding{Nature: name(document.FoundNature)}, Count: uint64(document.FoundCount)})
	}
	for _, m := range matters {
		m.Treatments = e.Record.Treatments
		if found := UndisclosedTreatments(document, m); len(found) > 0 {
			add(Concern{Code: TreatmentFound, Found: Finding{Treatments: found}})
		}
	}
	if len(parts) != 1 { // the document does not say which part it means
		return e
	}
	for n, o := range parts[0].Origins {
		e.Repeats = e.Repeats || slices.Contains(o.Alternatives, said)
		if contradicts || o.Alloying || !provenance.Reportable(cmp.Or(o.Recorded, &o.Source).Kind, said.Kind) {
			continue
		}
		before := o.reported()
		if parts[0].isShare(n) { // a document is about the whole component, which has no reported origin
			before = rules.Source{}
		} else if o.Recorded != nil && provenance.Revises(document, before) {
			add(Concern{Code: DocumentsDiffer, Ground: "origin", Found: FindingOf(said), Was: FindingOf(before)})
		}
		if said.Kind != 0 {
			e.Omits = union(e.Omits, without(o.Mixed, document.Countries...)...)
		}
		e.Reports = e.Reports || len(e.Omits) == 0 && fillsIn(said, before)
	}
	return e
}

// recorded returns the part's matter with its origin as recorded.
func (p Part) recorded() rules.Matter {
	m := p.Matter
	m.Origin = append(m.Origin, p.Components()...)
	return m
}

// add adds what the record says of a part.
func (f *Finding) add(m rules.Matter) {
	f.Treatments = union(f.Treatments, m.Treatments...)
	for _, c := range m.Origin {
		if c.Metal != provenance.MainMetal(m) {
			continue
		}
		own := FindingOf(Origin{Source: c.Source}.reported())
		f.Kind = cmp.Or(f.Kind, own.Kind)
		f.Countries = union(f.Countries, strings.Fields(c.Countries)...)
		f.Producer = cmp.Or(f.Producer, own.Producer)
		f.Refiner = cmp.Or(f.Refiner, own.Refiner)
	}
}

// reported returns the origin with no kind and no countries while those are unknown.
func (o Origin) reported() rules.Source {
	if o.Unknown() {
		o.Kind = 0
		o.Countries = ""
	}
	return o.Source
}

func fillsIn(said, before rules.Source) bool {
	adds := func(value, old string) bool { return value != "" && old == "" }
	return said.Kind != 0 && before.Kind == 0 || adds(said.Countries, before.Countries) ||
		adds(said.Producer, before.Producer) || adds(said.Refiner, before.Refiner) || adds(said.RefinerID, before.RefinerID)
}

// HasGap reports whether the origin of some of the part is unknown. Of an alloy only the main metal counts.
func (p Part) HasGap() bool {
	return len(p.Origins) == 0 || slices.ContainsFunc(p.Origins, func(o Origin) bool { return !o.Alloying && o.Unknown() })
}
