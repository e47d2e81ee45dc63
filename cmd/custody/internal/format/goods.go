// Package format describes items, goods and events: in words for people, and in the
// JSON fields that programs read.
package format

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Goods says in a few words what something is.
func Goods(g telling.Described) string {
	d := g.GetDescription()
	m := telling.MatterOf(g)
	parts := []string{material(m)}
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
		weight = fmt.Sprintf("%s (%s)", massText(m.Material, m.Mass), words.Of(g.GetMass().GetBasis()))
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

// massText prints a mass in the unit that its trade uses: carats for stones and
// pearls, grams for all else.
func massText(material custodyv1.Material, micrograms uint64) string {
	if telling.IsStone(material) {
		return parse.FormatCarats(micrograms) + " ct"
	}
	return vocabulary.Format(micrograms, custodyv1.Unit_UNIT_GRAM)
}

// SubstanceText is a mass of one material, of metals of one metal.
func SubstanceText(material custodyv1.Material, metal custodyv1.Metal, micrograms uint64) string {
	if metal != 0 {
		return vocabulary.Format(micrograms, custodyv1.Unit_UNIT_GRAM) + " of " + words.Of(metal)
	}
	return vocabulary.Format(micrograms, custodyv1.Unit_UNIT_CARAT) + " of " + words.Of(material)
}

// material is telling.Goods of one thing. Programs match "gold 1000" and a pearl's bare species in JSON.
func material(m rules.Matter) string {
	if m.Form = custodyv1.Form_FORM_SINGLE; m.Species != "" {
		m.Material = custodyv1.Material_MATERIAL_GEM
	}
	if len(m.Composition) == 1 {
		return telling.Goods(m) + " 1000"
	}
	return telling.Goods(m)
}

// withFineness rewrites the text of Goods for an alloy such as gold 999.9, which whole thousandths would call pure.
func withFineness(text string, g telling.Described) string {
	m := telling.MatterOf(g)
	for _, c := range m.Composition {
		if rest := m.Mass - c.Micrograms; rest > 0 && rest <= m.Mass/2000 {
			tenths := min(10_000-(rest*10_000+m.Mass/2)/m.Mass, 9_999)
			return strings.Replace(text, material(m), fmt.Sprintf("%s %d.%d", vocabulary.Word(c.Metal), tenths/10, tenths%10), 1)
		}
	}
	return text
}

var exactGrams = regexp.MustCompile(`\b\d+\.\d{4,6} g\b`)

// RoundWeights rewrites weights with more than three decimals of a gram, which JSON keeps, as on a price tag.
func RoundWeights(text string) string {
	return exactGrams.ReplaceAllStringFunc(text, func(weight string) string {
		micrograms, ok := vocabulary.Exact(strings.TrimSuffix(weight, " g"), 1e6)
		if !ok || micrograms == 0 {
			return weight
		}
		return telling.TagWeight(micrograms, custodyv1.Material_MATERIAL_METAL)
	})
}

// origins says where goods came from, as it was stated or follows from what was.
func origins(material custodyv1.Material, components []*custodyv1.OriginComponent) string {
	var all []summary.Origin
	for _, c := range rules.Registered(ledger.ItemID{}, &custodyv1.ItemRegister{Origin: components}).Origin {
		all = append(all, summary.Origin{
			Source: c.Source, Micrograms: c.Micrograms, Harvested: material == custodyv1.Material_MATERIAL_PEARL,
		})
	}
	return originsOf(material, all)
}

func originsOf(material custodyv1.Material, all []summary.Origin) string {
	var parts []string
	for _, o := range all {
		text := originText(o)
		if len(all) > 1 {
			text = massText(material, o.Micrograms) + " " + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ")
}

// originText words an origin with its levels. No document claims a mine, and the producer has a level of its own.
func originText(o summary.Origin) string {
	const stated = custodyv1.Evidence_EVIDENCE_STATED
	at := func(text string, level custodyv1.Evidence) string {
		if text == "" {
			return ""
		}
		return text + " (" + telling.Level(max(level, stated)) + ")"
	}
	place := words.Join(" ", words.Of(o.Metal), words.InFull(o.Kind), words.After("in ", telling.List(strings.Fields(o.Countries), "or")))
	if o.Harvested || provenance.Cultivated(o.Kind) {
		place = telling.Names{}.Place(o)
	}
	mine := words.After(", mine ", o.Mine)
	producer := words.After(", producer ", o.Producer)
	var ownership string
	if o.StateOwnership != 0 {
		ownership = ", state ownership " + words.Of(o.StateOwnership) + " on " + telling.Moment(o.OwnershipAsOf)
	}
	later := words.After(", ", telling.Names{}.Reported(o))
	if len(o.RefinedBy) > 0 {
		later += ", " + telling.RefinedBy(o.RefinedBy)
	}
	if max(o.Level, o.ProducerLevel) <= stated {
		return place + mine + producer + refiner(o.Refiner, o.RefinerID) + ownership + " (stated)" + later
	}
	return at(place+refiner(o.Refiner, o.RefinerID), o.Level) + at(mine, stated) +
		at(producer, o.ProducerLevel) + at(ownership, stated) + later
}

func refiner(name, id string) string { return words.After(", refiner ", words.Join(" ", name, id)) }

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
func PortionOf(p *custodyv1.Portion, of *custodyv1.MatterView) string {
	if p.GetMicrograms() == 0 || of.GetForm() == 0 || telling.IsStone(of.Material) {
		return Portion(p)
	}
	text := vocabulary.Format(p.Micrograms, custodyv1.Unit_UNIT_GRAM)
	if p.Count > 0 {
		text += ", " + telling.Count(int(p.Count), "piece")
	}
	return text
}

// Name calls goods what a dealer would: oval diamond 0.72 ct F VS2.
func Name(g telling.Described) string {
	m := telling.MatterOf(g)
	switch {
	case m.Form == custodyv1.Form_FORM_PIECE && m.Mass == 0:
		return telling.Goods(m) + " of unknown weight"
	case m.Form == custodyv1.Form_FORM_PIECE && m.Count > 1:
		return telling.Goods(m) + " of " + telling.TagWeight(m.Mass, m.Material) + " in all"
	case m.Form == custodyv1.Form_FORM_PIECE:
		return telling.Goods(m) + " of " + telling.TagWeight(m.Mass, m.Material)
	}
	return telling.PartName(provenance.Part{Matter: m, Item: &provenance.Item{Described: provenance.Described{Description: g.GetDescription()}}})
}
