package declaration

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Answer is the declarant's report that a supplier contradicts the record of a material. It changes no fact.
type Answer struct {
	// Part counts the item's parts from 1, and Material names that part. Both are absent for goods of one part.
	Part     int    `json:"part,omitempty"`
	Material string `json:"material,omitempty"`
	// Ground is summary.OtherOrigin or summary.OtherNature. It is absent if the declarant did not keep what was said.
	Ground string          `json:"ground,omitempty"`
	Said   summary.Finding `json:"said,omitzero"`
	// Recorded has the countries that the answer was compared with.
	Recorded []string `json:"recorded,omitempty"`
	// OfRepair means that it is not a supplier's answer, but what the record of a part says that a repair has set.
	OfRepair bool `json:"of_repair,omitempty"`
}

// answerOf returns the declarant's report of a concern that is summary.Concern.IsUnrecorded.
func answerOf(c summary.Concern) Answer {
	return Answer{
		Part: c.Part, Material: c.Material, Ground: c.Ground, Said: c.Found, Recorded: c.Was.Countries,
		OfRepair: c.Code == summary.RepairPartUnrecorded,
	}
}

// concern is the reverse of answerOf, for text that nobody has checked.
func (a Answer) concern() summary.Concern {
	c := summary.Concern{
		Code: summary.AnswerUnrecorded, Rank: summary.Warning, Part: max(a.Part, 0), Material: oneLine(a.Material),
		Found: summary.Finding{
			Kind: oneLine(a.Said.Kind), Countries: strings.Fields(oneLine(strings.Join(a.Said.Countries, " "))),
			Producer: oneLine(a.Said.Producer), Refiner: oneLine(a.Said.Refiner), Nature: oneLine(a.Said.Nature),
		},
		Was: summary.Finding{Countries: a.Recorded},
	}
	if a.Ground == summary.OtherOrigin || a.Ground == summary.OtherNature {
		c.Ground = a.Ground
	}
	if a.OfRepair {
		c.Code = summary.RepairPartUnrecorded
	}
	return c
}

// answerText words a supplier's contrary answer as the declarant's word.
func answerText(goods *summary.Summary, c summary.Concern) string {
	c = telling.Qualified(goods, summary.Concerns{c})[0]
	about := words.After(" on the ", c.Material)
	c.Material = ""
	return answerPhrase + about + " that " + telling.Clause(c) + "."
}

// addAnswers adds the warnings of contrary answers, and marks the materials that they are about.
func (item *Item) addAnswers(answers []Answer) {
	for _, answer := range answers {
		c := answer.concern()
		item.answers = append(item.answers, c)
		item.ownWarnings = append(item.ownWarnings, Cause{Code: string(c.Code), Rank: c.Rank, Text: answerText(item.goods, c)})
		parts := item.goods.PartsMeantBy(c)
		for _, m := range item.Materials {
			if slices.Contains(parts, m.part) && !m.Alloying {
				m.answers = append(slices.Clip(m.answers), c.Found)
				m.hasContraryReply = m.hasContraryReply || !answer.OfRepair
			}
		}
	}
}

// Answers returns the suppliers' answers that the declarant reports against the item's record.
func (item *Item) Answers() summary.Concerns { return item.answers }

// contraryAnswers is what suppliers have said against the record of a material.
type contraryAnswers []summary.Finding

// text returns a clause on the answers, or "" if there are none.
func (list contraryAnswers) text() string {
	var said []string
	for _, finding := range list {
		if text := telling.Finding(finding); text != "" {
			said = words.AppendOnce(said, text)
		}
	}
	switch {
	case len(list) == 0:
		return ""
	case len(said) == 0:
		return "a supplier contradicts this"
	}
	return "a supplier says " + telling.List(said, "and also")
}

func (list contraryAnswers) countries() (countries []string) {
	for _, finding := range list {
		countries = append(countries, finding.Countries...)
	}
	return countries
}

// addTo adds the answers' countries to codes that have spaces between them.
func (list contraryAnswers) addTo(codes string) string {
	if len(list) == 0 {
		return codes
	}
	all := append(strings.Fields(codes), list.countries()...)
	slices.Sort(all)
	return strings.Join(slices.Compact(all), " ")
}

// disownedBy returns the corrections that stand for an answer in readers that know no answers. Such a reader then
// says that the declarant does not vouch for the recorded countries, and never screens the goods as clear.
func disownedBy(answer summary.Concern, goods *summary.Summary) (corrections []Correction) {
	for _, index := range goods.PartsMeantBy(answer) {
		part := goods.Parts[index]
		for _, o := range part.Origins {
			if o.Countries != "" && !o.Alloying {
				corrections = append(corrections, Correction{
					Material: summary.MaterialOf(part.Matter), Recorded: o.Countries, Unsettled: true, ForAnswer: true,
				})
			}
		}
	}
	return corrections
}
