package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var treatmentChoices = []string{"filled", "laser drilled", "heated", "irradiated", "HPHT", "unknown"}

func (r looseReader) readTreatments() {
	all := r.treatmentsInAnswers()
	for _, c := range r.byField["treatment"] {
		codes := r.treatmentsIn(c)
		if r.Register.Nature == labGrown && (slices.Contains(codes, "HP") || slices.Contains(codes, "N")) {
			r.keepPrivately(c, "of a laboratory-grown stone, this may say how it was grown")
			continue
		}
		all = append(all, codes...)
	}
	if r.Register.Material != diamond && r.Register.Nature != labGrown {
		all = append(all, r.markedTreatments()...)
	}
	stated := all != nil
	for _, c := range r.captions {
		if !stated && c.topics.Has(parse.Treatment) && r.Register.Nature != labGrown {
			key := c.key(KeyTreatment)
			answer := cmp.Or(r.list.answers[key], r.list.answers[KeyTreatment])
			all = append(all, r.answeredTreatments(answer, key, "with "+c.String())...)
		}
	}
	if len(all) > 0 {
		slices.Sort(all)
		r.Register.Treatments = &custodyv1.Treatments{List: typedgoods.TreatmentList, Codes: typedgoods.TreatmentCodes(all, r.list.RulesVersion)}
	}
}

// treatmentsIn reads a cell that names treatments, or that says yes to the one in its header.
func (r looseReader) treatmentsIn(c *column) []string {
	text, _ := r.raw(c)
	yes, isFlag := parse.YesNo(text)
	switch {
	case !isFlag:
		codes := r.wordIn(c, parse.Treatments)
		isUnnamedTreatment := codes == "" && r.Register.Material == diamond && r.Register.Nature == natural && slices.Contains(r.partly, c) &&
			(isEnhancedCode(text) || parse.TopicsOf(text).Has(parse.Treatment))
		if isUnnamedTreatment {
			r.askCell(c, "the treatment itself, such as filled or laser drilled", treatmentChoices...)
		}
		return strings.Fields(codes)
	case yes == c.topics.Has(parse.Affirms):
		return nil
	}
	answer := c.replaced[strings.ToLower(c.name())]
	if codes, err := parse.Treatments(strings.TrimSuffix(c.text, "?")); err == nil && yes {
		answer = cmp.Or(answer, codes)
	}
	r.partly = append(r.partly, c)
	return r.answeredTreatments(answer, "treatment:"+c.name(), fmt.Sprintf("with %s %s", c.name(), quoted(text)))
}

// answeredTreatments returns the codes of an answer, and asks if there is none that can be read.
func (r *reading) answeredTreatments(answer, key, which string) []string {
	if answer != "" && parse.Empty(answer) {
		r.warn("no treatment is recorded for the stones "+which, "")
		if answer != "none" && !IsTyped(r.answer) { // the ledger cannot say that stones are treated without saying how
			r.mark(UnclearTreatment, "the stones "+which)
		}
		return nil
	}
	codes, err := parse.Treatments(answer)
	if err != nil || codes == "" {
		r.blocking = append(r.blocking, &Question{
			Key:     key,
			Text:    "What was done to the stones " + which + "?",
			Choices: treatmentChoices,
			Open:    true,
		})
	}
	return strings.Fields(codes)
}

// isEnhancedCode reports whether a cell is the trade's code for clarity enhanced, or for internal laser drilling.
func isEnhancedCode(text string) bool { return text == "CE" || text == "KM" }

// treatmentMark captures one or two capitals that stand alone in a note, such as the H of "H, windowed".
var treatmentMark = lazyregexp.New(`(?:^|[,;/(]) *([A-Z]{1,2}) *(?:$|[,;/)])`)

// markedTreatments returns the codes that marks in the row's notes stand for. The row is doubtful until the shop has
// said once what such a mark means. Call it only for stones whose grades have no letters.
func (r *reading) markedTreatments() (all []string) {
	for _, c := range r.columns {
		if !c.isRemark() && (c.use.Meaning != "note" || !c.topics.Has(parse.Treatment)) {
			continue
		}
		for _, match := range treatmentMark.FindAllStringSubmatch(r.cells.Cell(c.index), -1) {
			usual, err := parse.Treatments(match[1])
			if err != nil || usual == "" {
				continue
			}
			key := KeyTreatment + ":" + match[1] + " under " + strings.ToLower(c.name())
			answer := r.list.answers[key]
			codes, err := parse.Treatments(answer)
			isAnswered := err == nil && codes != "" || answer != "" && parse.Empty(answer)
			if isAnswered {
				all = append(all, strings.Fields(codes)...)
				continue
			}
			r.doubtCell(UnclearTreatment, c)
			r.questions = append(r.questions, &Question{
				Key: key, Text: fmt.Sprintf("What does %s mean in %s?", quoted(match[1]), c.name()), Open: true, Optional: true,
				Choices: []string{parse.TreatmentWords(usual), "none"}, Labels: map[string]string{"none": "it is no treatment"},
			})
		}
	}
	return all
}
