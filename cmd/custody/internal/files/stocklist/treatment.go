package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var treatmentChoices = []string{"filled", "laser drilled", "heated", "irradiated", "HPHT", "unknown"}

func (r *reading) readTreatments() {
	all := r.treatmentsInAnswers()
	for _, c := range r.byField["treatment"] {
		codes := r.treatmentsIn(c)
		if r.Register.Nature == labGrown && (slices.Contains(codes, "HP") || slices.Contains(codes, "N")) {
			r.keepPrivately(c, "of a laboratory-grown stone, this may say how it was grown")
			continue
		}
		all = append(all, codes...)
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
func (r *reading) treatmentsIn(c *column) []string {
	text, _ := r.raw(c)
	yes, isFlag := parse.YesNo(text)
	switch {
	case !isFlag:
		codes := r.wordIn(c, parse.Treatments)
		if codes == "" && r.Register.Material == diamond && r.Register.Nature == natural && slices.Contains(r.partly, c) &&
			(isEnhancedCode(text) || parse.TopicsOf(text).Has(parse.Treatment)) {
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
