package summary

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Screening is what screening rules ask of a part beside its matter and origins. Lists ascend.
type Screening struct {
	Set    bool   `json:"set,omitempty"` // it is in a piece
	Tariff Tariff `json:"tariff,omitzero"`
	// Hands has the countries of all who owned or held it, and Voided those of voided releases.
	Hands  []string `json:"hands,omitempty"`
	Voided []string `json:"voided,omitempty"`
	Gap    bool     `json:"gap,omitempty"` // some hands are not on the record

	ExportedFrom  Place `json:"exported_from,omitzero"`
	ProcessedIn   Place `json:"processed_in,omitzero"`
	CustomsOrigin Place `json:"customs_origin,omitzero"`
	// PlacedLoose means that the record has a customs origin or a country of processing from before it was set.
	PlacedLoose bool `json:"placed_loose,omitempty"`

	// Reentry is the weakest way in which it was recognized on a return from outside; zero if it never returned.
	Reentry custodyv1.Identity `json:"reentry,omitempty"`
	Dates   Dates              `json:"dates,omitzero"`
	// FormerOmitted means that a signed summary lacks some of the records that amendments replaced.
	FormerOmitted bool `json:"former_omitted,omitempty"`
}

// Tariff has the customs codes of a loose item.
type Tariff struct {
	Code    string   `json:"code,omitempty"`
	Earlier []string `json:"earlier,omitempty"` // that were replaced, with "" if it once had none
}

// Place has every country that was ever stated for one kind of place.
type Place struct {
	Countries []string `json:"countries,omitempty"`
	Known     bool     `json:"known,omitempty"` // one of the statements may count for the goods
}

// Places returns the places by their MarkKind.
func (s *Screening) Places() [3]*Place {
	return [...]*Place{&s.ExportedFrom, &s.ProcessedIn, &s.CustomsOrigin}
}

func (s *Screening) add(m Mark) {
	s.Gap = s.Gap || m.gap
	switch m.Kind {
	case MarkHand:
		s.Hands = union(s.Hands, m.Country)
	case MarkVoided:
		s.Voided = union(s.Voided, m.Country)
	case MarkReentry:
		s.addReentry(m.Event.Body.(*custodyv1.Reenter).Identity)
	case MarkBegun:
		s.Dates.Begun = max(s.Dates.Begun, MonthOf(m.Event.RecordedAt))
	default:
		place := s.Places()[m.Kind]
		place.Countries = union(place.Countries, m.Country)
		place.Known = place.Known || !m.onlyAgainst
	}
}

func (s *Screening) addReentry(identity custodyv1.Identity) {
	if identity != 0 {
		s.Reentry = min(cmp.Or(s.Reentry, identity), identity)
	}
}

func (s *Screening) join(other *Screening) {
	s.Hands = joinSets(s.Hands, other.Hands)
	s.Voided = joinSets(s.Voided, other.Voided)
	s.Gap = s.Gap || other.Gap
	s.PlacedLoose = s.PlacedLoose || other.PlacedLoose
	s.Dates.Begun = max(s.Dates.Begun, other.Dates.Begun)
	s.addReentry(other.Reentry)
	for i, place := range s.Places() {
		place.Countries = joinSets(place.Countries, other.Places()[i].Countries)
		place.Known = place.Known || other.Places()[i].Known
	}
}

func (r record) screening() Screening {
	s := *r.cache.screenings.fold(point{r.Item, r.Item.End()}, point.inputs, func(p point, inputs []*Screening) *Screening {
		if p.isInputs() && len(inputs) == 1 {
			return inputs[0]
		}
		s := &Screening{}
		for _, in := range inputs {
			s.join(in)
		}
		if !p.isInputs() {
			stageAt(p).marks(s.add)
			d, _ := p.item.DescribedBefore(p.left)
			made, _ := p.item.MadeBy.Body.(*custodyv1.Transform)
			placed := cmp.Or(d.ProcessedIn, d.CustomsOrigin, made.GetCountry()) != ""
			s.PlacedLoose = s.PlacedLoose || placed && !isPiece(p.matter())
		}
		return s
	})
	partMarks(r.Part, r.history, s.add)
	for _, d := range r.late.sortedAway {
		pastMarks(d, true, s.add)
	}
	s.Set = r.Item.Matter.Form == custodyv1.Form_FORM_PIECE || r.Item.Set() || r.Item.Piece != nil
	s.Tariff = tariffOf(r.Part, r.Item.HSCode)
	s.Dates = r.dates(s.Dates.Begun, 0)
	return s
}

func tariffOf(part provenance.Part, code string) Tariff {
	if part.Line > 0 {
		return Tariff{}
	}
	ever := part.Item.Places()
	for _, a := range part.Item.Undone() {
		ever.HSCodes = union(ever.HSCodes, a.After.HSCode)
		ever.Uncoded = ever.Uncoded || a.After.HSCode == ""
	}
	if ever.Uncoded {
		ever.HSCodes = slices.Insert(ever.HSCodes, 0, "")
	}
	return Tariff{code, without(ever.HSCodes, code)}
}
