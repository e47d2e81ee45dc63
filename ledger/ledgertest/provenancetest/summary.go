package provenancetest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Vector is one entry of ledger/testdata/vectors/origin.json.
type Vector struct {
	Name   string `json:"name"`
	Item   string `json:"item"`
	Parts  []Part `json:"parts"`
	Bundle []byte `json:"bundle"`
	Lists  []byte `json:"advisories,omitempty"`
}

// Part is a provenance.PartOrigin as the vectors have it.
type Part struct {
	Item       string      `json:"item"`
	Line       int         `json:"line,omitempty"`
	Unlisted   bool        `json:"unlisted,omitempty"`
	Nature     string      `json:"nature,omitempty"`
	Micrograms uint64      `json:"micrograms,omitempty"`
	Components []Component `json:"components"`
}

// Component is a provenance.Origin as the vectors have it.
type Component struct {
	Metal string `json:"metal,omitempty"`
	Source
	Reported    *Reported `json:"reported,omitempty"`
	Level       string    `json:"level,omitempty"`
	Basis       string    `json:"basis,omitempty"`
	Issuers     []string  `json:"issuers,omitempty"`
	Countries   []string  `json:"ever_countries,omitempty"`
	Producers   []string  `json:"ever_producers,omitempty"`
	Refiners    []string  `json:"ever_refiners,omitempty"`
	Warnings    []string  `json:"warnings,omitempty"`
	Notices     []string  `json:"notices,omitempty"`
	Unconfirmed []uint64  `json:"unconfirmed,omitempty"`
}

// Source is a recorded or reported origin.
type Source struct {
	Kind     string `json:"kind,omitempty"`
	Mined    string `json:"countries,omitempty"`
	Producer string `json:"producer,omitempty"`
	Refiner  string `json:"refiner,omitempty"`
}

// Reported is a provenance.Reported as the vectors have it.
type Reported struct {
	Source
	At    uint64 `json:"at_ms"`
	Level string `json:"level"`
	Basis string `json:"basis"`
}

// Summarize returns provenance.Origins of an item in the form of the vectors.
func Summarize(item *provenance.Item) (parts []Part) {
	for _, p := range provenance.Origins(item) {
		part := Part{
			Item: fmt.Sprintf("%x", p.Item.ID[:]), Line: p.Line, Unlisted: p.Unlisted,
			Nature: enumName(p.Matter.Nature, "NATURE_"), Micrograms: p.Matter.Mass,
		}
		for _, o := range p.Origins {
			part.Components = append(part.Components, summarize(o))
		}
		parts = append(parts, part)
	}
	return parts
}

func summarize(o provenance.Origin) Component {
	c := Component{
		Metal: enumName(o.Metal, "METAL_"), Source: source(o.Source), Level: enumName(o.Level, "EVIDENCE_"), Basis: o.Basis.String(),
		Countries: o.Ever.Countries, Producers: o.Ever.Producers, Refiners: o.Ever.Refiners,
	}
	if r := o.Reported; r != nil {
		c.Reported = &Reported{source(r.Source), r.Document.RecordedAt, enumName(r.Level, "EVIDENCE_"), r.Basis.String()}
	}
	for _, issuer := range o.Issuers {
		c.Issuers = append(c.Issuers, issuer.Name+": "+strings.Join(issuer.Associations, ", "))
	}
	slices.Sort(c.Issuers)
	for _, w := range o.Warnings {
		c.Warnings = append(c.Warnings, fmt.Sprint(w.Code, " ", w.Event.Index))
	}
	for _, w := range o.Notices {
		c.Notices = append(c.Notices, fmt.Sprint(w.Code, " ", w.Event.Index))
	}
	for _, a := range o.Unconfirmed {
		c.Unconfirmed = append(c.Unconfirmed, a.Index)
	}
	return c
}

func source(s rules.Source) Source {
	return Source{enumName(s.Kind, "ORIGIN_KIND_"), s.Countries, s.Producer, s.Refiner}
}

func enumName(value fmt.Stringer, prefix string) string {
	return strings.ToLower(strings.TrimSuffix(strings.TrimPrefix(value.String(), prefix), "UNSPECIFIED"))
}
