package telling

import (
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Gradings is GradingsOf for a reader with the entries.
func Gradings(item *provenance.Item) []string {
	s := &summary.Summary{Matter: item.Matter}
	for _, part := range item.Parts() {
		s.Parts = append(s.Parts, gradedPart(part))
	}
	return GradingsOf(s)
}

func gradedPart(stone provenance.Part) summary.Part {
	p := partOf(stone)
	p.Numbers = stone.Numbers()
	p.Grading = summary.GradingWords(stone)
	return p
}

// GradingOf says whose word the grades and report number of a stone are; "" if it has neither.
func GradingOf(stone summary.Part) string {
	d, g := stone.Description, stone.Grading
	graded := joinWords(d.GetColour(), d.GetClarity(), d.GetCut(), Grade(d)) != ""
	numbered := len(NumbersOf(stone.Numbers)) > 0
	switch {
	case g.Regraded:
		text := "Grades " + WhoSaysOf(g.Grades) + ", who changed them; they are not a laboratory's."
		if numbered {
			text += " Number " + WhoSaysOf(g.Number) + "."
		}
		return text
	case graded && numbered && g.Grades.Basis != g.Number.Basis:
		return "Grades " + WhoSaysOf(g.Grades) + ". Number " + WhoSaysOf(g.Number) + "."
	case graded && numbered:
		return "Grades and number " + WhoSaysOf(g.Grades) + "."
	case graded:
		return "Grades " + WhoSaysOf(g.Grades) + "."
	case len(NumbersOf(stone.Numbers)) > 1 && g.Number.Basis > provenance.BasisSeller: // g.Number is about one report
		return "Numbers " + List(NumbersOf(stone.Numbers), "and") + ", one of them " + WhoSaysOf(g.Number) + "."
	case numbered:
		return "Number " + List(NumbersOf(stone.Numbers), "and") + " " + WhoSaysOf(g.Number) + "."
	}
	return ""
}

// GradingsOf is GradingOf for all stones of an item. Stones of which the same is said share one statement.
func GradingsOf(s *summary.Summary) (list []string) {
	var plain []string
	for _, stone := range StonesOf(s) {
		if text := GradingOf(stone); text != "" {
			plain = addOnce(plain, text)
			list = addOnce(list, Capital(PartNameOf(stone))+": "+strings.ToLower(text[:1])+text[1:])
		}
	}
	if len(plain) == 1 && len(list) == len(StonesOf(s)) {
		return plain
	}
	return list
}
