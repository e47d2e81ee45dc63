package stocklist

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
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
}

type metalLine struct {
	parse.Alloy
	proposed, calculated bool
	origin               *typedgoods.Origin
	originColumns        []*column // that have spoken of its origin
}

// metalsIn is parse.Metals for a cell. A number alone is a fineness.
func (c *column) metalsIn(text string) []parse.Alloy {
	found, _ := c.metals.read(text, func(text string) ([]parse.Alloy, error) {
		if alloy, err := parse.Fineness(text); err == nil {
			return []parse.Alloy{alloy}, nil
		}
		return parse.Metals(c.gloss(text).text), nil
	})
	return found
}

func (b *bill) gather() {
	b.readClaims()
	first, line := b.cells, b.Line
	for i, row := range slices.Concat([]sheet.Row{first}, b.more) {
		b.cells, b.Line = row, row.Line
		isRepeated := func(c *column) bool { return i > 0 && !b.isLong && row.Cell(c.index) == first.Cell(c.index) }
		metals, stones := len(b.metals), len(b.stones)
		b.readMetals(isRepeated)
		unnamed := b.readStones()
		if i == 0 {
			b.propose()
		}
		b.placeUnnamed(unnamed, stones)
		if i == 0 {
			b.placeTotalWeight()
		}
		b.readWeights(isRepeated, b.metals[metals:], b.stones[stones:])
		b.readSources(b.metals[metals:], b.stones[stones:])
		if i > 0 {
			b.mergeCounts(stones)
		}
	}
	b.cells, b.Line = first, line
	if len(b.more) > 0 {
		b.warn("the rows below it without a number of their own are read as further parts", "")
	}
	b.readRemarks()
	b.readPassedOver()
	b.dropMovement()
	b.settleMetals()
	b.readTextWeights()
	b.checkClaims()
	b.checkPlaces()
	b.checkStyleNames()
	b.dropSharedAmounts()
	b.checkOtherCells()
	b.checkStatedAmounts()
	b.settleRivalFineness()
	b.settleRivalWeight()
	b.settleContradictions()
}

// readMetals reads the columns that are there to name metals.
func (b *bill) readMetals(isRepeated func(*column) bool) {
	if b.isExported() {
		b.readExportedMetals()
		return
	}
	var mentions []parse.Alloy
	var odd *column // has an assay that is no usual stamp
	for _, c := range b.columns {
		text := b.text(c)
		if text == "" || isRepeated(c) || !c.plays("metal", "fineness", "materials", "metal-weight") {
			continue
		}
		headerNamesItsMetal := c.role.alloy != nil && (isYes(text) || !isYesNo(text)) && !b.describesNamedMetal(c)
		if headerNamesItsMetal {
			mentions = append(mentions, *c.role.alloy)
		}
		found := c.metalsIn(text)
		isUnknownMetal := func() bool {
			return found == nil && c.role.alloy == nil && strings.HasPrefix(c.key, "metal") &&
				!isYesNo(text) && c.hasUnknownWord(c.gloss(text).text)
		}
		switch {
		case c.plays("metal-weight"):
		case isSolidAndPlated(text, found):
			b.askRole(c, "one metal: this has the same one solid and plated", listedOptions(text)...)
		case c.plays("materials"):
			found, _ = b.asserted(c)
			mentions = append(mentions, b.settlePlating(c, found)...)
			b.stated = b.stated || b.isLong || strings.Contains(text, ";")
		case len(found) == 1 && found[0].Metal == 0 && found[0].Fineness != 0:
			mentions, odd = append(mentions, found...), c
		case found == nil && c.plays("fineness"):
			b.askRole(c, "a fineness such as 14K, 585 or 925", "unknown")
		case found == nil && b.describesNamedMetal(c): // such as "Two tone"
		case isUnknownMetal():
			b.askRole(c, "a metal such as gold 585, sterling silver or platinum 950", "base metal", "unknown")
		case found != nil && parse.OtherThanMetals(c.gloss(text).text) != nil:
			b.askRole(c, "metals in words that are understood in full", metalChoices(text, found)...)
		case b.namesSurface(c, found):
			for _, a := range parse.MergeMetals(found) {
				mentions = append(mentions, parse.Alloy{Metal: a.Metal, Plating: true})
			}
		default:
			mentions = append(mentions, found...)
		}
	}
	for _, alloy := range parse.MergeMetals(mentions) {
		b.metals = append(b.metals, &metalLine{Alloy: alloy})
	}
	if odd != nil {
		b.assay = odd.metalsIn(b.text(odd))[0].Fineness
	}
}

// isSolidAndPlated reports whether a cell lists a shop's options, and not the materials of one piece.
func isSolidAndPlated(text string, found []parse.Alloy) bool {
	return slices.ContainsFunc(found, func(a parse.Alloy) bool {
		return !a.Plating && slices.ContainsFunc(found, func(o parse.Alloy) bool { return o.Plating && o.Metal == a.Metal }) &&
			(a.Fineness != 0 || strings.Contains(strings.ToLower(text), "solid"))
	})
}

var solidWord = lazyregexp.New(`(?i)\bsolid\b`)

// settlePlating asks if a cell has a metal both plain and plated, as Shopify's "gold; gold-plated", and the name says solid.
func (b *bill) settlePlating(c *column, found []parse.Alloy) []parse.Alloy {
	isPlating := func(a parse.Alloy) bool { return a.Plating }
	isTwice := func(a parse.Alloy) bool {
		return !a.Plating && slices.Contains(found, parse.Alloy{Metal: a.Metal, Plating: true})
	}
	if !slices.ContainsFunc(found, isTwice) || !slices.ContainsFunc(b.names(), solidWord.MatchString) || slices.ContainsFunc(b.names(), namesPlating) {
		return found
	}
	q := &Question{
		Key: "materials:solid, " + b.text(c), Choices: bareMetalChoices[:2],
		Text: fmt.Sprintf("%s has %s where the name says solid. Which is right?", c.name(), quoted(b.text(c))),
	}
	switch b.list.answers[q.Key] {
	case "solid":
		return slices.DeleteFunc(slices.Clone(found), isPlating)
	case "plated":
	default:
		b.ask(c, "one metal: this has the same one solid and plated", q)
	}
	return found
}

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

// readExportedMetals reads the metals of a bill that 'custody list' wrote, each with its origin.
func (b *bill) readExportedMetals() {
	text := b.exportedCell("bill")
	b.incomplete, b.stated = strings.Contains(text, parse.MoreParts), true
	for line := range strings.SplitSeq(text, ";") {
		name, rest, _ := strings.Cut(line, ",")
		for _, alloy := range parse.MergeMetals(parse.Metals(name)) {
			m := &metalLine{Alloy: alloy}
			isRecycled, isUnknown := strings.Contains(rest, " recycled"), strings.Contains(rest, "origin unknown")
			switch countries := parse.Annotation(rest).Countries; {
			case isUnknown || isRecycled == (countries != nil): // a blend has no single origin
			case isRecycled:
				m.origin = &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_RECYCLED}
			default:
				m.origin = &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: countries}
			}
			b.metals = append(b.metals, m)
		}
	}
}

// askRole refuses a cell until the dealer says what to read in its place.
func (r *reading) askRole(c *column, expected string, choices ...string) {
	text := r.cells.Cell(c.index)
	r.ask(c, expected, &Question{
		Key: c.role.meaning + ":" + text, Text: fmt.Sprintf("What does %s mean in %s?", quoted(text), c.name()), Choices: choices, Open: true,
	})
}

var askMetal = &Question{Key: KeyMetal, Text: "The list does not name the metal. Which is it?", Choices: []string{"gold", "silver", "platinum", "palladium"}, Open: true}

// settleMetals fills in what the dealer answered, and doubts gold that may be only a colour.
func (b *bill) settleMetals() {
	needsMetal := b.metals == nil && (b.anyMetal != 0 || b.fine != 0 || b.assay != 0 || b.form == single || b.form == bulk)
	if needsMetal {
		for _, alloy := range parse.MergeMetals(parse.Metals(b.metalOfList())) {
			b.metals = append(b.metals, &metalLine{Alloy: alloy})
		}
		if b.metals == nil {
			b.blocking = append(b.blocking, askMetal)
		}
	}
	b.fillFineness()
	isPiece := b.form == finished && !b.meantLoose && !b.saysLoose() && !b.isExported()
	isReadInFull := len(b.problems) == 0 && !b.hasUnread("metal", "fineness", "materials")
	b.namesNoMetal = len(b.metals) == 0 && isPiece && isReadInFull && !b.anyClaim(b.mayNameMetal)
	if b.namesNoMetal {
		b.addAnsweredMetal(KeyUnnamedMetal, "where no metal is named")
	}
	if len(b.metals) == 1 && !b.metals[0].Plating && b.metals[0].Fineness == 0 {
		b.metals[0].Fineness = b.assay
	}
	isBare := func(m *metalLine) bool {
		return m.Metal == custodyv1.Metal_METAL_GOLD && m.Fineness == 0 && !m.Plating && m.Micrograms == 0
	}
	isLesser := func(m *metalLine) bool {
		return m.Metal == custodyv1.Metal_METAL_SILVER || m.Metal >= custodyv1.Metal_METAL_COPPER
	}
	at := slices.IndexFunc(b.metals, isBare)
	mayBePlated := at >= 0 && (b.hasPlated || b.prose.costume && b.list.answers[KeyGold] != "" || slices.ContainsFunc(b.metals, isLesser)) &&
		!b.isExported() && b.form != single
	if mayBePlated {
		switch b.list.answers[KeyGold] {
		case "solid":
		case "plated":
			b.metals[at].Plating = true
		case "color":
			b.metals = slices.Delete(b.metals, at, at+1)
		default:
			b.metals = slices.Delete(b.metals, at, at+1)
			b.assumeNoGold()
		}
	}
	lacksBody := len(b.metals) == 1 && b.metals[0].Plating && b.metals[0].proposed &&
		!b.addAnsweredMetal(KeyUnderPlating, "under the plating")
	if lacksBody {
		b.doubt(UnnamedParts, theMetalUnderPlating)
	}
	b.addBaseMetal()
}

// addAnsweredMetal puts the metal of an answer first, and reports whether there is one.
func (b *bill) addAnsweredMetal(key, where string) bool {
	answer := b.list.answers[key]
	if answer == "" {
		return false
	}
	for _, alloy := range slices.Backward(parse.MergeMetals(parse.Metals(answer))) {
		alloy.Micrograms = 0
		b.metals = slices.Insert(b.metals, 0, &metalLine{Alloy: alloy, proposed: true})
	}
	b.assume(KeyMetal, words.OneLine(answer)+" "+where, asAnswered, nil)
	b.spelled = append(b.spelled, key+"="+answer)
	return true
}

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

// readWeights reads the weights of a row, whose own lines are given.
func (b *bill) readWeights(isRepeated func(*column) bool, metals []*metalLine, stones []*stoneLine) {
	var ofMetal, ofPiece *column
	for _, c := range b.columns {
		if !c.plays("gross-weight", "metal-weight", "fine-weight", "weight") || isRepeated(c) || b.text(c) == "" {
			continue
		}
		meaning := c.role.meaning
		if meaning == "weight" {
			meaning = b.weighs(c, metals, stones)
		}
		switch meaning {
		case "gross-weight":
			if ofPiece != nil && max(b.gross, b.mass(c))-min(b.gross, b.mass(c)) > rounding(b.gross) && c.plays(ofPiece.role.meaning) {
				b.refuseRivals(ofPiece, c)
			}
			ofPiece = c
			b.gross = cmp.Or(b.gross, b.mass(c))
		case "fine-weight":
			b.fine += b.mass(c)
		case "carat":
			if len(stones) == 1 {
				stones[0].Micrograms, stones[0].mayShare = b.carats(c), !b.isLong
			} else {
				b.doubtCell(UnclearAmount, c)
			}
		case "metal-weight":
			if ofMetal == nil || areDifferentMetals(ofMetal, c) {
				b.addMetalWeight(c, metals)
			} else if b.mass(ofMetal) != b.mass(c) {
				b.refuseRivals(ofMetal, c)
			}
			ofMetal = c
		}
	}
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
}

func (b *bill) addMetalWeight(c *column, metals []*metalLine) {
	mass := b.mass(c)
	if named := c.role.alloy; named != nil {
		metals = slices.DeleteFunc(slices.Clone(metals), func(m *metalLine) bool {
			return m.Metal != named.Metal || named.Fineness != 0 && m.Fineness != named.Fineness
		})
	}
	if len(metals) == 1 && !metals[0].Plating {
		metals[0].Micrograms += mass
	} else {
		b.anyMetal += mass
	}
}

var weighsLabels = map[string]string{
	"gross": "of the whole piece or bar", "metal": "of the metal alone, without stones", "fine": "of the pure metal in it",
	"stones": "of the stones", "shipping": "for shipping, or not reliable: leave it out",
}

func askWeighs(c *column, choices ...string) *Question {
	return &Question{Key: KeyWeighs, Column: c.number, Text: fmt.Sprintf("Which weight is in column %q?", c.name()), Choices: choices, Labels: weighsLabels}
}

// weighs returns the role that a column called just "weight" has in this row, and asks if that is open.
func (b *bill) weighs(c *column, metals []*metalLine, stones []*stoneLine) string {
	answer := b.list.answers[KeyWeighs]
	switch {
	case b.isLong && len(metals) > 0:
		return "metal-weight"
	case b.isLong, b.unitOf(c) == "ct", answer == "stones":
		return "carat"
	case b.form == bulk && answer == "":
		return "gross-weight"
	case answer == "" && b.form == single:
		b.blocking = append(b.blocking, askWeighs(c, "gross", "fine"))
	case answer == "":
		b.blocking = append(b.blocking, askWeighs(c, "gross", "metal", "fine", "stones", "shipping"))
	}
	return cmp.Or(answer, "gross") + "-weight"
}

// unitOf returns the unit that the row or header gives for a weight, or "".
func (r *reading) unitOf(c *column) string {
	_, unit := r.roleCell("weight-unit")
	if strings.ContainsFunc(r.text(c), func(r rune) bool { return r > '9' }) {
		unit = r.text(c)
	} else if c.role.massUnit != "" && !r.isLong {
		return c.role.massUnit
	}
	return cmp.Or(parse.MassUnit(strings.TrimLeft(unit, "0123456789.,/ ")), c.role.massUnit)
}

var (
	goodsUnits  = []string{"g", "dwt", "ozt", "avdp", "kg", "tola"}
	unitsLabels = map[string]string{"g": "grams", "dwt": "pennyweights", "ozt": "troy ounces", "avdp": "ordinary ounces (28.35 g)", "kg": "kilograms"}
)

// mass reads the weight of a piece or of metal; 0 if it is unknown or wrong.
func (b *bill) mass(c *column) uint64 {
	answer := b.list.answers[KeyMetalUnit]
	if unit := b.list.answers[KeyUnit]; answer == "" && slices.Contains(goodsUnits, unit) {
		answer = unit
	}
	style := c.roleStyle
	style.Unit = b.unitOf(c)
	isOunceOfBullion := style.Unit == parse.AnyOunce && answer == "" && (b.form == single || b.form == bulk)
	switch {
	case style.Unit == unknownAnswer:
		return 0
	case isOunceOfBullion:
		style.Unit = "ozt"
		b.assume(KeyMetalUnit, "ounces are troy ounces", "as is usual for bars and coins", nil)
	case style.Unit == "" && answer == "":
		style.Unit = b.siblingUnit()
	case style.Unit == "", style.Unit == parse.AnyOunce && (answer == "ozt" || answer == "avdp"):
		style.Unit = answer
	}
	mass, err := parse.Mass(b.text(c), style)
	if errors.Is(err, parse.ErrNoUnit) {
		choices := goodsUnits[:3]
		if style.Unit == parse.AnyOunce {
			choices = goodsUnits[2:4]
		}
		b.blocking = append(b.blocking, b.askMassUnit(c, choices))
		if !b.meantLoose {
			return 0 // the preview shows no weight until its unit is known
		}
		mass, err = parse.Mass(b.text(c), parse.Style{Decimal: anyStyle.Decimal, Unit: "ozt"}) // so that no other error is made up
	}
	b.accept(c, err)
	return mass
}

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
