package provenance

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// mix is components together, indexed by what an output may be made of.
type mix struct {
	components []Component
	whole      blend
	sources    map[rules.Source]*blend
	alike      map[likeness]*blend

	combined   *Reported // the result of combinedReport, if isCombined
	isCombined bool
}

// likeness is what sources keep in common when the rules join them to stay within
// their limit.
type likeness struct {
	metal custodyv1.Metal
	kind  custodyv1.OriginKind
}

// emptyMix is what goes into a registration. It is never modified.
var emptyMix mix

func mixOf(components []Component) *mix {
	if len(components) == 0 {
		return &emptyMix
	}
	m := &mix{components: components, sources: map[rules.Source]*blend{}, alike: map[likeness]*blend{}}
	for _, c := range components {
		like := likeness{c.Metal, c.Kind}
		if m.sources[c.Source] == nil {
			m.sources[c.Source] = &blend{}
		}
		if m.alike[like] == nil {
			m.alike[like] = &blend{}
			m.alike[like].sources = map[rules.Source]bool{}
		}
		m.whole.add(c)
		m.sources[c.Source].add(c)
		m.alike[like].add(c)
		m.alike[like].sources[c.Source] = true
	}
	return m
}

// of returns what went into a component that lies side by side with others. If the result lacks one
// of the sources of its metal and kind, the rules have joined them, and it may be of any.
func (m *mix) of(c rules.Component, result []rules.Component) *blend {
	alike := m.alike[likeness{c.Metal, c.Kind}]
	if alike == nil || m.sources[c.Source] == nil {
		return alike
	}
	if alike.keptIn != &result[0] {
		alike.keptIn = &result[0]
		alike.kept = 0
		for _, other := range result {
			if alike.sources[other.Source] {
				alike.kept++
			}
		}
	}
	if alike.kept < len(alike.sources) {
		return alike
	}
	return m.sources[c.Source]
}

// blend is what some components are together: as good as the weakest.
type blend struct {
	count           int
	sources         map[rules.Source]bool // of a blend of one likeness
	kept            int                   // of those, in the last result that was asked about
	keptIn          *rules.Component
	level, producer custodyv1.Evidence
	basis           Basis
	producerBasis   Basis
	issuers         []Issuer
	reported        *Reported
	mixedIn         string // see Component.mixedIn
	reportedIn      string // the countries that were reported for any of them
	alternatives    []rules.Source
	amendments      []*Amendment
	refinedBy       []string
	makers          frozen[string]
	micrograms      uint64
	gain            int64
	opinion         string
	disputed        bool
	sorted          bool
	corrected       bool
	late            *lateOrigin
	pool            pool
	recorder        ledger.PartyID
	support         support
}

func (b *blend) add(c Component) {
	b.addLate(c)
	b.pool.add(c)
	if b.count == 0 {
		b.level = c.Level
		b.producer = c.ProducerLevel
		b.basis = c.Basis
		b.producerBasis = c.ProducerBasis
		b.opinion = c.Opinion
		b.recorder = c.recorder
		b.reported = c.Reported
		b.refinedBy = c.refinedBy.all()
		b.alternatives = c.alternatives.all()
		b.amendments = c.amendments.all()
	} else {
		b.amendments = common(b.amendments, c.amendments.all())
		b.reported = mixReports(b.reported, c.Reported)
		b.refinedBy = mixRefiners(b.refinedBy, c.refinedBy.all())
		b.alternatives = common(b.alternatives, c.alternatives.all())
	}
	if b.opinion != c.Opinion {
		b.opinion = ""
	}
	if b.recorder != c.recorder {
		b.recorder = ledger.PartyID{}
	}
	if c.Reported != nil {
		b.reportedIn = union(b.reportedIn, c.Reported.Countries)
	}
	b.count++
	b.makers = joinMakers(b.makers, c.makers)
	b.micrograms += c.Micrograms
	b.gain += c.gain
	b.level = min(b.level, c.Level)
	b.producer = min(b.producer, c.ProducerLevel)
	b.basis = min(b.basis, c.Basis)
	b.producerBasis = min(b.producerBasis, c.ProducerBasis)
	b.issuers = joinIssuers(b.issuers, c.issuers.all())
	b.mixedIn = union(b.mixedIn, c.mixedIn)
	b.disputed = b.disputed || c.Disputed
	b.sorted = b.sorted || c.Sorted
	b.corrected = b.corrected || c.Corrected
	if c.support != nil {
		b.support.from = append(b.support.from, c.support)
	}
}

// common returns the elements of a that b has too.
func common[T comparable](a, b []T) []T {
	return slices.DeleteFunc(slices.Clone(a), func(x T) bool { return !slices.Contains(b, x) })
}

func blendOf(components []Component) *blend {
	b := &blend{}
	for _, c := range components {
		b.add(c)
	}
	return b
}

// inherit gives a component the level, basis and history of what went into it.
func (c *Component) inherit(b *blend) {
	c.Opinion = b.opinion
	c.Disputed = b.disputed
	c.Sorted = b.sorted
	c.Corrected = b.corrected
	c.alternatives = freeze(b.alternatives)
	c.amendments = freeze(b.amendments)
	c.refinedBy = freeze(b.refinedBy)
	c.makers = b.makers
	c.gain = b.gainOf(c.Micrograms)
	c.late = b.late
	c.takeShares(b)
	c.recorder = b.recorder
	c.mixedIn = b.mixedIn
	if b.count > 1 {
		c.mixedIn = union(b.mixedIn, b.reportedIn)
	}
	c.support.from = []*support{&b.support}
	if c.Producer != "" {
		c.ProducerLevel = max(b.producer, stated)
		c.ProducerBasis = max(b.producerBasis, BasisSeller)
	}
	if c.Kind == unknown || b.reported != nil && Reportable(c.Kind, b.reported.Kind) {
		c.setReported(b.reported)
		return
	}
	c.Level = max(b.level, stated)
	c.Basis = max(b.basis, BasisSeller)
	if c.Basis == BasisIssuer {
		c.issuers = freeze(b.issuers)
	}
}

// restate makes a component the word of the party that recorded it, and nothing more.
func (c *Component) restate() {
	c.ProducerLevel, c.ProducerBasis = unspecified, BasisNone
	if c.Producer != "" {
		c.ProducerLevel, c.ProducerBasis = stated, BasisSeller
	}
	c.setReported(nil)
	c.setLateReport(nil)
	c.shares = frozen[share]{}
	if c.Kind != unknown {
		c.Level = stated
		c.Basis = BasisSeller
	}
}
