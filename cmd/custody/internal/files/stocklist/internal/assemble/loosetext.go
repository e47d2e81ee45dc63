package assemble

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	endOfClause  = lazyregexp.New(`[,;/|()]| [-–] `)
	reportInText = lazyregexp.New(`(?i)(?:\b(\pL+)[ :#-]*)??` +
		`((?:(?:lab|grading|report|certificate|certified|cert|number|no|nr)\b[ .:#]*)*)((?:LG ?)?\d{7,12})\b(?:[-/]\w+)?`)
	reportVerbs = lazyregexp.New(`(?i)\b(comes|with|includes|accompanied by|certified by|graded by|an?)\b`)
	careAdvice  = lazyregexp.New(`(?i)\b(avoid|away from|protect|expos|sensitive|resistant|do not|don't|never (use|put|soak)|clean(ing|ed)? (it|with|in))`)
	// These nouns need one of degrees to be a treatment: "wax" and "drilled" may be something else.
	treatmentNouns = strings.Fields("oil oiling resin heat heating wax dye filling coating diffusion beryllium irradiation laser drilled thermal")
	treatmentVerbs = strings.Fields("oiled heated waxed dyed filled coated diffused irradiated lasered bleached impregnated stabilized " +
		"stabilised healed treated enhanced")
	degrees   = strings.Fields("minor moderate significant insignificant normal standard cedar only treatment treated fracture")
	negations = strings.Fields("no not non never without free nor")
)

// looseText is what the description of loose stones says of their treatments and report.
type looseText struct {
	codes        []string // plainly stated
	unsure       string   // the first sentence that may state a treatment
	untreated    bool
	reports      [][2]string // laboratory, which may be empty, and number
	unsureReport bool
}

// readDescriptions takes what names and descriptions plainly state, and asks about what they may state.
func (r looseReader) readDescriptions() {
	for _, c := range r.Columns {
		text := r.Text(c)
		isWorthReading := r.IsDescription(c) && mayStateFacts(text) && !parse.Link(text) && !r.IsExported()
		if isWorthReading {
			said := readLooseText(terms.PlainText(text))
			r.takeTreatments(c, said)
			r.takeReport(c, said)
		}
	}
}

// mayStateFacts is true of every text in which readLooseText finds something, and is much faster.
func mayStateFacts(text string) bool {
	isStem := func(word string) bool { return strings.Contains(text, word) }
	digits := 0
	for i := 0; i < len(text) && digits < 7; i++ {
		if digits++; text[i] < '0' || text[i] > '9' {
			digits = 0
		}
	}
	text = strings.ToLower(text)
	return digits == 7 || len(text) > 2 && (slices.ContainsFunc(treatmentNouns, isStem) || slices.ContainsFunc(treatmentVerbs, isStem))
}

func readLooseText(text string) (said looseText) {
	const mark = "\x00" // stands for a report, whose "No." ends no sentence
	text = reportInText.ReplaceAllStringFunc(strings.ReplaceAll(text, mark, ""), func(found string) string {
		m := reportInText.FindStringSubmatch(found)
		lab, known := parse.Lab(m[1])
		before := ""
		if label := strings.ToLower(m[2]); !known || lab == "" {
			if lab, before = "", m[1]; !strings.Contains(label, "report") && !strings.Contains(label, "cert") {
				return found
			}
		}
		said.unsureReport = said.unsureReport || !strings.HasSuffix(found, m[3])
		if report := [2]string{lab, strings.ToUpper(parse.Key(m[3]))}; !slices.Contains(said.reports, report) {
			said.reports = append(said.reports, report)
		}
		return before + " " + mark
	})
	for _, sentence := range terms.EndOfSentence.Split(text, -1) {
		hasReport := strings.Contains(sentence, mark)
		if hasReport {
			sentence = reportVerbs.ReplaceAllString(strings.ReplaceAll(sentence, mark, ""), "")
		}
		if isPlain := said.readSentence(sentence); hasReport && !isPlain {
			said.unsureReport = true
		}
	}
	return said
}

// readSentence reports whether a sentence is a plain list of traits. Only such a one states treatments.
func (said *looseText) readSentence(sentence string) (isPlain bool) {
	var codes []string
	var mentioned, denied bool
	isPlain = !strings.Contains(sentence, "?")
	for _, clause := range endOfClause.Split(sentence, -1) {
		all := parse.Words(clause)
		at := slices.IndexFunc(all, func(w string) bool { return slices.Contains(treatmentNouns, w) || slices.Contains(treatmentVerbs, w) })
		left := parse.Leftover(clause)
		said.untreated = said.untreated || slices.Contains(all, "untreated")
		switch {
		case at < 0:
			mentioned = mentioned || left != nil && parse.TopicsOf(clause).Has(parse.Treatment)
			isPlain = isPlain && left == nil
		case terms.HasAnyOf(all[max(at-4, 0):at], negations) || at+1 < len(all) && all[at+1] == "free":
			denied = true
			mentioned = mentioned || terms.HasAnyOf(all[at+1:], degrees[:4]) || slices.Contains(all, "but")
			isPlain = isPlain && left == nil
		default:
			mentioned = true
			found, err := parse.Treatments(strings.Join(left, " "))
			isStated := terms.HasAnyOf(all, degrees) || !denied && (terms.HasAnyOf(all, treatmentVerbs) || strings.Contains(parse.Key(clause), "laserdrilled"))
			isPlain = isPlain && err == nil && found != "" && isStated && !slices.ContainsFunc(left, func(w string) bool { return len(w) < 3 })
			codes = append(codes, strings.Fields(found)...)
		}
	}
	switch {
	case isPlain && !terms.HasAnyOf(codes, []string{"N", "HP"}):
		said.codes = append(said.codes, codes...)
	case mentioned && !careAdvice.MatchString(sentence):
		said.unsure = cmp.Or(said.unsure, sentence)
	}
	return isPlain
}

func (r looseReader) takeTreatments(c *table.Column, said looseText) {
	g := r.Register
	codes := slices.Compact(slices.Sorted(slices.Values(said.codes)))
	isNew := !terms.HasAll(g.Treatments.GetCodes(), codes)
	_, stated := r.Cell("treatment")
	isComposite := slices.Contains(codes, "F") && vocabulary.SpeciesGroup(g.Description.Species) == "corundum"
	isStatedInColumn := func() bool {
		return stated != "" && !isNew && g.Treatments != nil && !slices.Contains(g.Treatments.Codes, "N")
	}
	isOnlyPlainWord := stated == "" && g.Treatments == nil && said.unsure == "" && !said.untreated && !isComposite
	switch {
	case g.Nature == terms.LabGrown:
	case !isNew && said.unsure == "":
		if said.untreated && g.Treatments == nil {
			r.Warn("\"untreated\" is recorded only from a column treatment, not from a description", terms.Quoted(r.Text(c)))
		}
	case isStatedInColumn():
	case isOnlyPlainWord:
		g.Treatments = &custodyv1.Treatments{List: typedgoods.TreatmentList, Codes: codes}
		for _, code := range codes {
			r.Assume(dialog.KeyTreatment, parse.TreatmentWords(code), readout.FromDescription, nil)
		}
	case !r.CellTopics(c, r.Text(c)).Has(parse.Treatment): // else another check asks
		text := cmp.Or(said.unsure, r.Text(c))
		q := describedAs("treatment", text, "What was done to the stones described as %s?", "oiled", "heated", "filled", dialog.UnknownAnswer)
		answer := r.List.Answers[q.Key]
		added, err := parse.Treatments(answer)
		isUsableAnswer := err == nil && added != "" && (added != "N" || g.Treatments == nil)
		if isUsableAnswer {
			r.TreatmentAnswers = append(r.TreatmentAnswers, answer)
			r.setTreatments(append(slices.DeleteFunc(g.Treatments.GetCodes(), func(code string) bool { return code == "N" }), strings.Fields(added)...))
		} else if answer == "" || !parse.Empty(answer) {
			r.Questions = append(r.Questions, q)
			r.Warn("the description may state a treatment, which is not recorded; give it in a column treatment", terms.Quoted(text))
		}
	}
}

func (r looseReader) takeReport(c *table.Column, said looseText) {
	g := r.Register
	if _, stated := r.Cell("report"); said.reports == nil || stated != "" || g.OutsideIds != nil {
		return
	}
	_, labCell := r.Cell("lab")
	rowLab, _ := parse.Lab(labCell)
	lab, number := cmp.Or(said.reports[0][0], rowLab), said.reports[0][1]
	fits := func() bool {
		return lab != "" && number != "" && (g.Nature == terms.LabGrown || !typedgoods.GrownNumber.MatchString(number))
	}
	isPlainlyItsReport := fits() && !said.unsureReport && len(said.reports) == 1 && g.Count < 2 && (labCell == "" || lab == rowLab) &&
		(lab != "GIA" || typedgoods.GIANumber.MatchString(number))
	if isPlainlyItsReport {
		r.setReport(lab, number)
		r.Assume("report", "the laboratory's report number", readout.FromDescription, nil)
		return
	}
	q := describedAs("report", number, "The description has the number %s. If it is this stone's report, give laboratory and number.", "none")
	if lab != "" {
		q.Choices = []string{lab + " " + number, "none"}
	}
	answer := r.List.Answers[q.Key]
	if lab, number, _ = parse.Report(answer); fits() {
		r.setReport(lab, number)
	} else if answer == "" || !parse.Empty(answer) {
		r.Questions = append(r.Questions, q)
		r.Warn("the description may have a report number, which is not recorded; give it in the columns lab and report", terms.Quoted(r.Text(c)))
	}
}

func (r looseReader) setReport(lab, number string) {
	r.Register.OutsideIds = typedgoods.OutsideIDs(lab, number, "")
	r.Warnings = slices.DeleteFunc(r.Warnings, func(w [2]string) bool { return strings.Contains(w[0], labAlone) })
}

// describedAs returns an optional question about some words of a description. Rows with the same words share it.
func describedAs(meaning, text, format string, choices ...string) *dialog.Question {
	return &dialog.Question{
		Key:  meaning + ":described as " + strings.Join(parse.Words(text), " "),
		Text: fmt.Sprintf(format, terms.Quoted(words.OneLine(text))), Choices: choices, Open: true, Optional: true,
	}
}
