package certificate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FactsOf describes an item: its main stone in full, then its other parts.
func FactsOf(s *summary.Summary) (facts look.Facts) { return FactsIn(s, telling.Tag{Scale: true}) }

// FactsIn is FactsOf with a tag's weights of metal, and its notes.
func FactsIn(s *summary.Summary, tag telling.Tag) (facts look.Facts) {
	stones := telling.StonesOf(s)
	if len(stones) > 0 {
		facts = stoneFacts(stones[0])
		if len(stones) > 1 {
			facts.Add("Its number", firstOf(telling.NumbersOf(stones[0].Numbers)))
		}
		facts.Add("Other stones", otherStones(stones))
	}
	facts.Add("Treatment", telling.Capital(telling.Treatments(s)))
	facts.Add("Metal", metals(s, tag))
	if s.Matter.Form == custodyv1.Form_FORM_PIECE || len(stones) == 0 {
		facts.Add("Total weight", weightFact(tag, rules.Matter{Mass: s.Matter.Mass}))
	}
	if s.Matter.Incomplete {
		facts.Add("Further parts", "It may have parts that are not listed")
	}
	if len(stones) > 1 { // each stone stands with its own number
		facts.Add("Number of the piece", firstOf(telling.NumbersOf(s.Numbers)))
	} else {
		facts.Add("Number", firstOf(numbers(s)))
	}
	return facts
}

func stoneFacts(stone summary.Part) (facts look.Facts) {
	m, d := stone.Matter, stone.Description
	name := vocabulary.Word(m.Nature) + " " + telling.Noun(m)
	if m.NatureUnknown() {
		name = telling.Noun(m) + "; not known whether natural"
	}
	facts.Add("Stone", telling.Capital(name)+telling.NatureMark(stone))
	facts.Add("Shape", telling.Capital(d.GetShape()))
	facts.Add("Weight", weightFact(telling.Tag{Total: true, Scale: true}, m))
	return append(facts, gradeFacts(d)...)
}

func gradeFacts(d *custodyv1.Description) (facts look.Facts) {
	facts.Add("Color", telling.Capital(d.GetColour()))
	facts.Add("Clarity", d.GetClarity())
	facts.Add("Grade", telling.Grade(d))
	facts.Add("Cut", telling.Capital(d.GetCut()))
	facts.Add("Size", telling.Size(d, " × ", telling.Millimetres))
	return facts
}

// weightFact returns the value for a label that already says "weight".
func weightFact(tag telling.Tag, m rules.Matter) string {
	if m.Mass == 0 {
		return "Unknown"
	}
	return tag.WeightOf(m)
}

// numbers lists those of the item and of its parts.
func numbers(s *summary.Summary) []string {
	ids := slices.Clone(s.Numbers)
	for _, part := range s.Parts {
		ids = append(ids, part.Numbers...)
	}
	return telling.NumbersOf(ids)
}

// metals adds up the parts of each alloy. However many alloys there are, it names every plating.
func metals(s *summary.Summary, tag telling.Tag) string {
	notes := tag.ShopNotes()
	var alloys []string
	masses, unweighed := map[string]uint64{}, map[string]bool{}
	for _, part := range notes.MetalsInOrder(s) {
		if notes.IsPlating(s, part) {
			continue
		}
		name := notes.MetalName(s, part)
		if !slices.Contains(alloys, name) {
			alloys = append(alloys, name)
		}
		unweighed[name] = unweighed[name] || part.Matter.Mass == 0
		masses[name] += part.Matter.Mass
	}
	for i, name := range alloys {
		weight := tag.Weight(masses[name], custodyv1.Material_MATERIAL_METAL, 1)
		if unweighed[name] && masses[name] > 0 {
			weight = "more than " + weight
		}
		alloys[i] += ", " + weight
	}
	var all []string
	if alloys != nil {
		all = append(all, firstOf(alloys))
	}
	for _, metal := range notes.PlatingsOf(s) {
		all = append(all, notes.PlatingName(metal))
	}
	return telling.Capital(strings.Join(all, "; "))
}

// otherStones names all stones but the first. What is not natural comes first, so that it is not among what is left out.
func otherStones(stones []summary.Part) string {
	notNatural := func(p summary.Part) bool { return p.Matter.Nature != custodyv1.Nature_NATURE_NATURAL }
	mixed := slices.ContainsFunc(stones, notNatural)
	var names, natural []string
	for _, part := range stones[1:] {
		name := strings.Join(append([]string{telling.TagNameOf(part)}, telling.NumbersOf(part.Numbers)...), ", ")
		switch {
		case part.NatureDisputed:
			names = append(names, name+telling.NatureMark(part))
		case notNatural(part):
			names = append(names, name)
		case mixed:
			natural = append(natural, strings.Join(append([]string{naturalName(part)}, telling.NumbersOf(part.Numbers)...), ", "))
		default:
			natural = append(natural, name)
		}
	}
	names = append(names, natural...)
	return telling.Capital(firstOf(names))
}

// naturalName is like telling.TagNameOf, and says that the stones are natural: "4 natural round diamonds 0.20 ctw".
func naturalName(part summary.Part) string {
	var count string
	if part.Matter.Count > 1 {
		count = telling.Pieces(part.Matter) + " "
	}
	return count + "natural " + strings.TrimPrefix(telling.TagNameOf(part), count)
}

func firstOf(texts []string) string {
	if len(texts) > partsMax {
		return fmt.Sprintf("%s and %d more", strings.Join(texts[:partsMax], "; "), len(texts)-partsMax)
	}
	return strings.Join(texts, "; ")
}
