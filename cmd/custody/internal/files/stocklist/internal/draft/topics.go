package draft

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// CellTopics returns what a cell speaks of, less what the row has settled.
func (r *Reading) CellTopics(c *table.Column, text string) parse.Topics {
	topics := c.CellTopics.Of(text, func(text string) parse.Topics {
		topics := parse.TopicsOf(text)
		if c.Field == nil && !c.IsAside() && parse.GrownCode(text) {
			topics |= parse.Growth
		}
		namesUnreadTreatment := c.Field == nil && (terms.IsEnhancedCode(text) || !c.IsAside() && terms.NamesTreatment(text))
		if namesUnreadTreatment {
			topics |= parse.Treatment
		}
		namesOtherOwner := !c.IsAside() && !c.Means("customer") && c.Key != "source" && terms.OtherParty.MatchString(text)
		if namesOtherOwner {
			topics |= parse.Ownership
		}
		if c.HasJewelry && parse.Mentions(text) == (parse.Kind{}) && c.HasUnknownWord(text) {
			topics |= parse.Jewelry
		}
		return topics
	})
	if topics == 0 || c.Means("customer") {
		return topics & parse.Ownership
	}
	if c.Topics.Has(parse.Party) {
		topics &= parse.Ownership | parse.Growth
	}
	g := r.Register
	prose := len(text) >= terms.NameBytesMax
	if prose || strings.Contains(strings.ToLower(text), "loose") {
		topics &^= parse.Jewelry | parse.Metal | parse.Growth
	}
	metalIsOnlyColor := c.IsAside() || c.Means("color") || c.Field != nil && g.Description.GetSpecies() != ""
	if metalIsOnlyColor { // "gold sheen sapphire"
		topics &^= parse.Metal
	}
	if g.Nature > terms.Natural || r.Said.Nature != 0 && c.IsAside() {
		topics &^= parse.Growth
	}
	isStageSettled := g.Stage == terms.Rough || !r.HasStage() || (prose || c.IsAside()) && r.isCut() && c.Key != "state"
	if isStageSettled {
		topics &^= parse.Stage
	}
	_, stated := r.Cell("treatment")
	isTreatmentSettled := stated != "" || g.Nature == terms.LabGrown || c.StatesStone() && r.TreatmentsInAnswers() != nil ||
		r.IsDescription(c) && r.isDescribedAsTreated()
	if isTreatmentSettled {
		topics &^= parse.Treatment
	}
	return topics
}

// HeaderTopics returns what the header of an unread cell speaks of, unless the cell or the row settles it.
func (r *Reading) HeaderTopics(c *table.Column, text string) parse.Topics {
	topics := c.Topics
	if topics&^(parse.Aside|parse.Party) == 0 || c.FlagsUnavailable(text) {
		return 0
	}
	yes, isFlag := parse.YesNo(text)
	cellDeniesHeader := isFlag && yes == topics.Has(parse.Affirms) || !isFlag && c.IsEmpty(text)
	if cellDeniesHeader {
		return 0
	}
	isNatureSettled := r.Register.Nature > terms.Natural || !isFlag && (r.Said.Nature != 0 || parse.Mentions(text).Nature == terms.Natural)
	if isNatureSettled {
		topics &^= parse.Growth
	}
	if text == "100%" {
		topics &^= parse.Ownership
	}
	// A polished stone may list the weight or certificate of its rough.
	isStageSettled := r.Register.Stage == terms.Rough || !isFlag && (r.StatedStage || r.Stage != 0 || r.LooksPolished() && terms.HasDigit(text))
	if isStageSettled {
		topics &^= parse.Stage
	}
	if topics.Has(parse.Grams) {
		grams, err := parse.Weight(text, parse.Style{Decimal: terms.AnyStyle.Decimal, Unit: "g"})
		own := r.Register.Mass.GetMicrograms()
		if c.IsAside() || err == nil && max(grams, own)-min(grams, own) <= roundingMicrograms {
			topics &^= parse.Grams
		}
	}
	return topics
}

// roundingMicrograms allows for a weight that is given again in grams, to two decimals.
const roundingMicrograms = 10_000

// AskColumn blocks the list until the column has a meaning. A remark concerns its own row only.
func (r *Reading) AskColumn(c *table.Column, k dialog.Concern) {
	if r.IsConfirmed {
		// Only checkOwnerHints gets here. The shop has decided a column that is usually filled, but may have missed an odd cell.
		if !r.IsMany(c.Filled) || terms.IsYes(r.Text(c)) {
			r.Captions = append(r.Captions, table.Caption{Source: "the cell", Text: c.Name() + " " + words.OneLine(r.Text(c)), Topics: k.Topics})
		}
		return
	}
	q := c.Question(k, r.Cells.Cell(c.Index))
	if k.Topics.Has(parse.Stage) && c.Topics.Has(parse.Stage) && terms.HasDigit(r.Text(c)) {
		q = dialog.AskStage.Because(fmt.Sprintf("Column %q %s.", c.Name(), k.Text))
	}
	concernsOnlyItsRow := k.Topics != 0 && (c.IsAside() || c.Field != nil) && !c.Topics.Has(k.Topics)
	if concernsOnlyItsRow {
		r.Ask(c, "to be told what this column is: it "+k.Text, q)
		return
	}
	r.Blocking = append(r.Blocking, q)
}

// AskCell refuses a cell until the dealer says what to read in its place.
func (r *Reading) AskCell(c *table.Column, expected string, choices ...string) {
	if choices == nil {
		choices = []string{"none"}
	}
	r.Ask(c, expected, c.AskMeaningOf(c.Field.Name, r.Cells.Cell(c.Index), choices...))
}

func (r *Reading) isDescribedAsTreated() bool {
	return slices.ContainsFunc(r.Assumptions, func(a readout.Assumption) bool {
		return a.About == dialog.KeyTreatment && a.Why == readout.FromDescription
	})
}

// TreatmentsInAnswers returns the codes in answers such as "coated topaz".
func (r *Reading) TreatmentsInAnswers() (all []string) {
	for _, c := range r.Columns {
		if text, answered := r.Raw(c); answered && c.StatesStone() {
			codes, err := parse.Treatments(strings.Join(parse.Leftover(text), " "))
			if err == nil && (codes != "HP" || r.Register.Nature != terms.LabGrown) {
				all = append(all, strings.Fields(codes)...)
			}
		}
	}
	return all
}
