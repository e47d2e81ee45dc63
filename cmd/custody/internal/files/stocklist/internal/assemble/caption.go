package assemble

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/cells"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// gatherCaptions adds the row's footnotes and straying cells.
func gatherCaptions(r *draft.Reading) {
	if len(r.Footnotes) > 0 {
		for _, mark := range cells.Marks(r.Table, r.Cells) {
			r.Captions = append(r.Captions, r.Footnotes[mark]...)
		}
	}
	for _, c := range r.Columns {
		text := r.Cells.Cell(c.Index)
		if c.Means("stock", "lab") && strings.ContainsAny(text, "LlVvHhYyMmZz") {
			if found := typedgoods.GrownCode.FindStringSubmatch(text); found != nil {
				code := strings.ToUpper(found[1] + found[2])
				r.Captions = append(r.Captions, table.Caption{Source: "the " + c.Name() + " code", Text: code, Kind: codeKind(code)})
			}
		}
		if c.Means("stock") {
			if code := typedgoods.OwnerCode(text); code != "" && !r.IsExported() {
				r.Captions = append(r.Captions, table.Caption{Source: "the " + c.Name() + " code", Text: code, Topics: parse.Ownership})
			}
		}
		_, answered := r.Raw(c)
		mayStray := text != "" && (c.Why == readout.AsAnswered || answered && !c.Means("owner"))
		if mayStray {
			r.Captions = table.AppendCaption(r.Captions, stray(c, text))
		}
	}
}

// stray returns what a cell says beyond the subject that the dealer has answered for.
func stray(c *table.Column, text string) table.Caption {
	if !c.Means("owner", "status", "treatment", "stage", "nature", "is-lab-grown", "is-natural", "species", "kind", "material") {
		return table.Caption{}
	}
	rest := table.NewTitle(c.Name(), text)
	switch {
	case c.Means("owner", "status"):
		rest.Topics &^= parse.Ownership
	case c.Means("treatment"):
		rest.Topics &^= parse.Treatment
	case c.Means("stage"):
		rest.Topics &^= parse.Stage
	}
	return rest
}

// withCaptions asks about captions that contradict what would be assumed of the row, and adds the answers to said.
func (r kindReader) withCaptions(said parse.Kind) parse.Kind {
	for _, c := range slices.Backward(r.Captions) {
		answer := r.List.Answers[c.Key("kind")]
		kind, err := parse.ReadKind(answer)
		unnamed := said.Material == 0 && said.Species == ""
		agreesOnNature := said.Nature != 0 || c.Kind.Nature <= terms.Natural || r.Nature == 0 || c.Kind.Nature == r.Nature
		switch {
		case answer == dialog.LeftOut:
		case err == nil && !kind.Jewelry:
			said.Nature = cmp.Or(said.Nature, kind.Nature)
			if unnamed {
				said.Material = kind.Material
				said.Species = kind.Species
			}
			if said.Nature == 0 && c.Kind.Nature > terms.Natural && r.Heading.Nature != terms.LabGrown {
				r.askCaption(c, "laboratory-grown "+answer, "natural "+answer)
			}
		case c.Kind.Jewelry || kind.Jewelry:
			if r.Jewelry = kind.Jewelry; !r.Jewelry {
				r.askCaption(c, "jewelry")
			}
		case unnamed && r.contradictsStone(c.Kind):
			r.askCaption(c, stoneChoice(c.Kind))
		case agreesOnNature:
		case c.Kind.Nature != terms.LabGrown:
			r.askCaption(c, words.InFull(c.Kind.Nature))
		case c.Source == "the heading" && r.Heading.Nature == terms.LabGrown: // assumedNature asks
		case slices.Contains(r.Titles, c) && r.TitleKind.Nature == terms.LabGrown: // likewise, unless a heading says natural
		default:
			r.askCaption(c, "laboratory-grown", "other laboratory-grown gem")
		}
	}
	return said
}

// contradictsStone reports whether a caption names another stone than the row would be taken for.
func (r kindReader) contradictsStone(kind parse.Kind) bool {
	switch {
	case kind.Mixed && !strings.Contains(kind.Species, "other"): // "Diamonds and rubies"
		return false
	case r.Stone.Species != "":
		return kind.Species != "" && kind.Species != r.Stone.Species
	}
	return terms.IsOtherStone(kind) && (r.GradedAsDiamond() || cmp.Or(r.Material, r.Stone.Material) == terms.Diamond)
}

func stoneChoice(kind parse.Kind) string {
	return words.OneLine(words.InFull(kind.Nature) + " " + kind.Species + " " + words.Of(max(kind.Material, terms.Gem)))
}

func (r kindReader) askCaption(c table.Caption, choices ...string) {
	r.Blocking = append(r.Blocking, &dialog.Question{
		Key:     c.Key("kind"),
		Text:    fmt.Sprintf("What are the goods with %s?", c),
		Choices: append(choices, dialog.LeftOut),
		Labels:  map[string]string{dialog.LeftOut: "those words do not say what they are"},
		Open:    true,
	})
}

// codeKind returns what a match of grownCode stands for.
func codeKind(code string) parse.Kind {
	if strings.HasPrefix(code, "MOIS") {
		code = "moissanite"
	}
	return parse.Mentions(code).With(parse.Kind{Nature: terms.LabGrown})
}
