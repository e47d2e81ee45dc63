package stocklist

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// This file limits the nature that a shop states for a whole list to the stones whose kind is known.

const otherGem = "other gem"

var askGemNature = &Question{
	Key: KeyGemNature, Choices: natureChoices,
	Text: "Some colored stones have no named kind, so their nature stays unknown. What are the named ones, such as ruby? " +
		"Without an answer here, they get the nature that you gave for the whole list.",
}

func isVague(p parse.Part) bool {
	return p.Material == gem && p.Name == "" && (p.Species == "" || p.Species == "other")
}

// isTooVagueForList reports whether stones may be anything, glass included, whatever the list's other stones are.
func (b *bill) isTooVagueForList(s *stoneLine) bool {
	if !isVague(s.Part) {
		return false
	}
	if b.isConfirmed { // a group that only weighs stones can be given a nature of its own
		return s.byName || b.mapping.Groups[s.slot].Nature == ""
	}
	// A script is not newly refused where the ledger cannot record an unknown nature.
	return b.nature == natural && !b.loose && (b.list.NeedVersion3 == nil || b.list.NeedVersion3() == nil)
}

func (b *bill) assumeNoNature() {
	var q *Question
	if b.isConfirmed { // the answer is part of a mapping
		q = b.unanswered(askGemNature)
	}
	b.assume(KeyNature, "stones of no named kind: not known whether natural", unsaid, q)
}

// isSaidUnknown reports whether the shop has explained a word or cell of the row as such stones of unknown nature.
func (r *reading) isSaidUnknown(stone parse.Part) bool {
	says := func(meaning string) bool {
		name, isUnknown := strings.CutSuffix(meaning, parse.OfUnknownNature)
		return isUnknown && slices.ContainsFunc(parse.Stones(name), func(p parse.Part) bool {
			p.Name = stone.Name // loose stones have none
			return p.SameKind(stone)
		})
	}
	for _, c := range r.columns {
		text := r.cells.Cell(c.index)
		if len(c.replaced) > 0 && says(c.replaced[strings.ToLower(words.OneLine(text))]) {
			return true
		}
		for _, word := range c.gloss(text).words {
			if says(c.glossary[word]) {
				return true
			}
		}
	}
	return false
}

// checkListNature holds back loose stones that the list's nature does not cover. The ledger needs their nature.
func (r *reading) checkListNature() {
	const expected = "to be told whether these stones are natural: only set stones can be of unknown nature"
	c, text := r.cell("species")
	stone := parse.Part{Material: r.said.Material, Species: r.said.Species}
	isUnnamedGem := func() bool {
		return r.isConfirmed && text != "" && r.Register.Nature == natural && stone.Species == "other" && r.gemName() == ""
	}
	switch {
	case r.isSaidUnknown(stone):
		r.fail(nil, expected)
	case isUnnamedGem():
		r.askCell(c, expected, looseKindChoices...)
	}
}

var looseKindChoices = []string{"other natural gem", "other laboratory-grown gem", "diamond", "other imitation gem"}

// askSetStone asks which stones a cell of a piece means.
func (b *bill) askSetStone(c *column) {
	b.askRole(c, "a kind of stone, such as diamond, ruby or cubic zirconia", otherGem, "other laboratory-grown gem", "other material", "none")
	q := b.questions[len(b.questions)-1]
	q.Labels = map[string]string{otherGem: otherGem + parse.OfUnknownNature}
	if c.saysNotNatural(b.text(c)) {
		q.Choices = append(q.Choices, "laboratory-grown diamond")
	} else {
		q.Choices = append(q.Choices, "diamond", "cubic zirconia")
	}
}

// offerUnknownNature adds that choice to the question about a word, unless the trade uses the word for grown or plated goods.
func (q *Question) offerUnknownNature(word string) {
	stone := otherGem
	if len(q.Choices) > 0 && parse.Stones(q.Choices[0]) != nil {
		stone = q.Choices[0]
	}
	if meaning := stone + parse.OfUnknownNature; parse.CheckMeaning(word, meaning) == nil {
		q.Choices = append(q.Choices, meaning)
	}
}
