package doubt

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
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	namesStone    = dialog.Concern{Text: "may name the stone", Meanings: []string{"species", "mounting"}}
	notUnderstood = dialog.Concern{
		Text:     "is not understood",
		Meanings: []string{"species", "nature", "is-lab-grown", "stage", "treatment", "owner", "mounting"},
	}
)

// looseChecker holds assembled loose stones against the words of their row.
type looseChecker struct{ *draft.Reading }

// CheckLoose raises the doubts about assembled loose stones. It asks the questions about growth that no question about
// a whole column covers.
func CheckLoose(row *draft.Reading, growthQuestions []draft.CellQuestion) {
	r := looseChecker{row}
	r.checkUnconfirmedColumns()
	for _, q := range growthQuestions { // the ledger has no loose stones of unknown nature
		if !r.asksAbout(q.RaisedBy) {
			r.Ask(q.RaisedBy, "to be told whether these stones are natural", q.Question)
		}
	}
	r.checkLooseWords()
}

// checkUnconfirmedColumns asks about every cell of loose stones that the ledger does not get and that may change what
// they are, until somebody has confirmed the columns.
func (r looseChecker) checkUnconfirmedColumns() {
	if r.IsConfirmed || r.IsExported() {
		return
	}
	for _, check := range []func(){r.checkMentions, r.checkStoneNames, r.checkUnread} {
		if check(); len(r.Problems) > 0 {
			return
		}
	}
}

// asksAbout reports whether the row has a question about what an unconfirmed column or its cell means.
func (r looseChecker) asksAbout(c *table.Column) bool {
	isAsked := slices.ContainsFunc(r.Problems, func(p *readout.Problem) bool { return p.Column == c.Index+1 })
	return !r.IsConfirmed && isAsked || slices.ContainsFunc(r.Blocking, func(q *dialog.Question) bool { return q.Header == c.Name() })
}

// checkMentions holds names and unread cells against the kind of goods that was assumed.
func (r looseChecker) checkMentions() {
	isAssumed := r.Said.Material == 0 && r.Said.Species == "" && (r.Material == 0 || r.Material == terms.Gem)
	for _, c := range r.Columns {
		text, _ := r.Raw(c)
		isFreeText := c.Field == nil && !c.Ignored || c.Means("name")
		if len(text) < 2 || !isFreeText || parse.Link(text) {
			continue
		}
		kind, _ := c.Kinds.Read(text, terms.Mentions)
		isLabel := (c.Means("name") || !strings.Contains(text, " ")) && len(text) < terms.NameBytesMax
		isOtherSpecies := kind.Species != "" && kind.Species != r.Stone.Species && kind.Material != terms.Diamond
		switch {
		case c.Field == nil && r.Register.Nature == terms.Natural && strings.Contains(text, "HPHT"):
			r.Warn("HPHT means laboratory-grown or treated; say which in a column nature or treatment", terms.Quoted(text))
		case c.Means("name") && kind.Nature == terms.Natural && r.Register.Nature == terms.LabGrown:
			r.Warn("read as laboratory-grown, but its name says natural", terms.Quoted(text))
		case kind.Jewelry && isLabel && !strings.Contains(strings.ToLower(text), "loose"):
			r.Jewelry = true
		case isAssumed && isOtherSpecies && !r.GradedAsDiamond():
			r.Ask(c, "the kind of stone in a column species", c.Question(namesStone, text))
		}
	}
}

func (r looseChecker) checkUnread() {
	for _, c := range r.Columns {
		unread := c.Field == nil || c.Means("name")
		isReadInFull := c.Ignored || !unread && !c.Means("kind", "species", "material", "customer") && !slices.Contains(r.Partly, c)
		if isReadInFull {
			continue
		}
		text, _ := r.Raw(c)
		if text == "" || c.Means("treatment") {
			continue
		}
		topics := r.CellTopics(c, text)
		if c.Field == nil {
			topics |= r.HeaderTopics(c, text)
		}
		at := slices.IndexFunc(dialog.Concerns, func(k dialog.Concern) bool { return topics.Has(k.Topics) })
		asideNamesOtherStone := func() bool {
			return unread && c.IsAside() && !c.Topics.Has(parse.Party) && r.contradictsDiamond(c, text) && terms.NamesOtherStone(text)
		}
		isForeignWord := func() bool {
			return c.Field == nil && r.IsForeign(c) && (c.HasUnknownWord(text) || terms.IsYes(text) && text != "1")
		}
		mayNameRealStone := func() bool {
			return r.GuessedDiamond && (c.Field == nil && !r.gradedInFull() || c.Means("name", "kind")) && c.HasUnknownWord(text)
		}
		switch {
		case at >= 0 && unread:
			r.AskColumn(c, dialog.Concerns[at])
		case at >= 0:
			r.AskCell(c, "words that are understood in full; this "+dialog.Concerns[at].Text)
		case asideNamesOtherStone():
			r.Ask(c, "to be told what this column is: it "+namesStone.Text, c.Question(namesStone, text))
		case c.IsAside() || c.IsEmpty(text):
		case unread && r.contradictsDiamond(c, text):
			r.AskColumn(c, namesStone)
		case isForeignWord():
			r.AskColumn(c, notUnderstood)
		case mayNameRealStone():
			r.AskColumn(c, namesStone)
		}
	}
}

// gradedInFull reports whether a row without a colour is otherwise graded as diamonds are.
func (r looseChecker) gradedInFull() bool {
	d := r.Register.Description
	graded := d.Cut != "" || terms.HasDigit(d.Clarity) || d.Clarity == "IF" || len(r.Register.OutsideIds) > 0
	return d.Colour == "" && graded && (r.HasDiamonds || r.Column("table") != nil)
}

// contradictsDiamond reports whether a cell names another stone in a row that is only assumed to be a diamond.
func (r looseChecker) contradictsDiamond(c *table.Column, text string) bool {
	cannotContradict := r.Register.Material != terms.Diamond || r.Said.Material != 0 || r.Material != 0 || len(text) >= terms.NameBytesMax || parse.Link(text)
	if cannotContradict {
		return false
	}
	kind, _ := c.Kinds.Read(text, terms.Mentions)
	return terms.IsOtherStone(kind) || kind.Material == terms.Gem && r.GuessedDiamond ||
		kind.Material == 0 && c.Topics.Has(parse.Stone) && c.HasUnknownWord(text)
}

// checkLooseWords raises a doubt for each word that may change what the stones are, and that is not recorded.
func (r looseChecker) checkLooseWords() {
	if r.IsExported() {
		return
	}
	g := r.Register
	for c, st := range r.StoneStatements {
		for _, word := range st.Unknown {
			mayBeShorthand := r.List.Suggestions(word) != nil || r.Said.Material == 0 && !r.GradedAsDiamond()
			isBesideName := slices.Contains(st.Brands, word) || slices.Contains(st.UnknownNeighbors, word)
			mayBeBrand := isBesideName && g.Nature == terms.Natural && g.OutsideIds == nil
			isHarmless := g.Nature == terms.LabGrown && parse.GrownCode(word) || !slices.Contains(parse.Leftover(r.Text(c)), word)
			mayChangeStones := !isHarmless && !slices.Contains(r.Cited, c) &&
				(c.Means("species", "material") || c.HasJewelry || mayBeShorthand || mayBeBrand)
			if mayChangeStones {
				r.Mark(readout.UnknownWords, word)
			}
		}
		if st.Qualifiers != nil {
			r.doubtQualifiedName(c, st.Qualifiers)
		}
		lacksMaterial := st.SettingNeighbors != nil || c.Means("species") && st.Parts == nil && st.Hedged == nil && // "sapphire glass"
			r.unsignedWords(c, c.Gloss(r.Text(c)).Text) != ""
		if lacksMaterial && g.Nature == terms.Natural {
			r.DoubtCell(readout.UnclearNature, c)
		}
		if c.Means("species") && st.Unknown == nil && namesTreatmentCode(r.unsignedWords(c, c.Gloss(r.Text(c)).Text)) {
			r.DoubtCell(readout.UnclearTreatment, c)
		}
	}
	r.checkNamedAmounts()
	if c := r.TreatedCellBeyond(g.Treatments.GetCodes()); c != nil && g.Nature != terms.LabGrown {
		r.DoubtCell(readout.UnclearTreatment, c)
		r.Warn(unrecordedTreatment, r.Cite(c))
		if slices.Contains(g.Treatments.GetCodes(), "N") {
			g.Treatments = nil
		}
	}
	for _, c := range r.Columns {
		if c.Use.Meaning != "note" || c.Field != nil || r.Text(c) == "" {
			continue
		}
		text := r.Text(c)
		topics := r.CellTopics(c, text)
		speaksOfOtherGoods := topics.Has(parse.Stage) || topics.Has(parse.Jewelry) && r.Mapping.Rows == dialog.Mixed ||
			r.contradictsDiamond(c, text) && terms.NamesOtherStone(text)
		if speaksOfOtherGoods {
			r.DoubtCell(readout.OtherKind, c)
		}
	}
	if g.Nature == terms.Natural {
		askAboutSilentTreatments(r.Reading)
	}
}

// doubtQualifiedName doubts stones that a cell calls "ruby-colored" or the like. Loose stones need a kind, so the row
// is refused unless something else shows that kind.
func (r looseChecker) doubtQualifiedName(c *table.Column, qualifiers []string) {
	if r.Register.Nature == custodyv1.Nature_NATURE_IMITATION || r.asksAbout(c) {
		return
	}
	namesKind := func(other *table.Column) bool {
		return other != c && other.Means("species", "material") && r.Text(other) != ""
	}
	expected := fmt.Sprintf("to be told what the stone is: %s may mean that it only looks like one", terms.Quoted(qualifiers[0]))
	switch {
	case slices.ContainsFunc(r.Columns, namesKind), r.GradedAsDiamond(), r.Register.OutsideIds != nil:
		r.DoubtCell(readout.Hedged, c)
	case c.StatesStone():
		r.AskCell(c, expected, r.stoneChoices("")...)
	default:
		r.Fail(c, expected+"; name the stone in a column species")
	}
}

// checkNamedAmounts holds the kind, count and weight in the name against those of the columns.
func (r looseChecker) checkNamedAmounts() {
	g := r.Register
	stone, isSeveral := r.NamedStone()
	r.settleRivalTraits(stone)
	weight := g.Mass.Micrograms
	const slack = parse.MicrogramsPerCarat / 10 // names round
	switch {
	case isSeveral:
		r.Mark(readout.Competing, "several kinds of stone")
		r.checkNamedKind()
	case stone.Count > 1 && g.Form == terms.Single:
		g.Form = terms.Bulk
		r.Mark(readout.UnclearAmount, telling.Count(int(stone.Count), "stone"))
	case stone.Micrograms != 0 && g.Form == terms.Single && max(weight, stone.Micrograms)-min(weight, stone.Micrograms) > slack:
		r.Mark(readout.Competing, typedgoods.ExactWeight(stone.Micrograms, terms.Gem), typedgoods.ExactWeight(weight, terms.Gem))
		r.Fail(r.Column("carat"), "the same weight as beside the name of the stone")
	}
}

// checkNamedKind refuses loose stones whose name has only other kinds than their columns, since they need a kind.
func (r looseChecker) checkNamedKind() {
	if d := r.Register.Description; len(parse.Stones(d.Species)) > 1 { // ruby and sapphire are both corundum
		d.Species = vocabulary.SpeciesGroup(d.Species)
		return
	}
	var named []parse.Part
	for c, st := range r.StoneStatements {
		if c.Means("name") {
			named = append(named, st.Parts...)
		}
	}
	isRecorded := func(p parse.Part) bool {
		return p.SameKind(parse.Part{Material: r.Register.Material, Species: r.Register.Description.Species, Name: p.Name})
	}
	if named != nil && !slices.ContainsFunc(named, isRecorded) {
		r.Fail(r.Column("name"), "the same kind of stone as in the row's other cells")
	}
}

// settleRivalTraits takes from loose stones the count, origin and treatment that the words beside their name contradict.
func (r looseChecker) settleRivalTraits(named parse.Part) {
	g := r.Register
	countsDiffer := named.Count > 1 && g.Count > 1 && named.Count != g.Count && !r.Each
	if countsDiffer {
		r.Mark(readout.Competing, "the number of stones")
		g.Form, g.Count = terms.Bulk, 0
	}
	if origin := g.Origin[0]; named.Countries != nil && !terms.HasAll(named.Countries, origin.Countries) {
		r.Mark(readout.Competing, typedgoods.CountryNames(named.Countries), typedgoods.CountryNames(origin.Countries))
		r.Partly = append(r.Partly, r.ByField["origin"]...)
		origin.Countries = terms.EitherCountry(origin.Countries, named.Countries)
		origin.Mine, origin.Producer = "", ""
	}
	// A stated treatment stays on the record, since a buyer must be told of it.
	if codes := g.Treatments.GetCodes(); codes != nil && !slices.Contains(codes, "N") {
		if c, name := r.Cell("name"); name != "" && deniesTreatment.MatchString(name) {
			r.DoubtCell(readout.Competing, c)
		}
	}
}

func namesTreatmentCode(text string) bool {
	codes, err := parse.Treatments(text)
	return err == nil && codes != ""
}

var qualifiesStone = dialog.Concern{Text: "has a word beside the stone's name that may change what it is", Meanings: []string{"species"}}

// checkStoneNames asks about every word beside a stone's name that is neither signed nor known to be harmless.
func (r looseChecker) checkStoneNames() {
	// A laboratory has said what a diamond with a report is, whatever the shop calls it.
	reported := r.Register.Material == terms.Diamond && len(r.Register.OutsideIds) > 0
	for _, c := range r.Columns {
		text, answered := r.Raw(c)
		isName := c.Means("name") || c.Field == nil && c.Topics&^parse.Stone == 0
		hasUnsignedWords := func() bool {
			return isName && !reported && len(text) < terms.NameBytesMax && !parse.Link(text) && r.unsignedWords(c, text) != ""
		}
		switch {
		case c.Ignored || text == "":
		case c.StatesStone():
			if left := r.unsignedWords(c, text); left != "" {
				r.AskCell(c, fmt.Sprintf("to be told what the stone is: %s may mean grown, imitation or treated", terms.Quoted(left)),
					r.stoneChoices(left)...)
			} else if answered {
				r.Partly = append(r.Partly, c)
			}
		case hasUnsignedWords():
			r.Ask(c, "to be told what this column is: it "+qualifiesStone.Text, c.Question(qualifiesStone, text))
		}
	}
}

// unsignedWords returns the leftover words of a cell that names a stone, less those that the row signs.
func (r looseChecker) unsignedWords(c *table.Column, text string) string {
	left := c.Leftover.Of(text, func(text string) string {
		kind := parse.Mentions(text)
		namesNoStone := kind.Species == "" && (kind.Material == 0 || kind.Material == terms.Gem && !c.StatesStone())
		if namesNoStone {
			return ""
		}
		return strings.Join(parse.Leftover(text), " ")
	})
	if left == "" {
		return ""
	}
	if r.Register.Nature == terms.LabGrown {
		isGrowth := func(word string) bool { return parse.GrownCode(word) || word == "hpht" }
		left = strings.Join(slices.DeleteFunc(strings.Fields(left), isGrowth), " ")
	}
	codes, err := parse.Treatments(left)
	signed := r.Register.GetTreatments().GetCodes()
	if err == nil && codes != "" && parse.RecordsTreatments(signed, slices.Compact(strings.Fields(codes))) {
		return ""
	}
	return left
}

func (r looseChecker) stoneChoices(left string) (choices []string) {
	stone := cmp.Or(r.Register.Description.Species, words.Of(r.Register.Material))
	kinds := []string{"laboratory-grown", "imitation", "composite", "coated", "filled", "irradiated", "natural"}
	switch {
	case terms.NamesTreatment(left):
		kinds = []string{left}
	case r.Register.Material == custodyv1.Material_MATERIAL_PEARL:
		kinds = []string{"cultured", "imitation", "natural"}
	}
	for _, kind := range kinds {
		choices = append(choices, kind+" "+stone)
	}
	return choices
}

// askAboutSilentTreatments asks about a cell of treatments that names none, such as "Natural" or "None". Some shops
// mean untreated by that, and others only that they know of no treatment.
func askAboutSilentTreatments(r *draft.Reading) {
	for _, c := range r.ByRole["treatment"] {
		text, isAnswered := r.Raw(c)
		if isAnswered || c.IsEmpty(text) && !strings.EqualFold(text, "none") {
			continue
		}
		if codes, err := c.Words.Read(text, parse.Treatments); !c.IsEmpty(text) && (codes != "" || err != nil) {
			continue
		}
		if hasOwnQuestion := parse.HasDegree(text) || terms.IsCheckMark(text); hasOwnQuestion {
			continue
		}
		// "No" under "Heated" rules out one treatment only.
		rulesOutOnlyOne := terms.IsYesNo(text) && (len(r.ByRole["treatment"]) > 1 || c.Topics.Has(parse.Affirms) ||
			namesTreatmentCode(strings.TrimSuffix(c.Text, "?")))
		if rulesOutOnlyOne {
			continue
		}
		r.DoubtCell(readout.UnusedCell, c)
		r.Questions = append(r.Questions, c.AskMeaningOf(dialog.KeyTreatment, text, "untreated", dialog.UnknownAnswer))
	}
}
