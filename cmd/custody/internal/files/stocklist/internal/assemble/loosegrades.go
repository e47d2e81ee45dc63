package assemble

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (r looseReader) readGrades() {
	d := r.Register.Description
	d.Shape, d.Clarity, d.Cut = r.word("shape", parse.Shape), r.word("clarity", parse.Clarity), r.word("cut", parse.Cut)
	if d.Shape == "other" {
		r.Partly = append(r.Partly, r.Column("shape"))
	}
	if d.Colour = r.colour(); parse.IsLetterGrade(d.Colour) && r.Register.Material != terms.Diamond && d.Species != "other" {
		d.Colour = ""
		r.KeepPrivately(cmp.Or(r.Column("color"), r.Column("fancy-color")), "letters are grades of diamonds only")
	}
}

// word reads a cell by a table of words. Coloured stones have no scale of grades, so an
// unknown word is no typing error there.
func (r looseReader) word(name string, read func(string) (string, error)) string {
	c, _ := r.Cell(name)
	if c == nil {
		return ""
	}
	return r.wordIn(c, read)
}

func (r looseReader) wordIn(c *table.Column, read func(string) (string, error)) string {
	name := c.Field.Name
	text := r.Text(c)
	if text == "" {
		return ""
	}
	word, err := c.Words.Read(text, read)
	switch {
	case err == nil || errors.Is(err, parse.ErrNoWord):
	case r.Register.Material != terms.Diamond && name != "treatment", name == "cut" && !terms.IsWeight(text): // houses have their own cut grades
		err = parse.ErrNoWord
	default:
		q := c.AskMeaningOf(name, text, "none")
		if name == "treatment" {
			q.Choices, q.Labels = treatmentChoicesFor(text), treatmentLabels
		}
		if name == "shape" && strings.EqualFold(text, "R") {
			q.Choices = []string{"round", "radiant"}
		}
		r.Ask(c, err.Error(), q)
		return ""
	}
	r.Accept(c, err)
	return word
}

// colour puts a fancy colour together as laboratories write it: intensity, overtone, hue.
func (r looseReader) colour() string {
	plain := r.PlainColour()
	hue := r.hue()
	_, intensity := r.Cell("fancy-intensity")
	switch {
	case parse.IsLetterGrade(plain) && (hue == "" || hue == "colourless"):
		return r.word("color", parse.Colour)
	case parse.IsLetterGrade(plain) && !terms.IsIntensity(intensity): // M, faint brown
		r.KeepPrivately(r.Column("fancy-color"), "the ledger gets the letter grade")
		return plain
	case hue == "":
		hue = r.word("color", parse.Colour)
	case strings.HasSuffix(plain, hue):
		hue = plain
	}
	if hue == "" && intensity != "" && !terms.IsYesNo(intensity) {
		r.KeepPrivately(r.Column("fancy-intensity"), "an intensity without a colour is not registered")
	}
	if hue == "" || parse.IsLetterGrade(hue) {
		return hue
	}
	parts := strings.Fields(strings.Join([]string{r.word("fancy-intensity", parse.Intensity), r.word("fancy-overtone", parse.Hue), r.word("fancy-secondary", parse.Hue), hue}, " "))
	var once []string
	for i, part := range parts {
		if !slices.Contains(parts[i+1:], part) {
			once = append(once, part)
		}
	}
	slices.SortStableFunc(once, func(a, b string) int { return slices.Index(leadingWords, b) - slices.Index(leadingWords, a) })
	return strings.Join(once, " ")
}

// leadingWords stand before the hues, the last one first.
var leadingWords = []string{"faint", "light", "dark", "deep", "intense", "vivid", "fancy"}

// hue takes the fullest of the columns of fancy colour: some feeds have a flag or a code beside the words.
func (r looseReader) hue() (hue string) {
	if len(r.ByField["fancy-color"]) > 1 {
		for _, c := range r.ByField["fancy-color"] {
			if text := r.Text(c); text != "" && !terms.IsYesNo(text) {
				if found, err := c.Words.Read(text, parse.Hue); err == nil && len(found) > len(hue) {
					hue = found
				}
			}
		}
	}
	if hue == "" {
		hue = r.word("fancy-color", parse.Hue)
	}
	return hue
}

func (r looseReader) readOverallGrade() {
	c, text := r.Cell("grade")
	if text == "" {
		return
	}
	switch grade, err := terms.OverallGrade(text); {
	case err != nil || r.Register.Material != terms.Diamond || r.Register.Nature != terms.LabGrown:
		r.KeepPrivately(c, "the ledger knows premium and standard, of laboratory-grown diamonds only")
	default:
		r.Register.Description.Grade = grade
	}
}

// readStage takes the stage from the row, else from the dealer's answer, else assumes polished.
func (r looseReader) readStage() {
	g := r.Register
	if slices.Contains(strings.Fields(g.Description.Shape), "rough") && r.HasStage() {
		g.Stage = terms.Rough
	}
	if !r.HasStage() {
		return
	}
	for _, c := range r.ByField["stage"] {
		stage := r.stageIn(c)
		if stage != 0 && g.Stage != 0 && stage != g.Stage {
			r.Fail(c, "the same stage as in the row's other cells")
		}
		g.Stage = cmp.Or(g.Stage, stage)
	}
	r.StatedStage = g.Stage != 0
	switch {
	case r.StatedStage:
	case r.Stage == terms.Rough && g.Description.Cut != "":
		r.Fail(r.Column("cut"), "no cut grade, since you said rough; give each row's stage in a column stage")
	case r.Stage != 0:
		g.Stage = r.Stage
		r.Assume(dialog.KeyStage, words.Of(r.Stage), readout.AsAnswered, nil)
	case g.Description.Cut == "" && r.captionOn(parse.Stage) != nil, r.List.Named.Rough && !r.LooksPolished():
		r.Blocking = append(r.Blocking, dialog.AskStage.Because("A title or note, or the name of the sheet or file, speaks of rough."))
	case r.LooksPolished():
		r.Assume(dialog.KeyStage, "polished", "by their shape or grades", nil)
	default:
		r.Assume(dialog.KeyStage, "polished", readout.Unsaid, dialog.AskStage)
	}
}

func (r looseReader) stageIn(c *table.Column) custodyv1.Stage {
	text, _ := r.Raw(c)
	if yes, isFlag := parse.YesNo(text); isFlag {
		// The header says what "yes" means.
		if word, err := parse.StageWord(strings.TrimPrefix(c.Key, "is")); err == nil {
			if yes == (word == "rough") {
				return terms.Rough
			}
			return terms.Polished
		}
	}
	if c.IsEmpty(text) {
		return 0
	}
	word, err := c.Words.Read(text, parse.StageWord)
	if err != nil {
		r.AskCell(c, "rough or polished", dialog.AskStage.Choices...)
	}
	stage, _ := words.Lookup[custodyv1.Stage](word)
	return stage
}
