package stocklist

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	rough    = custodyv1.Stage_STAGE_ROUGH
	polished = custodyv1.Stage_STAGE_POLISHED
)

var askStage = &Question{
	Key: KeyStage, Text: "Are the stones polished or rough, where their row does not say?", Choices: []string{"polished", "rough"},
}

// readStage takes the stage from the row, else from the dealer's answer, else assumes polished.
func (r looseReader) readStage() {
	g := r.Register
	if slices.Contains(strings.Fields(g.Description.Shape), "rough") && r.hasStage() {
		g.Stage = rough
	}
	if !r.hasStage() {
		return
	}
	for _, c := range r.byField["stage"] {
		stage := r.stageIn(c)
		if stage != 0 && g.Stage != 0 && stage != g.Stage {
			r.fail(c, "the same stage as in the row's other cells")
		}
		g.Stage = cmp.Or(g.Stage, stage)
	}
	r.statedStage = g.Stage != 0
	switch {
	case r.statedStage:
	case r.stage == rough && g.Description.Cut != "":
		r.fail(r.column("cut"), "no cut grade, since you said rough; give each row's stage in a column stage")
	case r.stage != 0:
		g.Stage = r.stage
		r.assume(KeyStage, words.Of(r.stage), asAnswered, nil)
	case g.Description.Cut == "" && r.captionOn(parse.Stage) != nil, r.list.named.Rough && !r.looksPolished():
		r.blocking = append(r.blocking, askStage.because("A title or note, or the name of the sheet or file, speaks of rough."))
	case r.looksPolished():
		r.assume(KeyStage, "polished", "by their shape or grades", nil)
	default:
		r.assume(KeyStage, "polished", unsaid, askStage)
	}
}

func (r looseReader) stageIn(c *column) custodyv1.Stage {
	text, _ := r.raw(c)
	if yes, isFlag := parse.YesNo(text); isFlag {
		// The header says what "yes" means.
		if word, err := parse.StageWord(strings.TrimPrefix(c.key, "is")); err == nil {
			if yes == (word == "rough") {
				return rough
			}
			return polished
		}
	}
	if c.isEmpty(text) {
		return 0
	}
	word, err := c.words.read(text, parse.StageWord)
	if err != nil {
		r.askCell(c, "rough or polished", askStage.Choices...)
	}
	stage, _ := words.Lookup[custodyv1.Stage](word)
	return stage
}

// hasStage reports whether the ledger records such goods as rough or polished.
func (r *reading) hasStage() bool {
	g := r.Register
	return (g.Material == diamond || g.Material == gem) && g.Nature <= labGrown
}

func (r *reading) looksPolished() bool { return r.isCut() || r.gradedAsDiamond() && !r.hasRoughHeader }

// isCut reports whether the row has what only cut stones are given. Rough has colour grades too.
func (r *reading) isCut() bool {
	d := r.Register.Description
	return d.GetShape() != "" || d.GetCut() != "" || d.GetTablePermyriad() != 0 || len(r.Register.OutsideIds) > 0
}
