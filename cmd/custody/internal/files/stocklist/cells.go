package stocklist

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// rowCells reads the cells of one row, with the shop's answers in place. It raises nothing and records nothing.
type rowCells struct {
	*table
	cells        sheet.Row
	more         []sheet.Row // with further parts of the same piece
	unread       []*column   // whose cells could not be read, and count as empty
	unreadGroups []string    // stone groups whose kind of stone could not be read
}

// unitOf returns the unit that the row or header gives for a weight, or "".
func (r *rowCells) unitOf(c *column) string {
	_, unit := r.roleCell("weight-unit")
	if strings.ContainsFunc(r.text(c), func(r rune) bool { return r > '9' }) {
		unit = r.text(c)
	} else if c.role.massUnit != "" && !r.isLong {
		return c.role.massUnit
	}
	return cmp.Or(parse.MassUnit(strings.TrimLeft(unit, "0123456789.,/ ")), c.role.massUnit)
}

// saysLoose reports whether the row calls its goods loose stones. A "melee ring" is a ring.
func (r *rowCells) saysLoose() bool {
	names := r.names()
	return slices.ContainsFunc(names, looseWord.MatchString) && !slices.ContainsFunc(names, describesJewelry)
}

// labels returns the cells with some roles, as plain text.
func (r *rowCells) labels(meanings ...string) (texts []string) {
	for _, meaning := range meanings {
		for _, c := range r.byRole[meaning] {
			if text := r.text(c); meaning == "description" && strings.Contains(text, "<") {
				texts = append(texts, parse.HTMLText(text))
			} else if text != "" {
				texts = append(texts, text)
			}
		}
	}
	return texts
}

// names returns what the row calls its goods.
func (r *rowCells) names() []string {
	if r.byRole["name"] == nil {
		return slices.DeleteFunc(r.labels("kind", "description"), func(text string) bool { return len(text) >= nameBytesMax })
	}
	return r.labels("kind", "name")
}

// form returns what the row is if it proves to be of one metal alone.
func (r *rowCells) form() custodyv1.Form {
	if form, ok := exportedForms[r.exportedCell("form")]; ok {
		return form
	}
	labels := r.names()
	if slices.ContainsFunc(labels, isSizingStock) { // whatever its category is, and also as "ring sizing stock"
		return bulk
	}
	// A path in a web shop's tree of categories is less exact than the shop's own words.
	slices.SortStableFunc(labels, func(a, b string) int { return falseFirst(strings.Contains(a, ">"), strings.Contains(b, ">")) })
	for _, text := range labels {
		text = withMore.ReplaceAllString(text, "")
		worn := parse.Mentions(text).Jewelry || wornWord.MatchString(text) ||
			parse.TopicsOf(text).Has(parse.Jewelry) && !barWord.MatchString(text) && !grainWord.MatchString(text) && !findingWord.MatchString(text) && !namesMetal(text)
		switch {
		case findingName.MatchString(text):
			return component
		case worn && !r.listsFindings():
			return finished
		case r.listsFindings(), findingWord.MatchString(text) && !grainWord.MatchString(text):
			return component
		case barWord.MatchString(text):
			return single
		case grainWord.MatchString(text):
			return bulk
		}
	}
	c, serial := r.roleCell("serial")
	isBar := r.material == metal ||
		serial != "" && (r.byRole["fine-weight"] != nil || r.label("refiner") != "" && labels == nil || strings.HasPrefix(c.key, "bar"))
	if isBar {
		return cmp.Or(forms[r.list.answers[KeyForm]], single)
	}
	return cmp.Or(forms[r.list.answers[KeyForm]], finished)
}

// exportedCell returns a cell of a row that 'custody list' wrote, or "".
func (r *rowCells) exportedCell(key string) string {
	if at := slices.IndexFunc(r.columns, func(c *column) bool { return c.key == key }); at >= 0 && r.isExported() {
		return r.text(r.columns[at])
	}
	return ""
}

// label returns the cell with a role on one line, or "".
func (r *rowCells) label(meaning string) string {
	_, text := r.roleCell(meaning)
	return words.OneLine(text)
}

func (r *rowCells) namedWeight() (micrograms uint64) {
	for _, c := range slices.Concat(r.byRole["name"], r.byRole["description"]) {
		if text := r.text(c); text != "" {
			return weightInName(plainText(c.gloss(text).text))
		}
	}
	return 0
}

// otherWords returns the words of a name that describe no stone. Among jewelry, they may be what the piece is.
func (r *rowCells) otherWords() []string {
	c, name := r.cell("name")
	if name == "" || !r.hasGoods {
		return nil
	}
	return slices.DeleteFunc(parse.Leftover(c.gloss(name).text), func(word string) bool {
		return word == "item" || parse.Stones(word) != nil || parse.GrownCode(word) || readBy(parse.Treatments)(word) // "item" is a glossed name
	})
}

// isSurelyJewelry reports whether the row is no loose stone, even in a list of loose stones.
func (r *rowCells) isSurelyJewelry() bool {
	isPiece := func(text string) bool { return describesJewelry(text) || namesJewelry(text) && isMetalAndNoColor(text) }
	if r.byRole["name"] == nil && slices.ContainsFunc(r.labels("description"), isPiece) {
		return true
	}
	return slices.ContainsFunc(r.labels("name", "kind"), isPiece) || slices.ContainsFunc(r.labels("description"), opensWithJewelry) ||
		slices.ContainsFunc(r.labels("metal"), namesMetal) || r.labels("metal-weight", "fine-weight", "fineness") != nil
}

// isParcelByList reports whether a row of loose stones without a count must not be taken for one stone.
func (r *rowCells) isParcelByList() bool {
	_, perCarat := r.cell("stones-per-carat")
	return perCarat != "" || r.mapping.Rows == Parcels || r.hasUnread("pieces", "quantity")
}

// speaksOfGrowth reports whether a cell has a word of growth or imitation that its column is not there to state.
func (r *rowCells) speaksOfGrowth(c *column) bool {
	text, _ := r.raw(c)
	return c.growth.of(text, c.hasWordOfGrowth)
}

func (c *column) hasWordOfGrowth(text string) bool {
	switch {
	case len(text) < 2, !strings.ContainsFunc(text, unicode.IsLetter), c.means("stock", "customer"), c.plays("nature", "is-lab-grown", "is-natural"):
		return false
	case c.plays("treatment", "supplier"): // "glass filled" is no imitation
		return c.saysNotNatural(text) && parse.TopicsOf(text).Has(parse.Growth)
	case parse.Link(text) && !strings.Contains(text, " "):
		return grownInLink.MatchString(text[strings.LastIndexByte(strings.TrimRight(text, "/"), '/')+1:]) // not the name of the site
	}
	return c.saysNotNatural(text)
}

// speaksOfTreatment reports whether any cell of the row states or denies a treatment.
func (r *rowCells) speaksOfTreatment() bool {
	return r.hasCell("treatment") || slices.ContainsFunc(r.cells.Cells, anyTreatment.MatchString) || r.treatedCellBeyond(nil) != nil
}

// treatedCellBeyond returns the first column whose cell speaks of a treatment that is not among the codes, or nil.
func (r *rowCells) treatedCellBeyond(codes []string) *column {
	isRecorded := slices.ContainsFunc(codes, func(code string) bool { return code != "N" })
	for _, c := range r.columns {
		text, isAnswered := r.raw(c)
		if isAnswered && c.plays("treatment") && parse.Empty(text) { // "Treated" still holds if the shop does not know how
			text = r.cells.Cell(c.index)
		}
		cannotSpeakOfTreatment := (len(text) < 2 || !strings.ContainsFunc(text, unicode.IsLetter)) && c.topics == 0 || c.plays("metal")
		if cannotSpeakOfTreatment {
			continue
		}
		says := c.treated.of(text, func(text string) bool {
			isFlagged := c.topics.Has(parse.Treatment) && !c.topics.Has(parse.Affirms) && isYes(text)
			return isFlagged || isEnhancedCode(text) || parse.SaysTreated(text) || c.use.Meaning == "note" && !c.isAside() && namesTreatment(text)
		})
		isUnrecorded := says && (!isRecorded || !c.plays("treatment") && !hasAll(codes, parse.Annotation(text).Treatments))
		if isUnrecorded {
			return c
		}
	}
	return nil
}

// isNamedBeside reports whether another column of kinds names the stone, so that an unknown word is no error.
func (r *rowCells) isNamedBeside(c *column) bool {
	return r.isConfirmed && c.means("species") && c.stonesIn(r.text(c)) == nil && !r.speaksOfNature(c) &&
		slices.ContainsFunc(r.byField["species"], func(other *column) bool { return len(other.stonesIn(r.text(other))) == 1 })
}

// roleCell returns the first cell with a role that says something.
func (r *rowCells) roleCell(meaning string) (*column, string) {
	for _, c := range r.byRole[meaning] {
		if text := r.text(c); text != "" {
			return c, text
		}
	}
	return nil, ""
}

func (r *rowCells) isHeader() bool {
	known := slices.DeleteFunc(slices.Clone(r.cells.Cells), func(text string) bool { return len(text) < 2 || !r.list.answers.knowsHeader(text) })
	return len(known) > 1 && len(known)*3 > r.cells.Filled()
}

// cellOfSeveral returns the first cell of the row that speaks of more than one stone, or "".
func (r *rowCells) cellOfSeveral() string {
	for _, c := range r.columns {
		text := r.cells.Cell(c.index)
		isNoWording := len(text) >= nameBytesMax || c.ignored || c.field != nil && !c.means("name", "carat", "species")
		if isNoWording {
			continue
		}
		if c.several.of(text, parse.Several) {
			return text
		}
	}
	return ""
}

// stoneStatements yields what the row's name and its cells of kinds say.
func (r *rowCells) stoneStatements(yield func(*column, *parse.Statement) bool) {
	for _, c := range r.columns {
		if !c.means("name", "species", "material", "kind") || r.text(c) == "" {
			continue
		}
		if r.prose == nil {
			r.prose = r.surveyProse()
		}
		for _, st := range r.prose.statements(c, r.text(c)) {
			if !yield(c, st) {
				return
			}
		}
	}
}

// hasSplitNumber tells whether a weight or price and the next cell could be one number with a comma in it.
func (r *rowCells) hasSplitNumber() bool {
	return r.sheet.Format.Separator == "," && slices.ContainsFunc(append([]string{"carat"}, priceFields...), func(name string) bool {
		c := r.column(name)
		return c != nil && (r.decimal == 0 || len(r.cells.Cells) > r.narrowest) && beforeComma.MatchString(r.cells.Cell(c.index)) && afterComma.MatchString(r.cells.Cell(c.index+1))
	})
}

// raw gives a cell as it stands, or as the dealer said to read it.
func (r *rowCells) raw(c *column) (text string, answered bool) {
	if r.unread != nil && r.isUnread(c) {
		return "", false
	}
	text = r.cells.Cell(c.index)
	if len(c.replaced) > 0 {
		if answer, ok := c.replaced[strings.ToLower(words.OneLine(text))]; ok {
			return strings.TrimSuffix(answer, parse.OfUnknownNature), true
		}
	}
	return text, false
}

// text gives a cell, or "" if it says nothing.
func (r *rowCells) text(c *column) string {
	if text, _ := r.raw(c); !c.isEmpty(text) {
		return text
	}
	return ""
}

// cell gives the first cell with a meaning that says something. If none does, it gives the first such column, or nil.
func (r *rowCells) cell(name string) (first *column, _ string) {
	for _, c := range r.byField[name] {
		if text := r.text(c); text != "" {
			return c, text
		}
		first = cmp.Or(first, c)
	}
	return first, ""
}

// speaksOfNature reports whether a cell may say that stones are not natural.
func (r *rowCells) speaksOfNature(c *column) bool {
	text := r.cells.Cell(c.index)
	isGrownReport := (c.plays("report", "lab") || c.means("inscription")) && typedgoods.GrownCode.MatchString(text)
	return c.plays("nature", "is-lab-grown", "is-natural") || isGrownReport || c.saysNotNatural(text)
}

// isUnread reports whether a cell is set aside, or means nothing without one that is.
func (r *rowCells) isUnread(c *column) bool {
	if r.unread == nil {
		return false
	}
	return slices.Contains(r.unread, c) || IsOfStones(c.use.Meaning) && slices.Contains(r.unreadGroups, c.use.Group) ||
		isMoney(c.use.Meaning) && slices.Contains(r.unread, r.column("currency"))
}

func (r *rowCells) hasUnread(meanings ...string) bool {
	return slices.ContainsFunc(r.unread, func(c *column) bool { return c.plays(meanings...) })
}

// shorthandIn returns the unknown words of a cell of materials, if all of them are usual abbreviations.
func (r *rowCells) shorthandIn(c *column) []string {
	if !c.plays("metal", "materials", "stones") {
		return nil
	}
	unknown := parse.ReadStatement(c.gloss(r.cells.Cell(c.index)).text).Unknown
	if slices.ContainsFunc(unknown, func(word string) bool { return !r.list.mayDefine(word) || r.list.suggestions(word) == nil }) {
		return nil
	}
	return unknown
}

// gradedAsDiamond tells whether the row has a colour that only diamonds are given.
func (r *rowCells) gradedAsDiamond() bool {
	_, fancy := r.cell("fancy-color")
	return fancy != "" || r.hasLetterGrade() || strings.HasPrefix(r.plainColour(), "fancy")
}

func (r *rowCells) hasLetterGrade() bool { return parse.IsLetterGrade(r.plainColour()) }

func (r *rowCells) plainColour() string {
	c, text := r.cell("color")
	if text == "" {
		return ""
	}
	colour, _ := c.words.read(text, parse.Colour)
	return colour
}

func (r *rowCells) hasFancyIntensity() bool {
	_, intensity := r.cell("fancy-intensity")
	return strings.HasPrefix(parse.Key(intensity), "f") && isIntensity(intensity)
}

// hasCell reports whether the row has any text, readable or not, in a column with a role.
func (r *rowCells) hasCell(meaning string) bool {
	return slices.ContainsFunc(r.byRole[meaning], func(c *column) bool { return r.cells.Cell(c.index) != "" })
}

// passedOverText returns a cell that is passed over, or for "yes" its header. It is "" for any other column.
func (r *rowCells) passedOverText(c *column) string {
	if !r.isPassedOver(c) && !(slices.Contains(r.unread, c) && c.plays(partMeanings...)) {
		return ""
	}
	return r.remarkText(c)
}

func (r *rowCells) remarkText(c *column) string {
	if r.isExported() {
		return ""
	}
	text := plainText(r.cells.Cell(c.index))
	if isYes(text) {
		return c.text
	}
	return text
}

// isExported reports whether the row comes from 'custody list', and so was checked when it was registered.
func (r *rowCells) isExported() bool {
	return slices.ContainsFunc(r.columns, func(c *column) bool { return c.key == "ledgeritem" && r.text(c) != "" })
}

// isSaidUnknown reports whether the shop has explained a word or cell of the row as such stones of unknown nature.
func (r *rowCells) isSaidUnknown(stone parse.Part) bool {
	says := func(meaning string) bool {
		name, isUnknown := strings.CutSuffix(meaning, parse.OfUnknownNature)
		return isUnknown && slices.ContainsFunc(parse.Stones(name), func(p parse.Part) bool {
			p.Name = stone.Name // loose stones have none
			return p.SameKind(stone)
		})
	}
	for _, c := range r.columns {
		text := r.cells.Cell(c.index)
		if len(c.replaced) > 0 && says(c.replaced[strings.ToLower(words.OneLine(text))]) {
			return true
		}
		for _, word := range c.gloss(text).words {
			if says(c.glossary[word]) {
				return true
			}
		}
	}
	return false
}
