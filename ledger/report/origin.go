package report

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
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

	// Late means that only a signed summary has it. Time is then the start of its month, and Paper is 0.
	Late bool `json:"late,omitempty"`
}

// Issuer is an accredited party that signed or confirmed a document.
type Issuer struct {
	Party        string   `json:"party"`
	Name         string   `json:"name"`
	Associations []string `json:"accredited_by"`
}

// Warning is one thing that speaks against a component. Its codes are those of provenance.WarningCode.
type Warning struct {
	Code  string `json:"code"`
	Index uint64 `json:"index"`
	Text  string `json:"text"`
}

func (b *builder) addOrigin(r *Component, o provenance.Origin, removed telling.RemovedStones) {
	correction := o.GrownBy()
	if correction != nil {
		r.Text += "; according to an owner's correction"
		r.Papers = slices.DeleteFunc(r.Papers, func(index uint64) bool { return index < correction.Index })
	}
	r.Refiner = o.Refiner
	r.RefinerID = o.RefinerID
	r.RefinedBy = o.RefinedBy()
	r.Basis = o.Basis.String()
	r.Issuers = issuers(o.Issuers)
	r.EverCountries = o.Ever.Countries
	r.EverProducers = o.Ever.Producers
	r.EverRefiners = o.Ever.Refiners
	for _, stone := range removed { // the caller names these countries with their stone
		o.Ever.Countries = slices.DeleteFunc(slices.Clone(o.Ever.Countries), func(country string) bool { return slices.Contains(stone.Countries, country) })
	}
	if earlier := b.names.Earlier(o); earlier != "" {
		r.Text += "; the record also names " + earlier
	}
	if r.WhoSays = telling.WhoSays(o.Word()); r.WhoSays != "" && (correction == nil || o.Basis > provenance.BasisSeller) {
		r.Text += "; " + r.WhoSays
	}
	for _, w := range o.Warnings {
		r.Warnings = append(r.Warnings, Warning{string(w.Code), w.Event.Index, b.names.Warning(w)})
	}
	if said := o.Reported; said != nil {
		r.Reported = &Reported{
			Time: said.Document.RecordedAt, Paper: said.Document.Index, Countries: strings.Fields(said.Countries),
			Producer: said.Producer, Refiner: said.Refiner, RefinerID: said.RefinerID,
			Evidence: telling.Level(said.Level), Basis: said.Basis.String(),
		}
		if said.Kind != 0 {
			r.Reported.Kind = vocabulary.Value(said.Kind)
		}
	}
}

func issuers(list []provenance.Issuer) (issuers []Issuer) {
	for _, issuer := range list {
		issuers = append(issuers, Issuer{issuer.Party.String(), issuer.Name, issuer.Associations})
	}
	return issuers
}
