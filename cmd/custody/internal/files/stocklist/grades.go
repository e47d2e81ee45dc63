package stocklist

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (r looseReader) readGrades() {
	d := r.Register.Description
	d.Shape, d.Clarity, d.Cut = r.word("shape", parse.Shape), r.word("clarity", parse.Clarity), r.word("cut", parse.Cut)
	if d.Shape == "other" {
		r.partly = append(r.partly, r.column("shape"))
	}
	if d.Colour = r.colour(); parse.IsLetterGrade(d.Colour) && r.Register.Material != diamond && d.Species != "other" {
		d.Colour = ""
		r.keepPrivately(cmp.Or(r.column("color"), r.column("fancy-color")), "letters are grades of diamonds only")
	}
}

// word reads a cell by a table of words. Coloured stones have no scale of grades, so an
// unknown word is no typing error there.
func (r looseReader) word(name string, read func(string) (string, error)) string {
	c, _ := r.cell(name)
	if c == nil {
		return ""
	}
	return r.wordIn(c, read)
}

func (r looseReader) wordIn(c *column, read func(string) (string, error)) string {
	name := c.field.name
	text := r.text(c)
	if text == "" {
		return ""
	}
	word, err := c.words.read(text, read)
	switch {
	case err == nil || errors.Is(err, parse.ErrNoWord):
	case r.Register.Material != diamond && name != "treatment", name == "cut" && !isWeight(text): // houses have their own cut grades
		err = parse.ErrNoWord
	default:
		q := c.askMeaningOf(name, text, "none")
		if name == "shape" && strings.EqualFold(text, "R") {
			q.Choices = []string{"round", "radiant"}
		}
		r.ask(c, err.Error(), q)
		return ""
	}
	r.accept(c, err)
	return word
}

// colour puts a fancy colour together as laboratories write it: intensity, overtone, hue.
func (r looseReader) colour() string {
	plain := r.plainColour()
	hue := r.hue()
	_, intensity := r.cell("fancy-intensity")
	switch {
	case parse.IsLetterGrade(plain) && (hue == "" || hue == "colourless"):
		return r.word("color", parse.Colour)
	case parse.IsLetterGrade(plain) && !isIntensity(intensity): // M, faint brown
		r.keepPrivately(r.column("fancy-color"), "the ledger gets the letter grade")
		return plain
	case hue == "":
		hue = r.word("color", parse.Colour)
	case strings.HasSuffix(plain, hue):
		hue = plain
	}
	if hue == "" && intensity != "" && !isYesNo(intensity) {
		r.keepPrivately(r.column("fancy-intensity"), "an intensity without a colour is not registered")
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
	if len(r.byField["fancy-color"]) > 1 {
		for _, c := range r.byField["fancy-color"] {
			if text := r.text(c); text != "" && !isYesNo(text) {
				if found, err := c.words.read(text, parse.Hue); err == nil && len(found) > len(hue) {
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

func overallGrade(text string) (custodyv1.Grade, error) {
	return words.Parse[custodyv1.Grade](strings.ToLower(text))
}

func (r looseReader) readOverallGrade() {
	c, text := r.cell("grade")
	if text == "" {
		return
	}
	switch grade, err := overallGrade(text); {
	case err != nil || r.Register.Material != diamond || r.Register.Nature != labGrown:
		r.keepPrivately(c, "the ledger knows premium and standard, of laboratory-grown diamonds only")
	case r.list.RulesVersion() == ledger.RulesVersion1:
		r.keepPrivately(c, "this grade needs rules version 2")
	default:
		r.Register.Description.Grade = grade
	}
}
