package stock

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PartDetail is a summary.Part for programs. A concern's part counts these from 1.
type PartDetail struct {
	Item           string         `json:"item"`
	Line           uint32         `json:"line,omitempty"` // of the item's bill, from 1
	Unlisted       bool           `json:"unlisted,omitempty"`
	Material       string         `json:"material,omitempty"`
	Metal          string         `json:"metal,omitempty"` // the main one
	Species        string         `json:"species,omitempty"`
	Nature         string         `json:"nature,omitempty"`
	NatureDisputed bool           `json:"nature_disputed,omitempty"`
	Micrograms     uint64         `json:"micrograms,omitempty"`
	MassBasis      string         `json:"mass_basis,omitempty"`
	Pieces         uint32         `json:"pieces,omitempty"`
	Uncounted      bool           `json:"uncounted,omitempty"` // stones of unknown number; Micrograms is their total
	CountBasis     string         `json:"count_basis,omitempty"`
	Treatments     []string       `json:"treatments,omitempty"`
	Origins        []OriginDetail `json:"origins"`
}

// OriginDetail is a summary.Origin for programs.
type OriginDetail struct {
	Kind          string   `json:"kind"`
	Metal         string   `json:"metal,omitempty"`
	Alloying      bool     `json:"alloying,omitempty"`
	OfAlloy       bool     `json:"of_alloy,omitempty"` // the origin was stated for the alloy, not for this metal
	Micrograms    uint64   `json:"micrograms,omitempty"`
	Countries     []string `json:"countries,omitempty"`
	Mine          string   `json:"mine,omitempty"`
	Producer      string   `json:"producer,omitempty"`
	Refiners      []string `json:"refiners,omitempty"`
	Basis         string   `json:"basis,omitempty"`
	ProducerBasis string   `json:"producer_basis,omitempty"`
	ReportedAt    uint64   `json:"reported_at_ms,omitempty"`
	ReportedMonth uint64   `json:"reported_month_ms,omitempty"`
	Disputed      bool     `json:"disputed,omitempty"`
}

// PartDetails returns the parts for programs.
func (s *Summary) PartDetails() []PartDetail {
	parts := make([]PartDetail, len(s.Parts))
	for i, p := range s.Parts {
		m := p.Matter
		parts[i] = PartDetail{
			Item: s.Places[i].Item.String(), Line: s.Places[i].Line, Unlisted: p.Unlisted,
			Material: words.Of(m.Material), Metal: words.Of(provenance.MainMetal(m)), Species: m.Species,
			Nature: words.Of(m.Nature), NatureDisputed: p.NatureDisputed, Treatments: p.Treatments(),
			Micrograms: m.Mass, MassBasis: words.Of(m.Basis), Pieces: m.Count, CountBasis: words.Of(m.CountBasis),
			Uncounted: telling.IsUncounted(m), Origins: make([]OriginDetail, len(p.Origins)),
		}
		for j, o := range p.Origins {
			parts[i].Origins[j] = newOriginDetail(o, s.Current)
			parts[i].Origins[j].OfAlloy = telling.RepeatsOrigin(o, p.Origins)
		}
	}
	return parts
}

// newOriginDetail says whose word an origin is only if the record was read.
func newOriginDetail(o summary.Origin, checked bool) OriginDetail {
	r := OriginDetail{
		Kind: words.Of(o.Kind), Metal: words.Of(o.Metal), Alloying: o.Alloying, Micrograms: o.Micrograms,
		Countries: strings.Fields(o.Countries), Mine: o.Mine, Producer: o.Producer, Refiners: o.Refiners(),
		ReportedAt: o.ReportedAt, ReportedMonth: o.ReportedMonth, Disputed: o.Disputed,
	}
	if o.ReportedAt != 0 {
		r.ReportedMonth = summary.MonthOf(o.ReportedAt)
	}
	if o.Harvested && o.Kind == custodyv1.OriginKind_ORIGIN_KIND_MINED {
		r.Kind = "harvested"
	}
	if checked {
		r.Basis = o.Word.Basis.String()
		r.ProducerBasis = o.ProducerWord.Basis.String()
	}
	return r
}
