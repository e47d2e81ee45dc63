package certificate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has what a certificate's page says beside its rows of materials. The page states each fact once.

// headline names the goods without their figures: in the shop's own words, or as "ring with diamonds".
func (c *Certificate) headline() string {
	s, name := c.piece.Summary, c.details.Name
	if isDescriptive := strings.Contains(name, " "); isDescriptive {
		return name
	}
	var stones []string
	for _, stone := range telling.StonesOf(s) {
		if noun := telling.QualifiedNoun(stone.Matter) + telling.NatureMark(stone); !slices.Contains(stones, noun) {
			stones = append(stones, noun)
		}
	}
	isPiece := s.Matter.Form == custodyv1.Form_FORM_PIECE
	switch {
	case !isPiece && len(stones) == 0:
		return c.Title
	case !isPiece:
		return stones[0]
	case len(stones) == 0 || len(stones) > partsMax:
		return cmp.Or(name, "piece of jewelry")
	}
	return cmp.Or(name, "piece of jewelry") + " with " + telling.List(stones, "and")
}

// describeStone returns the weight, grades and numbers of a stone for its row: "0.72 ct, oval, color F, GIA 2300000017".
func describeStone(m Material) string {
	values := []string{m.Weight, m.part.Description.GetShape()}
	for _, fact := range gradeFacts(m.part.Description) {
		values = append(values, strings.ToLower(fact.Term)+" "+fact.Value)
	}
	values = append(values, telling.NumbersOf(m.part.Numbers)...)
	return strings.Join(slices.DeleteFunc(values, func(value string) bool { return value == "" }), ", ")
}

// particulars returns the facts that the rows of materials lack.
func (c *Certificate) particulars() (facts look.Facts) {
	s, notes := c.piece.Summary, c.details.Notes
	stones := telling.StonesOf(s)
	if len(stones) == 1 {
		facts.Add("Shape", telling.Capital(stones[0].Description.GetShape()))
		facts = append(facts, gradeFacts(stones[0].Description)...)
	}
	if len(stones) > 1 {
		facts.Add("Number of the piece", firstOf(telling.NumbersOf(s.Numbers)))
	} else {
		facts.Add("Number", firstOf(numbers(s)))
	}
	facts.Add("Treatment", telling.Capital(notes.Treatments(s)))
	facts.Add("Care", strings.Join(c.Care, " "))
	isWeightOfItsPart := len(s.Parts) == 1 && s.Parts[0].Matter.Mass == s.Matter.Mass
	if s.Matter.Mass > 0 && !isWeightOfItsPart {
		facts.Add("Total weight", telling.Tag{Scale: true, Notes: notes}.WeightOf(rules.Matter{Mass: s.Matter.Mass}))
	}
	facts.Add("Size of the piece", c.details.Size)
	facts.Add("Route", telling.Capital(telling.RouteWithoutBusinesses(c.Route)))
	return facts
}
