package assemble

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var treatmentChoices = []string{"filled", "laser drilled", "heated", "irradiated", "HPHT", "unknown"}

// glassFilled is the one choice that changes the nature of a ruby or sapphire, so its label says that.
const glassFilled = "glass filled"

var treatmentLabels = map[string]string{glassFilled: glassFilled + " (composite)"}

// treatmentChoicesFor returns the answers to suggest for a cell that cannot be read. None of them drops a treatment
// that the cell states, or adds one that it denies.
func treatmentChoicesFor(text string) []string {
	switch {
	case parse.RulesOutOneTreatment(strings.ReplaceAll(text, "?", "")):
		return []string{dialog.UnknownAnswer}
	case parse.HasHeavyResidue(text):
		return []string{"heated", "flux healed", glassFilled}
	case parse.HasDegree(text):
		return []string{"filled", "oiled", "heated"}
	}
	return treatmentChoices
}

func (r looseReader) readTreatments() {
	all := r.TreatmentsInAnswers()
	for _, c := range r.ByField["treatment"] {
		codes := r.treatmentsIn(c)
		if r.Register.Nature == terms.LabGrown && (slices.Contains(codes, "HP") || slices.Contains(codes, "N")) {
			r.KeepPrivately(c, "of a laboratory-grown stone, this may say how it was grown")
			continue
		}
		all = append(all, codes...)
	}
	if r.Register.Material != terms.Diamond && r.Register.Nature != terms.LabGrown {
		all = append(all, markedTreatments(r.Reading, r.stoneName())...)
	}
	stated := all != nil
	for _, c := range r.Captions {
		if !stated && c.Topics.Has(parse.Treatment) && r.Register.Nature != terms.LabGrown {
			q := askTreatment("", "stones with "+c.String(), treatmentChoices)
			q.Key = c.Key(dialog.KeyTreatment)
			all = append(all, answeredTreatments(r.Reading, q, r.List.Answers[dialog.KeyTreatment])...)
		}
	}
	if len(all) > 0 {
		slices.Sort(all)
		r.Register.Treatments = &custodyv1.Treatments{List: typedgoods.TreatmentList, Codes: slices.Compact(all)}
	}
}

// treatmentsIn reads a cell that names treatments, or that says yes to the one in its header.
func (r looseReader) treatmentsIn(c *table.Column) []string {
	text, _ := r.Raw(c)
	yes, isFlag := parse.YesNo(text)
	if codes, ok := treatmentsOfSpecies(r.Reading, c, r.stoneName()); ok {
		return codes
	}
	switch {
	case c.Denies.Of(text, parse.RulesOutOneTreatment):
		r.KeepPrivately(c, "the ledger cannot rule out one treatment alone")
		return nil // see confirmUntreated
	case terms.IsCheckMark(text):
	case !isFlag:
		codes := r.wordIn(c, parse.Treatments)
		isUnnamedTreatment := codes == "" && r.Register.Material == terms.Diamond && r.Register.Nature == terms.Natural && slices.Contains(r.Partly, c) &&
			(terms.IsEnhancedCode(text) || parse.TopicsOf(text).Has(parse.Treatment))
		if isUnnamedTreatment {
			r.AskCell(c, "the treatment itself, such as filled or laser drilled", treatmentChoices...)
		}
		return strings.Fields(codes)
	case yes == c.Topics.Has(parse.Affirms):
		return nil
	}
	return flaggedTreatments(r.Reading, c, text)
}

// flaggedTreatments reads a cell that only points to its header. The question is about that column, because the same
// mark means the opposite under "Heated" and under "Unheated".
func flaggedTreatments(r *draft.Reading, c *table.Column, text string) []string {
	answer := c.Replaced[strings.ToLower(c.Name())]
	if codes, err := parse.Treatments(strings.TrimSuffix(c.Text, "?")); err == nil && terms.IsYes(text) {
		answer = cmp.Or(answer, codes)
	}
	r.Partly = append(r.Partly, c)
	return answeredTreatments(r, askTreatment(c.Name(), fmt.Sprintf("stones with %s %s", c.Name(), terms.Quoted(text)), treatmentChoices), answer)
}

// stoneName returns the species, or the row's word for a gem that has none on the ledger, such as "jade".
func (r looseReader) stoneName() string {
	if species := r.Register.Description.Species; species != "other" {
		return cmp.Or(species, words.Of(r.Register.Material))
	}
	return cmp.Or(kindReader(r).gemName(), "gem")
}

// setTreatments records codes, and the nature that they imply.
func (r looseReader) setTreatments(codes []string) {
	g := r.Register
	if g.Nature == terms.Natural {
		var isComposite bool
		if codes, isComposite = settleFilling(r.Reading, g.Description.Species, codes); isComposite {
			g.Nature = custodyv1.Nature_NATURE_COMPOSITE
		}
	}
	if g.Treatments = nil; len(codes) > 0 {
		slices.Sort(codes)
		g.Treatments = &custodyv1.Treatments{List: typedgoods.TreatmentList, Codes: slices.Compact(codes)}
	}
}

// confirmUntreated records stones with "no heat" or "no oil" as untreated, if the shop confirms that and nothing else
// in the row speaks of a treatment.
func (r looseReader) confirmUntreated() {
	c, _ := r.Cell("treatment")
	mayNameAnother := func(other *table.Column) bool {
		text := parse.WithoutDenials(r.Text(other))
		if other.Plays("treatment") {
			return r.Text(other) != "" && !parse.RulesOutOneTreatment(r.Text(other))
		}
		return r.CellTopics(other, text).Has(parse.Treatment)
	}
	isDenied := c != nil && c.Denies.Of(r.Text(c), parse.RulesOutOneTreatment)
	isOpen := isDenied && r.Register.Treatments == nil && r.Register.Nature == terms.Natural && !slices.ContainsFunc(r.Columns, mayNameAnother)
	if isOpen && isConfirmedUntreated(r.Reading, c) {
		r.Register.Treatments = &custodyv1.Treatments{List: typedgoods.TreatmentList, Codes: []string{"N"}}
	}
}

// isConfirmedUntreated reports whether a cell rules out one treatment and the shop rules out the rest. It asks once for a list.
func isConfirmedUntreated(r *draft.Reading, c *table.Column) bool {
	if !c.Denies.Of(r.Text(c), parse.RulesOutOneTreatment) {
		return false
	}
	answer := r.List.Answers[dialog.KeyNoHeat]
	if answer == "" {
		r.Questions = append(r.Questions, new(*dialog.AskNoHeat))
	} else {
		r.Waived = append(r.Waived, c)
	}
	return answer == "untreated"
}

// treatmentQuestion asks what was done to some stones.
type treatmentQuestion struct {
	*dialog.Question
	stones string // such as `jadeite with "C"`
}

// askTreatment returns a question whose answer is stored under the subject.
func askTreatment(subject, stones string, choices []string) treatmentQuestion {
	return treatmentQuestion{stones: stones, Question: &dialog.Question{
		Key: dialog.KeyTreatment + ":" + subject, Text: "What was done to the " + stones + "?", Choices: choices, Labels: treatmentLabels, Open: true,
	}}
}

// answeredTreatments returns the codes of the answer to a question, or else of the first further answer that is given.
// It asks if there is no answer that can be read.
func answeredTreatments(r *draft.Reading, q treatmentQuestion, further ...string) []string {
	answer := cmp.Or(r.List.Answers[q.Key], cmp.Or(further...))
	if answer != "" && parse.Empty(answer) {
		r.Warn("no treatment is recorded for the "+q.stones, "")
		if answer != "none" && !dialog.IsTyped(r.Answer) { // the ledger cannot say that stones are treated without saying how
			r.Mark(readout.UnclearTreatment, "the "+q.stones)
		}
		return nil
	}
	codes, err := parse.Treatments(answer)
	if err != nil || codes == "" {
		r.Blocking = append(r.Blocking, q.Question)
	}
	r.TreatmentAnswers = append(r.TreatmentAnswers, answer)
	return strings.Fields(codes)
}

// treatmentMark captures one or two capitals that stand alone in a note, such as the H of "H, windowed".
var treatmentMark = lazyregexp.New(`(?:^|[,;/(]) *([A-Z]{1,2}) *(?:$|[,;/)])`)

// HasTreatmentMark reports whether a note has capitals that may stand for a treatment.
func HasTreatmentMark(note string) bool { return treatmentMark.MatchString(note) }

// markedTreatments returns the codes that marks in the row's notes stand for. The row is doubtful until the shop has
// said once what such a mark means. Call it only for stones whose grades have no letters.
func markedTreatments(r *draft.Reading, stone string) (all []string) {
	for _, c := range r.Columns {
		if !c.IsRemark() && (c.Use.Meaning != "note" || !c.Topics.Has(parse.Treatment)) {
			continue
		}
		for _, match := range treatmentMark.FindAllStringSubmatch(r.Cells.Cell(c.Index), -1) {
			usual, err := parse.Treatments(match[1])
			if err != nil || usual == "" {
				continue
			}
			key := dialog.KeyTreatment + ":" + match[1] + " under " + strings.ToLower(c.Name())
			_, meanings := parse.SpellOutTreatments(match[1], stone)
			if meanings == nil {
				meanings = []string{parse.TreatmentWords(usual)}
			} else {
				key += " of " + stone
			}
			answer := r.List.Answers[key]
			codes, err := parse.Treatments(answer)
			isAnswered := err == nil && codes != "" || answer != "" && parse.Empty(answer)
			if isAnswered {
				all = append(all, strings.Fields(codes)...)
				continue
			}
			r.DoubtCell(readout.UnclearTreatment, c)
			r.Questions = append(r.Questions, &dialog.Question{
				Key: key, Text: fmt.Sprintf("What does %s mean in %s?", terms.Quoted(match[1]), c.Name()), Open: true, Optional: true,
				Choices: append(slices.Clip(meanings), "none"), Labels: map[string]string{"none": "it is no treatment"},
			})
		}
	}
	return all
}
