package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// Reported is the origin that a later document gives goods whose recorded origin is unknown.
type Reported struct {
	Time      uint64   `json:"time_ms"`
	Paper     uint64   `json:"paper"` // index of its entry
	Kind      string   `json:"kind,omitempty"`
	Countries []string `json:"possible_countries,omitempty"`
	Producer  string   `json:"producer,omitempty"`
	Refiner   string   `json:"refiner,omitempty"`
	RefinerID string   `json:"refiner_id,omitempty"`
	Evidence  string   `json:"evidence"`
	Basis     string   `json:"basis"`

	// Late means that only a signed summary has it. Without its entry, Time is the start of its month, and Paper is 0.
	Late bool `json:"late,omitempty"`
}

// Issuer is an accredited party that signed or confirmed a document.
type Issuer struct {
	Party        string   `json:"party"` // empty without the entries
	Name         string   `json:"name"`
	Associations []string `json:"accredited_by"`
}

// Warning is one thing that speaks against a component. Its codes are those of provenance.WarningCode.
type Warning struct {
	Code  string `json:"code"`
	Index uint64 `json:"index"`
	Text  string `json:"text"`
}

// part describes the part of some goods that has an index in their summary.
func (b *builder) part(g goods, index int) Part {
	p := g.facts.Parts[index]
	m := p.Matter
	r := Part{
		Item: g.itemOfPart(index).String(), Line: p.Line, What: telling.Goods(m), Mass: b.mass(m.Mass, m.Material), Count: m.Count,
		Treatments: treatments(p.Treatments()), Unlisted: p.Unlisted, NatureUnknown: m.NatureUnknown(),
	}
	if b.names.InWords {
		r.What = strings.Join(append([]string{telling.PartNameOf(p)}, telling.NumbersOf(p.Numbers)...), ", ")
	}
	r.What += telling.NatureMark(p)
	for position := range p.Origins {
		r.Components = append(r.Components, b.component(g, index, position))
	}
	if len(p.Origins) == 0 {
		r.Components = []Component{{Mass: r.Mass, Kind: "unknown", Evidence: "unknown", Unknown: true, Text: "unknown: nothing was declared"}}
	}
	return r
}

// component describes one origin of a part.
func (b *builder) component(g goods, index, position int) Component {
	part := g.facts.Parts[index]
	o := part.Origins[position]
	recorded := *cmp.Or(o.Recorded, &o.Source)
	ever := o.Earlier.Union(provenance.MentionsOf(recorded, o.Source))
	r := Component{
		Mass: b.mass(o.Micrograms, part.Matter.Material), Metal: telling.Declared(o.Metal), Kind: vocabulary.Value(recorded.Kind),
		Countries: strings.Fields(recorded.Countries), Mine: recorded.Mine, Producer: recorded.Producer,
		Ownership: telling.Declared(recorded.StateOwnership), OwnershipAsOf: recorded.OwnershipAsOf,
		Refiner: recorded.Refiner, RefinerID: recorded.RefinerID, RefinedBy: o.RefinedBy,
		Evidence: telling.Level(o.Level), Basis: o.Word.Basis.String(), WhoSays: telling.WhoSaysOfOrigin(o),
		Disputed: o.Disputed, Unknown: o.Unknown(), Text: originText(b.names, g, index, position),
		EverCountries: ever.Countries, EverProducers: ever.Producers, EverRefiners: ever.Refiners,
	}
	if r.Producer != "" {
		r.ProducerEvidence = telling.Level(o.ProducerLevel)
	}
	isOwnersCorrection := o.Downgraded && o.Word.Basis <= provenance.BasisSeller // the text says so already
	if r.WhoSays != "" && !isOwnersCorrection {
		r.Text += "; " + r.WhoSays
	}
	for _, issuer := range o.Word.Issuers {
		r.Issuers = append(r.Issuers, Issuer{Name: issuer.Name, Associations: issuer.Associations})
	}
	if reportedAt := cmp.Or(o.ReportedAt, o.ReportedMonth); reportedAt != 0 {
		r.Reported = &Reported{
			Time: reportedAt, Late: o.Late, Countries: strings.Fields(o.Countries), Producer: o.Producer,
			Refiner: o.Refiner, RefinerID: o.RefinerID, Evidence: r.Evidence, Basis: r.Basis,
		}
		if !o.Unknown() {
			r.Reported.Kind = vocabulary.Value(o.Kind)
		}
	}
	if entries := g.entriesOfOrigin(index, position); entries != nil {
		b.citeEntries(&r, *entries, g.facts.Concerns.OfPart(index+1))
	}
	return r
}

// originText words one origin of a part. It names the countries of removed stones with those stones.
func originText(names telling.Names, g goods, index, position int) string {
	own, removed := telling.SplitRemoved(g.facts, index, g.facts.Parts[index].Origins[position])
	var opinion string
	if entries := g.entriesOfOrigin(index, position); entries != nil {
		opinion = entries.Opinion
	}
	return strings.Join(append([]string{names.Component(own, opinion)}, removed.Clauses()...), "; ")
}

// citeEntries adds the documents, parties and entries behind a component. concerns are those of its part.
func (b *builder) citeEntries(r *Component, c provenance.Component, concerns summary.Concerns) {
	o := c.Origin()
	r.Sorted, r.Corrected = c.Sorted, c.Corrected
	r.Papers = indexes(c.Papers())
	if correction := o.GrownBy(); correction != nil {
		r.Papers = slices.DeleteFunc(r.Papers, func(index uint64) bool { return index < correction.Index })
	}
	if c.Opinion != c.Said().Countries {
		r.Opinion = strings.Fields(c.Opinion)
	}
	for _, w := range o.Warnings {
		if !concerns.HasAdopted(summary.OfWarning(w)) {
			r.Warnings = append(r.Warnings, Warning{string(w.Code), w.Event.Index, b.names.Warning(w)})
		}
	}
	if r.Reported != nil && r.Reported.Late { // the entries have another word, or none
		return
	}
	r.Issuers = issuers(o.Issuers)
	if r.Reported != nil && o.Reported != nil {
		r.Reported.Paper = o.Reported.Document.Index
	}
}

func issuers(list []provenance.Issuer) (issuers []Issuer) {
	for _, issuer := range list {
		issuers = append(issuers, Issuer{issuer.Party.String(), issuer.Name, issuer.Associations})
	}
	return issuers
}
