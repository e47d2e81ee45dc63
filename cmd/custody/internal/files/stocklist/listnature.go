package stocklist

import "github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"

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
func (b registrar) isTooVagueForList(s *stoneLine) bool {
	if !isVague(s.Part) {
		return false
	}
	if b.isConfirmed { // a group that only weighs stones can be given a nature of its own
		return s.byName || b.mapping.Groups[s.slot].Nature == ""
	}
	// A script is not newly refused where the ledger cannot record an unknown nature.
	return b.nature == natural && !b.loose && (b.list.NeedVersion3 == nil || b.list.NeedVersion3() == nil)
}

func (b registrar) assumeNoNature() {
	var q *Question
	if b.isConfirmed { // the answer is part of a mapping
		q = b.unanswered(askGemNature)
	}
	b.assume(KeyNature, "stones of no named kind: not known whether natural", unsaid, q)
}

var looseKindChoices = []string{"other natural gem", "other laboratory-grown gem", "diamond", "other imitation gem"}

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
