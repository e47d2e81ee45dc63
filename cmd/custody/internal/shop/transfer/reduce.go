package transfer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	unknown = custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
	stated  = custodyv1.Evidence_EVIDENCE_STATED
)

// reduce returns a part as its new record will show it. Another origin that was stated for all of it remains an
// alternative if the origin is disputed, or with contest. Otherwise it is only named, which cannot flag.
func (by Filer) reduce(p part, contest bool) part {
	was := p.Screening
	p.Screening = summary.Screening{
		Set: was.Set, Hands: was.Hands, Voided: was.Voided, Gap: true, Dates: summary.Dates{Begun: summary.MonthOf(by.Now)},
	}
	for i, place := range was.Places() {
		*p.Screening.Places()[i] = summary.Place{Countries: place.Countries, Known: len(place.Countries) > 0}
	}
	if was.Set {
		p.Matter.EqualPieces = false
	} else {
		p.Screening.Tariff.Code = was.Tariff.Code
	}
	p.NamesOmitted = false
	p.concerns = p.concerns.Adverse()
	alone := len(p.mainOrigins()) == 1 && !p.Unlisted
	p.Origins = slices.Clone(p.Origins)
	for i, o := range p.Origins {
		// The new record has no bars that the metal was made of, so their makers become earlier refiners.
		o.Earlier.Refiners = set(o.Earlier.Refiners, without(o.Makers, screen.Makers(p.Numbers)...))
		p.Origins[i] = by.reduceOrigin(p.Matter, o, alone && !o.Alloying, contest)
	}
	return p
}

func (p part) mainOrigins() []summary.Origin {
	return slices.DeleteFunc(slices.Clone(p.Origins), func(o summary.Origin) bool { return o.Alloying })
}

// reduceOrigin is reduce for one origin. alone means that a document on the part is about this origin only.
func (by Filer) reduceOrigin(m rules.Matter, o summary.Origin, alone, contest bool) summary.Origin {
	next := summary.Origin{Source: o.Source, Micrograms: o.Micrograms, Alloying: o.Alloying, Level: min(o.Level, stated)}
	if len(o.RefinedBy) == 1 && o.RefinedBy[0] != o.Refiner {
		next.Refiner = o.RefinedBy[0]
		next.RefinerID = ""
	}
	next.Source = by.public(next.Source)
	next.ProducerLevel = min(o.ProducerLevel, stated)
	// An exemption for old stock does not count if it was only reported.
	reportedOld := o.Recorded != nil && o.Kind == custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED
	if next.Unknown() || reportedOld || !mayRegister(m, next.Kind) {
		blank := next.Source
		blank.Kind = unknown
		blank.Countries = ""
		blank.Mine = ""
		if alone && !next.Unknown() && o.Recorded != nil {
			next.Recorded = &blank
		} else {
			next.Source = blank
		}
	}
	for _, other := range alternatives(o) {
		other = by.public(other)
		other = rules.Source{
			Kind: other.Kind, Countries: other.Countries, Producer: other.Producer, Refiner: other.Refiner, RefinerID: other.RefinerID,
		}
		wouldReport := provenance.Reportable(registered(next).Kind, other.Kind)
		if alone && (o.Disputed || contest) && !wouldReport && mayState(m, other) && !slices.Contains(next.Alternatives, other) {
			next.Alternatives = append(next.Alternatives, other)
		}
	}
	ever := mentions(o)
	next.Earlier = provenance.Mentions{
		Countries: without(ever.Countries, strings.Fields(next.Countries)...),
		Producers: slices.DeleteFunc(without(ever.Producers, next.Producer), by.hides),
		Refiners:  slices.DeleteFunc(without(ever.Refiners, next.Refiner, next.RefinerID, o.RefinerID), by.hides),
	}
	if o.RefinerID != next.RefinerID && !by.hides(o.Refiner) {
		next.Earlier.Refiners = set(next.Earlier.Refiners, []string{o.RefinerID})
	}
	return next
}

// registered returns the source of a reduced origin that goes into the registration.
func registered(o summary.Origin) rules.Source { return *cmp.Or(o.Recorded, &o.Source) }

// mayRegister reports whether the rules let goods be registered with a kind of origin. A document may say more.
func mayRegister(m rules.Matter, kind custodyv1.OriginKind) bool {
	isGrown := m.Nature == custodyv1.Nature_NATURE_LAB_GROWN
	isComposite := m.Nature == custodyv1.Nature_NATURE_COMPOSITE
	switch kind {
	case custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN, custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN:
		return isGrown || isComposite
	case custodyv1.OriginKind_ORIGIN_KIND_FARMED_IN:
		return m.Nature == custodyv1.Nature_NATURE_CULTURED
	case custodyv1.OriginKind_ORIGIN_KIND_MINED, custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT:
		return m.Nature == custodyv1.Nature_NATURE_NATURAL || isComposite || m.Nature == 0 && !m.NatureUnknown()
	}
	return !isGrown
}

// mayState reports whether a document on goods can state a source.
func mayState(m rules.Matter, s rules.Source) bool {
	switch s.Kind {
	case unknown:
		return false
	case custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN, custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN:
		return m.Material == custodyv1.Material_MATERIAL_DIAMOND || m.Material == custodyv1.Material_MATERIAL_GEM
	case custodyv1.OriginKind_ORIGIN_KIND_FARMED_IN:
		return m.Material == custodyv1.Material_MATERIAL_PEARL
	}
	return s != rules.Source{} && (s.Refiner == "" || m.Material == custodyv1.Material_MATERIAL_METAL)
}

// alternatives returns the other origins that were stated for all of a component, also before an amendment.
func alternatives(o summary.Origin) []rules.Source {
	all := slices.Clone(o.Alternatives)
	for _, former := range o.Former {
		if !former.Partly {
			all = append(append(all, former.Origin.Source), former.Origin.Alternatives...)
		}
	}
	return all
}

// mentions returns all that was ever stated of an origin. A past has RMI ids among the refiners.
func mentions(o summary.Origin) provenance.Mentions {
	m := provenance.Mentions{
		Countries: o.Earlier.Countries, Producers: o.Earlier.Producers,
		Refiners: set(o.Earlier.Refiners, o.Earlier.RefinerIDs, o.RefinedBy),
	}
	for _, s := range append([]rules.Source{o.Source, registered(o)}, o.Alternatives...) {
		m = join(m, provenance.Mentions{
			Countries: strings.Fields(s.Countries), Producers: []string{s.Producer}, Refiners: []string{s.Refiner, s.RefinerID},
		})
	}
	for _, former := range o.Former {
		m = join(m, mentions(former.Origin))
	}
	return m
}

func join(a, b provenance.Mentions) provenance.Mentions {
	return provenance.Mentions{
		Countries: set(a.Countries, b.Countries), Producers: set(a.Producers, b.Producers), Refiners: set(a.Refiners, b.Refiners),
	}
}

func (by Filer) hides(name string) bool {
	return name != "" && by.IsPrivate != nil && by.IsPrivate(name)
}

// public returns a source without private names.
func (by Filer) public(s rules.Source) rules.Source {
	if by.hides(s.Mine) {
		s.Mine = ""
	}
	if by.hides(s.Producer) {
		s.Producer = ""
		s.StateOwnership = 0
		s.OwnershipAsOf = 0
	}
	if by.hides(s.Refiner) {
		s.Refiner = ""
		s.RefinerID = ""
	}
	return s
}

// apartFrom returns the part without the countries that only the other parts of its piece were in. Screening counts
// them for every line of a bill, but they are not its past.
func (p part) apartFrom(piece summary.Route) part {
	others := without(piece.Countries(), p.Route.Countries()...)
	p.Screening.Hands = without(p.Screening.Hands, others...)
	for _, place := range p.Screening.Places() {
		place.Countries = without(place.Countries, others...)
	}
	return p
}
