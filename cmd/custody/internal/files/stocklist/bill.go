package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// bill collects what the rows of one piece say of its materials. Weights are as listed.
type bill struct {
	*reading
	form   custodyv1.Form
	metals []*metalLine
	stones []*stoneLine
	claims []claim
	heeded []*column // passed over, but with a word that flags the row
	// explained has the words that imply a part, and that the shop has said the part of.
	explained []string

	gross, fine uint64
	anyMetal    uint64 // weight of all metal, if its column names none
	incomplete  bool
	loose       bool // the row is stones without a setting
	stated      bool // a cell lists all materials

	grossIsFromText bool
	chosenKind      RowKind // Stones or Parcels, if the shop has said which these loose stones are
	typed           typedAmounts
	weighsOnePiece  bool // the quantity is typed, and the list has the row as one piece
}

type metalLine struct {
	parse.Alloy
	proposed, calculated bool
	origin               *typedgoods.Origin
	originColumns        []*column // that have spoken of its origin
}

// metalsIn is parse.Metals for a cell. A number alone is a fineness.
func (c *column) metalsIn(text string) []parse.Alloy {
	return c.metals.of(text, func(text string) []parse.Alloy {
		if alloy, err := parse.Fineness(text); err == nil {
			return []parse.Alloy{alloy}
		}
		return parse.Metals(c.gloss(text).text)
	})
}

// gather assembles the bill from the piece's rows.
func (b *bill) gather() {
	metals, stones, weights, texts := metalReader{b}, stoneReader{b}, weightReader{b}, proseReader{b}
	texts.readClaims()
	first, line := b.cells, b.Line
	for i, row := range slices.Concat([]sheet.Row{first}, b.more) {
		b.cells, b.Line = row, row.Line
		isRepeated := func(c *column) bool { return i > 0 && !b.isLong && row.Cell(c.index) == first.Cell(c.index) }
		firstMetal, firstStone := len(b.metals), len(b.stones)
		metals.readMetals(isRepeated)
		unnamed := stones.readStones()
		if i == 0 {
			texts.propose()
		}
		stones.placeUnnamed(unnamed, firstStone)
		if i == 0 {
			weights.placeTotalWeight()
		}
		weights.readWeights(isRepeated, b.metals[firstMetal:], b.stones[firstStone:])
		stones.readSources(b.metals[firstMetal:], b.stones[firstStone:])
		if i > 0 {
			stones.mergeCounts(firstStone)
		}
	}
	b.cells, b.Line = first, line
	if len(b.more) > 0 {
		b.warn("the rows below it without a number of their own are read as further parts", "")
	}
	texts.readRemarks()
	texts.readPassedOver()
	texts.dropMovement()
	metals.settleMetals()
	weights.readTextWeights()
}

// isSolidAndPlated reports whether a cell lists a shop's options, and not the materials of one piece.
func isSolidAndPlated(text string, found []parse.Alloy) bool {
	return slices.ContainsFunc(found, func(a parse.Alloy) bool {
		return !a.Plating && slices.ContainsFunc(found, func(o parse.Alloy) bool { return o.Plating && o.Metal == a.Metal }) &&
			(a.Fineness != 0 || strings.Contains(strings.ToLower(text), "solid"))
	})
}

var solidWord = lazyregexp.New(`(?i)\bsolid\b`)

func listedOptions(text string) (options []string) {
	for option := range strings.SplitSeq(text, ",") {
		options = append(options, strings.TrimSpace(option))
	}
	return append(options, unknownAnswer)
}

var ambiguousSS = lazyregexp.New(`(?i)\bs/?s\b`)

func metalChoices(text string, found []parse.Alloy) []string {
	if ambiguousSS.MatchString(text) {
		return []string{ambiguousSS.ReplaceAllString(text, "sterling"), ambiguousSS.ReplaceAllString(text, "steel")}
	}
	var names []string
	alloys := parse.MergeMetals(found)
	for _, alloy := range alloys {
		names = append(names, alloyName(alloy))
	}
	choices := []string{cmp.Or(strings.Join(names, " and "), unknownAnswer)}
	if len(alloys) == 1 && alloys[0].Metal == gold && !alloys[0].Plating { // the unknown word may mean plated
		choices = append(choices, "gold plated")
	}
	return choices
}

// askRole refuses a cell until the dealer says what to read in its place.
func (r *reading) askRole(c *column, expected string, choices ...string) {
	r.ask(c, expected, c.askMeaningOf(c.role.meaning, r.cells.Cell(c.index), choices...))
}

var askMetal = &Question{Key: KeyMetal, Text: "The list does not name the metal. Which is it?", Choices: []string{"gold", "silver", "platinum", "palladium"}, Open: true}

// bareMetalChoices answer KeyGold and KeySilver.
var bareMetalChoices = []string{"solid", "plated", "color", unknownAnswer}

func (b *bill) assumeNoGold() {
	b.doubt(MayBeColor, "gold")
	b.assume(KeyGold, "gold without a fineness is not recorded", "it may be plated", b.unanswered(askGold))
}

// addBaseMetal puts base metal under a plating, which would otherwise look solid.
func (b *bill) addBaseMetal() {
	if len(b.metals) > 0 && !slices.ContainsFunc(b.metals, func(m *metalLine) bool { return !m.Plating }) {
		b.metals = slices.Insert(b.metals, 0, &metalLine{Alloy: parse.Alloy{Metal: custodyv1.Metal_METAL_OTHER}, proposed: true})
	}
}

var askGold = &Question{
	Key: KeyGold, Text: "Some lines say gold without a fineness, and the list has plated goods or other metals too. What is that gold?",
	Choices: []string{"solid", "plated", unknownAnswer},
}

// unanswered returns q, or nil if it has an answer.
func (r *reading) unanswered(q *Question) *Question {
	if r.list.answers[q.Key] != "" {
		return nil
	}
	return q
}

var goldColor = lazyregexp.New(`white|yellow|rose`)

// areDifferentMetals reports whether two columns weigh different parts of a piece, so that they add up.
func areDifferentMetals(a, b *column) bool {
	return a.role.alloy != nil && b.role.alloy != nil &&
		(*a.role.alloy != *b.role.alloy || goldColor.FindString(a.key) != goldColor.FindString(b.key))
}

// refuseRivals refuses two cells that weigh the same thing, and differ.
func (b *bill) refuseRivals(first, second *column) {
	b.fail(first, "the same weight as in "+second.name()+"; otherwise keep one of the two columns as a note")
	b.fail(second, "the same weight as in "+first.name())
	b.rivalWeights = append(slices.Clip(b.rivalWeights), [2]*column{first, second})
}

var weighsLabels = map[string]string{
	"gross": "of the whole piece or bar", "metal": "of the metal alone, without stones", "fine": "of the pure metal in it",
	"stones": "of the stones", "shipping": "for shipping, or not reliable: leave it out",
}

func askWeighs(c *column, choices ...string) *Question {
	return &Question{Key: KeyWeighs, Column: c.number, Text: fmt.Sprintf("Which weight is in column %q?", c.name()), Choices: choices, Labels: weighsLabels}
}

var (
	goodsUnits  = []string{"g", "dwt", "ozt", "avdp", "kg", "tola"}
	unitsLabels = map[string]string{"g": "grams", "dwt": "pennyweights", "ozt": "troy ounces", "avdp": "ordinary ounces (28.35 g)", "kg": "kilograms"}
)

// askMassUnit asks for the unit of a weight. In a confirmed mapping, each column has its own.
func (t *table) askMassUnit(c *column, choices []string) *Question {
	q := &Question{Key: t.unitKey(c, KeyMetalUnit), Column: c.number, Text: fmt.Sprintf("In which unit is %q?", c.name()), Choices: choices, Labels: unitsLabels}
	if t.isConfirmed {
		if c.plays("weight") {
			choices = append(slices.Clip(choices), "ct")
		}
		q.Choices, q.Labels = append(slices.Clip(choices), unknownAnswer), unitNames
	}
	return q
}

// siblingUnit returns the one unit that other headers give for the weights of pieces and metal, or "".
func (t *table) siblingUnit() (unit string) {
	for _, c := range slices.Concat(t.byRole["gross-weight"], t.byRole["metal-weight"], t.byRole["fine-weight"]) {
		if unit != "" && c.role.massUnit != "" && c.role.massUnit != unit {
			return ""
		}
		unit = cmp.Or(unit, c.role.massUnit)
	}
	return unit
}

// carats reads the weight of stones, in carats unless another unit is named.
func (b *bill) carats(c *column) uint64 {
	style := c.roleStyle
	style.Unit = "ct"
	if unit := b.unitOf(c); unit != "" && (c.plays("weight") || c.role.massUnit != "") {
		style.Unit = unit
	} else if !strings.Contains(c.key, "ct") {
		b.assume(KeyUnit, "weights of stones in carats", "as is usual", nil)
	}
	read := parse.Mass
	switch style.Unit {
	case unknownAnswer:
		return 0
	case "pt":
		read = parse.Weight
	}
	mass, err := read(b.text(c), style)
	b.accept(c, err)
	return mass
}
