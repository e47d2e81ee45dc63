// Package format describes items, goods and events: in words for people, and in the
// JSON fields that programs read.
package format

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Goods says in a few words what something is, with its exact weight.
func Goods(g telling.Described) string { return exact.goods(g) }

func (s style) goods(g telling.Described) string {
	d := g.GetDescription()
	m := telling.MatterOf(g)
	parts := []string{s.material(m)}
	switch form := g.GetForm(); {
	case form == custodyv1.Form_FORM_COUNTED_PARCEL:
		parts[0] = fmt.Sprintf("parcel of %s, %s", telling.Pieces(m), parts[0])
	case form == custodyv1.Form_FORM_PIECE:
		parts[0] = telling.Goods(m)
	case form == custodyv1.Form_FORM_PART && g.GetCount() > 1:
		parts[0] = fmt.Sprintf("%d equal parts, %s", g.GetCount(), parts[0])
	case form != custodyv1.Form_FORM_SINGLE && form != 0:
		parts[0] = words.Of(form) + ", " + parts[0]
	}
	weight := telling.WeightUnknown
	if m.Mass != 0 {
		weight = fmt.Sprintf("%s (%s)", s.mass(m.Material, m.Mass), words.Of(g.GetMass().GetBasis()))
	}
	parts = append(parts, weight)
	if piece, _ := g.(*custodyv1.ItemRegister); piece.GetBillIncomplete() {
		parts = append(parts, "not all parts listed")
	}
	parts = append(parts, d.GetShape(), words.After("cut ", d.GetCut()), words.After("colour ", d.GetColour()),
		words.After("clarity ", d.GetClarity()), words.After("grade ", telling.Grade(d)), telling.Size(d, " x ", telling.Millimetres))
	for _, part := range []struct {
		name  string
		value uint32
	}{{"depth", d.GetDepthPermyriad()}, {"table", d.GetTablePermyriad()}} {
		if part.value != 0 {
			parts = append(parts, fmt.Sprintf("%s %s %%", part.name, parse.FormatPercent(part.value)))
		}
	}
	return words.Join(", ", parts...)
}

// SubstanceText is a mass of one material, of metals of one metal.
func SubstanceText(material custodyv1.Material, metal custodyv1.Metal, micrograms uint64) string {
	if metal != 0 {
		return vocabulary.Format(micrograms, custodyv1.Unit_UNIT_GRAM) + " of " + words.Of(metal)
	}
	return vocabulary.Format(micrograms, custodyv1.Unit_UNIT_CARAT) + " of " + words.Of(material)
}

// origins says where goods came from, as it was stated or follows from what was.
func origins(material custodyv1.Material, components []*custodyv1.OriginComponent) Phrase {
	var all []summary.Origin
	var main custodyv1.Metal
	if slices.ContainsFunc(components, func(c *custodyv1.OriginComponent) bool { return c.Metal != custodyv1.Metal_METAL_UNSPECIFIED }) {
		main = mainMetalOf(components)
	}
	for _, c := range rules.Registered(ledger.ItemID{}, &custodyv1.ItemRegister{Origin: components}).Origin {
		all = append(all, summary.Origin{
			Source: c.Source, Micrograms: c.Micrograms, Harvested: material == custodyv1.Material_MATERIAL_PEARL,
			Alloying: c.Metal != main,
		})
	}
	return originsOf(material, all)
}

// mainMetalOf is provenance.MainMetal for the alloy that some components make up.
func mainMetalOf(components []*custodyv1.OriginComponent) custodyv1.Metal {
	weights := map[custodyv1.Metal]uint64{}
	for _, c := range components {
		weights[c.Metal] += c.Micrograms
	}
	var matter rules.Matter
	for _, metal := range slices.Sorted(maps.Keys(weights)) {
		matter.Mass += weights[metal]
		matter.Composition = append(matter.Composition, rules.Constituent{Metal: metal, Micrograms: weights[metal]})
	}
	return provenance.MainMetal(matter)
}

func originsOf(material custodyv1.Material, all []summary.Origin) Phrase {
	return phraseOf(func(s style) string { return s.origins(material, all) })
}

func (s style) origins(material custodyv1.Material, all []summary.Origin) string {
	var parts []string
	for _, o := range all {
		text := s.origin(o)
		if telling.RepeatsOrigin(o, all) {
			text = words.Of(o.Metal) + ", origin " + telling.NotKnownSeparately
		}
		if len(all) > 1 {
			text = s.mass(material, o.Micrograms) + " " + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ")
}

// origin words an origin with its levels. No document claims a mine, and the producer has a level of its own.
func (s style) origin(o summary.Origin) string {
	const stated = custodyv1.Evidence_EVIDENCE_STATED
	at := func(text string, level custodyv1.Evidence) string {
		if text == "" {
			return ""
		}
		return text + " (" + telling.Level(max(level, stated)) + ")"
	}
	place := s.natures(words.Join(" ", words.Of(o.Metal), telling.Names{}.Place(o)))
	mine := words.After(", mine ", o.Mine)
	producer := words.After(", ", telling.ProducedBy(o.Producer))
	refiner := words.After(", ", telling.StatedRefiner(o.Source))
	var ownership string
	if o.StateOwnership != 0 {
		ownership = ", state ownership " + words.Of(o.StateOwnership) + " on " + telling.Moment(o.OwnershipAsOf)
	}
	later := words.After(", ", telling.Names{}.Reported(o))
	if len(o.RefinedBy) > 0 {
		later += ", " + telling.RefinedBy(o.RefinedBy)
	}
	if max(o.Level, o.ProducerLevel) <= stated {
		return place + mine + producer + refiner + ownership + " (stated)" + later
	}
	return at(place+refiner, o.Level) + at(mine, stated) +
		at(producer, o.ProducerLevel) + at(ownership, stated) + later
}

// Party prints a party id given as bytes by a node.
func Party(b []byte) string {
	if len(b) != len(ledger.PartyID{}) {
		return fmt.Sprintf("a party id of %d bytes", len(b))
	}
	return ledger.PartyID(b).String()
}

// Holder names who has something, on the ledger or outside.
func Holder(h *custodyv1.Holder) string {
	if outside := h.GetOutside(); outside != nil {
		return fmt.Sprintf("somebody outside the ledger in %s (%s), released by %s in entry %d", outside.Country, words.Of(outside.Reason), Party(outside.ReleasedBy), outside.SinceIndex)
	}
	return Party(h.GetParty())
}

// ClaimsText says how well each claim is borne out.
func ClaimsText(claims []*custodyv1.ClaimMade) string {
	var texts []string
	for _, c := range claims {
		texts = append(texts, words.Of(c.Claim)+" "+words.Of(c.Level))
	}
	return strings.Join(texts, ", ")
}

// Portion writes a part of a parcel in carats, as JSON has it. People read PortionOf.
func Portion(p *custodyv1.Portion) string {
	if p.GetMicrograms() == 0 {
		return telling.Count(int(p.GetCount()), "piece")
	}
	text := vocabulary.Format(p.GetMicrograms(), custodyv1.Unit_UNIT_CARAT)
	if p.GetCount() > 0 {
		text += fmt.Sprintf(", %d pieces", p.GetCount())
	}
	return text
}

// PortionOf writes a part of goods in their unit: carats for stones and pearls, grams for all else.
// If the goods are not known, it is Portion.
func PortionOf(p *custodyv1.Portion, of *custodyv1.MatterView) string { return exact.portion(p, of) }

func (s style) portion(p *custodyv1.Portion, of *custodyv1.MatterView) string {
	if p.GetMicrograms() == 0 || of.GetForm() == 0 || telling.IsStone(of.Material) {
		return Portion(p)
	}
	text := s.mass(of.Material, p.Micrograms)
	if p.Count > 0 {
		text += ", " + telling.Count(int(p.Count), "piece")
	}
	return text
}

// TagPortion is like PortionOf, with grams as on a price tag.
func TagPortion(p *custodyv1.Portion, of *custodyv1.MatterView) string {
	return forPeople.portion(p, of)
}

// Name calls goods what a dealer would: oval diamond 0.72 ct F VS2.
func Name(g telling.Described) string { return NameIn(g, telling.Tag{}) }

// NameIn is Name with the weights of a tag.
func NameIn(g telling.Described, tag telling.Tag) string {
	m := telling.MatterOf(g)
	switch {
	case tag.Scale && alloyOf(m).name() != "": // it is for a paper
		return PaperAlloyName(m, tag)
	case m.Form != custodyv1.Form_FORM_PIECE:
		return tag.PartName(summary.Part{Matter: m, Description: g.GetDescription()})
	case m.Mass == 0:
		return telling.Goods(m) + " of unknown weight"
	case m.Count > 1:
		return telling.Goods(m) + " of " + tag.Weight(m.Mass, m.Material, 1) + " in all"
	}
	return telling.Goods(m) + " of " + tag.Weight(m.Mass, m.Material, 1)
}
