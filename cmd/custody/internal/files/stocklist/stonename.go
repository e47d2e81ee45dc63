package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var qualifiesStone = concern{text: "has a word beside the stone's name that may change what it is", meanings: []string{"species"}}

func (c *column) statesStone() bool { return c.means("species", "material", "kind", "nature") }

// checkStoneNames asks about every word beside a stone's name that is neither signed nor known to be harmless.
func (r looseChecker) checkStoneNames() {
	// A laboratory has said what a diamond with a report is, whatever the shop calls it.
	reported := r.Register.Material == diamond && len(r.Register.OutsideIds) > 0
	for _, c := range r.columns {
		text, answered := r.raw(c)
		isName := c.means("name") || c.field == nil && c.topics&^parse.Stone == 0
		hasUnsignedWords := func() bool {
			return isName && !reported && len(text) < nameBytesMax && !parse.Link(text) && r.unsignedWords(c, text) != ""
		}
		switch {
		case c.ignored || text == "":
		case c.statesStone():
			if left := r.unsignedWords(c, text); left != "" {
				r.askCell(c, fmt.Sprintf("to be told what the stone is: %s may mean grown, imitation or treated", quoted(left)),
					r.stoneChoices(left)...)
			} else if answered {
				r.partly = append(r.partly, c)
			}
		case hasUnsignedWords():
			r.ask(c, "to be told what this column is: it "+qualifiesStone.text, c.question(qualifiesStone, text))
		}
	}
}

// unsignedWords returns the leftover words of a cell that names a stone, less those that the row signs.
func (r looseChecker) unsignedWords(c *column, text string) string {
	left := c.leftover.of(text, func(text string) string {
		kind := parse.Mentions(text)
		namesNoStone := kind.Species == "" && (kind.Material == 0 || kind.Material == gem && !c.statesStone())
		if namesNoStone {
			return ""
		}
		return strings.Join(parse.Leftover(text), " ")
	})
	if left == "" {
		return ""
	}
	if r.Register.Nature == labGrown {
		isGrowth := func(word string) bool { return parse.GrownCode(word) || word == "hpht" }
		left = strings.Join(slices.DeleteFunc(strings.Fields(left), isGrowth), " ")
	}
	codes, err := parse.Treatments(left)
	signed := r.Register.GetTreatments().GetCodes()
	if err == nil && codes != "" && hasAll(signed, typedgoods.TreatmentCodes(strings.Fields(codes), r.list.RulesVersion)) {
		return ""
	}
	return left
}

func (r looseChecker) stoneChoices(left string) (choices []string) {
	stone := cmp.Or(r.Register.Description.Species, words.Of(r.Register.Material))
	kinds := []string{"laboratory-grown", "imitation", "composite", "coated", "filled", "irradiated", "natural"}
	switch {
	case namesTreatment(left):
		kinds = []string{left}
	case r.Register.Material == custodyv1.Material_MATERIAL_PEARL:
		kinds = []string{"cultured", "imitation", "natural"}
	}
	for _, kind := range kinds {
		choices = append(choices, kind+" "+stone)
	}
	return choices
}

// treatmentsInAnswers returns the codes in answers such as "coated topaz".
func (r *reading) treatmentsInAnswers() (all []string) {
	for _, c := range r.columns {
		if text, answered := r.raw(c); answered && c.statesStone() {
			codes, err := parse.Treatments(strings.Join(parse.Leftover(text), " "))
			if err == nil && (codes != "HP" || r.Register.Nature != labGrown) {
				all = append(all, strings.Fields(codes)...)
			}
		}
	}
	return all
}
