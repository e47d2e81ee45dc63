package stocklist

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// arrival holds a finished record against its row. It is the one place of this rule: every filled cell of a column
// with a meaning, and every fact that the shop has stated, either is in the record or makes the row doubtful.
// It trusts no earlier step, and looks only at what would be signed.
type arrival struct {
	row            *reading
	stones, metals []*custodyv1.BillLine
}

// checkRecord holds a finished registration against its row.
func checkRecord(r *reading) {
	checkOnePiecePerRow(r)
	checkArrival(r)
}

// checkArrival marks a row for all that its record lacks. The shop's own edit of the materials outranks the cells.
func checkArrival(r *reading) {
	isSigned := len(r.problems) == 0 && r.skip == ""
	needsNoCheck := !isSigned || !r.Materials.Sure() || IsTyped(r.answer) || r.isExported()
	if needsNoCheck {
		return
	}
	a := arrival{row: r}
	lines := r.Register.Bill
	if r.Register.Form != finished {
		lines = []*custodyv1.BillLine{typedgoods.AsLine(r.Register)}
	}
	for _, line := range lines {
		if line.Material == metal {
			a.metals = append(a.metals, line)
		} else {
			a.stones = append(a.stones, line)
		}
	}
	for _, c := range r.columns {
		if text := r.text(c); text != "" && !a.hasCell(c, text) && !slices.Contains(r.waived, c) {
			r.doubtCell(UnusedCell, c)
		}
	}
	a.checkStatedFacts()
}

// hasCell reports whether the record has what a cell says. Prices, names, notes and the like belong to the private
// book, which keeps them all.
func (a arrival) hasCell(c *column, text string) bool {
	g, answers := a.row.Register, a.row.list.answers
	switch c.use.Meaning {
	case "stones":
		return c.saysNoStones(text) || a.hasStones(c, text)
	case "materials", "metal", "fineness":
		return (a.metals != nil || c.metalsIn(text) == nil) && (!c.plays("materials") || a.hasStones(c, text))
	case "carat":
		return !a.row.goods && c.field != nil || a.hasCarats(c, text)
	case "total-carat":
		return a.anyStone(c, isWeighed)
	case "pieces":
		return a.isRead(c, text) && a.hasCount(c, text)
	case "weight", "gross-weight", "metal-weight", "fine-weight":
		return c.use.Unit == unknownAnswer || a.hasWeight(c, text)
	case "origin", "metal-origin", "cultivated":
		return a.hasOrigin(c, text)
	case "made-in":
		code, _ := parse.Country(text)
		return code != "" && g.CustomsOrigin == code
	case "mine", "producer":
		return answers[KeySources] == "private" || a.anyOrigin(c, func(o *custodyv1.OriginComponent) bool { return o.Mine+o.Producer != "" })
	case "treatment":
		return isYesNo(text) || a.hasTreatments(c, text)
	case "nature", "is-lab-grown", "is-natural":
		return a.stones == nil || a.hasNature(c, text)
	case "shape":
		return a.hasGrade(c, text, parse.Shape, (*custodyv1.Description).GetShape)
	case "color":
		return a.isColorOfMetal(c, text) || a.hasGrade(c, text, parse.Colour, (*custodyv1.Description).GetColour)
	case "clarity":
		return a.hasGrade(c, text, parse.Clarity, (*custodyv1.Description).GetClarity)
	case "cut":
		return a.hasGrade(c, text, parse.Cut, (*custodyv1.Description).GetCut)
	case "measurements": // the size of set stones serves only to check their weight
		return g.Form == finished || a.isRead(c, text) && g.Description.GetLengthUm() != 0
	case "lab", "report":
		return isYesNo(text) || g.OutsideIds != nil
	}
	return true
}

func isWeighed(line *custodyv1.BillLine) bool { return line.Mass != nil }

// anyStone reports whether one of the stones that a column is about fits.
func (a arrival) anyStone(c *column, fits func(*custodyv1.BillLine) bool) bool {
	hasOnlyPlainStones := a.row.Register.Form != finished || slices.Equal(a.row.stoneGroups, []string{""})
	isOfAll := c.role.slot == "" || c.namedStone() != nil || hasOnlyPlainStones
	for i, line := range a.stones {
		if (isOfAll || a.row.stoneGroups[i] == c.role.slot) && fits(line) {
			return true
		}
	}
	return false
}

// isRead is false for a cell that differs from an earlier one with the same meaning, since loose stones have one value.
func (a arrival) isRead(c *column, text string) bool {
	if a.row.goods || c.field == nil {
		return true
	}
	_, first := a.row.cell(c.field.name)
	return first == text
}

func (a arrival) hasStones(c *column, text string) bool {
	if !a.row.goods && c.field != nil {
		return true // loose stones are refused if their cells name different kinds
	}
	for _, part := range c.stonesIn(text) {
		isThere := func(line *custodyv1.BillLine) bool { return line.Material == part.Material }
		if !slices.ContainsFunc(a.stones, isThere) && c.role.stone == nil {
			return false
		}
	}
	return true
}

// listedMass returns the weight in a cell, or 0 if the record may rightly have a multiple or a sum of it.
func (a arrival) listedMass(c *column, text, usualUnit string) uint64 {
	r := a.row
	if r.quantityColumn != nil || len(r.more) > 0 || c.use.Unit == caratsEach {
		return 0
	}
	style := c.roleStyle
	style.Unit = cmp.Or(c.role.massUnit, usualUnit)
	micrograms, _ := parse.Mass(text, style) // 0 in points, or without a unit
	return micrograms
}

func (a arrival) hasCarats(c *column, text string) bool {
	listed := a.listedMass(c, text, "ct")
	var sum uint64
	return a.anyStone(c, func(line *custodyv1.BillLine) bool {
		sum += line.Mass.GetMicrograms()
		return isWeighed(line) && slices.Contains([]uint64{0, line.Mass.Micrograms, sum}, listed)
	})
}

// hasCount reports whether the record has a cell's number of stones, in one line or as the sum of several.
func (a arrival) hasCount(c *column, text string) bool {
	r := a.row
	listed, _ := parse.Count(text) // 0 if another step has to read it
	isOtherSummand := func(other *column) bool { return other != c && other.role.slot == c.role.slot && r.text(other) != "" }
	mayBeMore := r.quantityColumn != nil || len(r.more) > 0 || slices.ContainsFunc(r.byRole["pieces"], isOtherSummand)
	var sum uint32
	return a.anyStone(c, func(line *custodyv1.BillLine) bool {
		count := max(line.Count, 1)
		sum += count
		isListed := slices.Contains([]uint32{0, count, sum}, listed) || mayBeMore && sum > listed
		return line.Form != bulk && (r.Register.Form != finished || isListed)
	})
}

func (a arrival) hasWeight(c *column, text string) bool {
	hasMass := a.row.Register.Mass != nil
	switch {
	case c.plays("weight"):
		isWaived := a.row.list.answers[KeyWeighs] == "shipping"
		return isWaived || hasMass || slices.ContainsFunc(a.stones, isWeighed) || slices.ContainsFunc(a.metals, isWeighed)
	case c.plays("gross-weight"):
		return hasMass && (a.metals != nil || a.row.Register.Form == finished || a.row.Register.Mass.Micrograms == a.listedMass(c, text, "g"))
	}
	return slices.ContainsFunc(a.metals, isWeighed) || a.stones == nil && hasMass
}

// anyOrigin reports whether the origin of one of the materials that a column may be about fits.
func (a arrival) anyOrigin(c *column, fits func(*custodyv1.OriginComponent) bool) bool {
	hasIt := func(line *custodyv1.BillLine) bool { return slices.ContainsFunc(line.Origin, fits) }
	return !c.plays("metal-origin") && a.anyStone(c, hasIt) || c.role.slot == "" && slices.ContainsFunc(a.metals, hasIt)
}

func (a arrival) hasOrigin(c *column, text string) bool {
	countries, err := c.countries.read(text, parse.Countries)
	if err != nil || len(countries) == 0 { // such as "recycled", "lab grown" or "farmed in Japan"
		return c.statesNature(text) || a.anyOrigin(c, func(o *custodyv1.OriginComponent) bool {
			return o.Kind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
		})
	}
	return slices.Contains(countries, a.row.Register.CustomsOrigin) ||
		a.anyOrigin(c, func(o *custodyv1.OriginComponent) bool { return hasAll(o.Countries, countries) })
}

func hasAll(have, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(word string) bool { return !slices.Contains(have, word) })
}

func (a arrival) hasTreatments(c *column, text string) bool {
	listed, _ := c.words.read(text, parse.Treatments)
	codes := typedgoods.TreatmentCodes(strings.Fields(listed), a.row.list.RulesVersion)
	return a.anyStone(c, func(line *custodyv1.BillLine) bool {
		return line.Treatments != nil && hasAll(line.Treatments.Codes, codes)
	})
}

func (a arrival) hasNature(c *column, text string) bool {
	if !a.row.goods && c.field != nil {
		return true // loose stones are refused if their cells name different natures
	}
	kind, _ := parse.ReadKind(text)
	return a.anyStone(c, func(line *custodyv1.BillLine) bool {
		return line.Nature != 0 && (isYesNo(text) || line.Nature == kind.Nature || line.Nature > labGrown)
	})
}

func (a arrival) hasGrade(c *column, text string, read func(string) (string, error), of func(*custodyv1.Description) string) bool {
	if !a.row.isConfirmed { // a header such as "Cut" or "Color" often means something else, and nobody has said what
		return true
	}
	word, _ := c.words.read(text, read)
	return a.anyStone(c, func(line *custodyv1.BillLine) bool {
		recorded := of(line.Description)
		isPartOfFancyColor := c.plays("color") && a.row.byField["fancy-color"] != nil && recorded != ""
		return word != "" && recorded == word || isPartOfFancyColor
	})
}

// isColorOfMetal reports whether a cell under a plain "Color" says yellow, white or the like of a piece.
func (a arrival) isColorOfMetal(c *column, text string) bool {
	return a.metals != nil && !c.role.ofStone && (goldColor.MatchString(strings.ToLower(text)) || namesMetal(text))
}

// checkStatedFacts marks a row whose stones lack what the shop has stated for all rows that do not say it.
func (a arrival) checkStatedFacts() {
	r, answers := a.row, a.row.list.answers
	lacksOrigin := answers[KeyListOrigin] != "" && !r.hasCell("origin")
	lacksTreatment := answers[KeyListTreatment] != "" && !r.speaksOfTreatment()
	for _, line := range a.stones {
		missesStatedOrigin := line.Nature == natural && lacksOrigin && (line.Origin == nil || line.Origin[0].Countries == nil)
		if missesStatedOrigin {
			r.mark(UnusedCell, "the mining country that you stated")
		}
		if line.Nature == natural && lacksTreatment && line.Treatments == nil {
			r.mark(UnusedCell, "the treatment that you stated")
		}
		// Pearls, zircon and other gems have questions of their own, which the list's nature does not answer.
		stone := parse.Part{Material: line.Material, Species: line.Description.GetSpecies()}
		isCovered := line.Material == diamond || line.Material == gem && answers[KeyGemNature] == "" && !isVague(stone) && stone.Species != "zircon"
		missesStatedNature := line.NatureUnknown && isCovered && r.nature == natural && !r.isSaidUnknown(stone) && !r.hasGroupOfUnknownNature()
		if missesStatedNature {
			r.mark(UnclearNature, partName(stone))
		}
	}
}

func (t *table) hasGroupOfUnknownNature() bool {
	return slices.ContainsFunc(t.slots, func(group string) bool { return t.mapping.Groups[group].Nature == unknownAnswer })
}

// checkOnePiecePerRow finds a row that looks like the rest of the piece above. No such layout is read.
func checkOnePiecePerRow(r *reading) {
	g := r.Register
	isSettled := len(r.problems) > 0 || IsTyped(r.answer) || r.isExported()
	needsNoCheck := !r.hasGoods || isSettled || g.Material == metal ||
		slices.ContainsFunc(g.Bill, func(l *custodyv1.BillLine) bool { return l.Material == metal })
	if needsNoCheck {
		return
	}
	namesMaterial := slices.ContainsFunc(r.columns, func(c *column) bool {
		return r.cells.Cell(c.index) != "" && (c.plays("stones", "materials", "metal", "fineness") || c.namedStone() != nil)
	})
	isDescribed := r.Name != "" || namesMaterial || r.described()
	hasUsualMetal := func(c *column) bool { return c.filled*2 >= r.rowsCount && r.cells.Cell(c.index) == "" }
	switch {
	case r.Stock == "" && !isDescribed:
		r.fail(nil, "a stock number, a name or a material; use one row for each piece").Got = "none of them"
	case slices.ContainsFunc(r.byRole["metal"], hasUsualMetal) && (g.Form == finished || !isDescribed):
		r.mark(LacksUsualMetal)
		r.warn(doubtTexts[LacksUsualMetal], r.Stock)
	}
}
