package assemble

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// weightReader gives the piece and its parts the weights that belong to no stone group.
type weightReader struct{ *draft.Bill }

// readWeights reads the weights of a row, whose own lines are given.
func (b weightReader) readWeights(isRepeated func(*table.Column) bool, metals []*draft.MetalLine, stones []*draft.StoneLine) {
	var ofMetal, ofPiece *table.Column
	for _, c := range b.Columns {
		if !c.Plays("gross-weight", "metal-weight", "fine-weight", "weight") || isRepeated(c) || b.Text(c) == "" {
			continue
		}
		meaning := c.Role.Meaning
		if meaning == "weight" {
			meaning = b.weighs(c, metals, stones)
		}
		switch meaning {
		case "gross-weight":
			if ofPiece != nil && max(b.Gross, b.mass(c))-min(b.Gross, b.mass(c)) > terms.Rounding(b.Gross) && c.Plays(ofPiece.Role.Meaning) {
				refuseRivals(b.Bill, ofPiece, c)
			}
			ofPiece = c
			b.Gross = cmp.Or(b.Gross, b.mass(c))
		case "fine-weight":
			b.Fine += b.mass(c)
		case "carat":
			if len(stones) == 1 {
				stones[0].Micrograms, stones[0].MayShare = carats(b.Bill, c), !b.IsLong
			} else {
				b.DoubtCell(readout.UnclearAmount, c)
			}
		case "metal-weight":
			if ofMetal == nil || areDifferentMetals(ofMetal, c) {
				b.addMetalWeight(c, metals)
			} else if b.mass(ofMetal) != b.mass(c) {
				refuseRivals(b.Bill, ofMetal, c)
			}
			ofMetal = c
		}
	}
}

func (b weightReader) addMetalWeight(c *table.Column, metals []*draft.MetalLine) {
	mass := b.mass(c)
	if named := c.Role.Alloy; named != nil {
		metals = slices.DeleteFunc(slices.Clone(metals), func(m *draft.MetalLine) bool {
			return m.Metal != named.Metal || named.Fineness != 0 && m.Fineness != named.Fineness
		})
	}
	if len(metals) == 1 && !metals[0].Plating {
		metals[0].Micrograms += mass
	} else {
		b.AnyMetal += mass
	}
}

// weighs returns the role that a column called just "weight" has in this row, and asks if that is open.
func (b weightReader) weighs(c *table.Column, metals []*draft.MetalLine, stones []*draft.StoneLine) string {
	answer := b.List.Answers[dialog.KeyWeighs]
	switch {
	case b.IsLong && len(metals) > 0:
		return "metal-weight"
	case b.IsLong, b.UnitOf(c) == "ct", answer == "stones":
		return "carat"
	case b.Form == terms.Bulk && answer == "":
		return "gross-weight"
	case answer == "" && b.Form == terms.Single:
		b.Blocking = append(b.Blocking, table.AskWeighs(c, "gross", "fine"))
	case answer == "":
		b.Blocking = append(b.Blocking, table.AskWeighs(c, "gross", "metal", "fine", "stones", "shipping"))
	}
	return cmp.Or(answer, "gross") + "-weight"
}

// mass reads the weight of a piece or of metal; 0 if it is unknown or wrong.
func (b weightReader) mass(c *table.Column) uint64 {
	answer := b.List.Answers[dialog.KeyMetalUnit]
	if unit := b.List.Answers[dialog.KeyUnit]; answer == "" && slices.Contains(dialog.GoodsUnits, unit) {
		answer = unit
	}
	style := c.RoleStyle
	style.Unit = b.UnitOf(c)
	isOunceOfBullion := style.Unit == parse.AnyOunce && answer == "" && (b.Form == terms.Single || b.Form == terms.Bulk)
	switch {
	case style.Unit == dialog.UnknownAnswer:
		return 0
	case isOunceOfBullion:
		style.Unit = "ozt"
		b.Assume(dialog.KeyMetalUnit, "ounces are troy ounces", "as is usual for bars and coins", nil)
	case style.Unit == "" && answer == "":
		style.Unit = b.SiblingUnit()
	case style.Unit == "", style.Unit == parse.AnyOunce && (answer == "ozt" || answer == "avdp"):
		style.Unit = answer
	}
	mass, err := parse.Mass(b.Text(c), style)
	if errors.Is(err, parse.ErrNoUnit) {
		choices := dialog.GoodsUnits[:3]
		if style.Unit == parse.AnyOunce {
			choices = dialog.GoodsUnits[2:4]
		}
		b.Blocking = append(b.Blocking, askMassUnit(b.Table, c, choices))
		if !b.MeantLoose {
			return 0 // the preview shows no weight until its unit is known
		}
		mass, err = parse.Mass(b.Text(c), parse.Style{Decimal: terms.AnyStyle.Decimal, Unit: "ozt"}) // so that no other error is made up
	}
	b.Accept(c, err)
	return mass
}

// readTextWeights takes the weights of a finished piece and of its metal from its texts, if no column gives either.
func (b weightReader) readTextWeights() {
	isWeighed := func(m *draft.MetalLine) bool { return m.Micrograms != 0 }
	needsNoTextWeight := b.Form != terms.Finished || b.Gross+b.Fine+b.AnyMetal > 0 || slices.ContainsFunc(b.Metals, isWeighed) || len(b.Metals) == 0
	if needsNoTextWeight {
		return
	}
	gross := b.StatedWeights(func(w parse.Weighing) []uint64 { return w.Piece })
	metal := b.StatedWeights(func(w parse.Weighing) []uint64 { return w.Metal })
	known, _ := b.Weighed()
	weighsOnlyMetal := len(metal) == 1 && len(b.Metals) == 1 && !b.Metals[0].Plating && metal[0] <= textGrossMax
	if weighsOnlyMetal {
		b.Metals[0].Micrograms = metal[0]
		known += metal[0]
	}
	isImplausible := func() bool {
		return len(gross) != 1 || len(metal) > 1 || gross[0] > textGrossMax || known > gross[0] || known == gross[0] && metal == nil
	}
	switch {
	case gross == nil && len(metal) < 2:
	case isImplausible():
		b.Mark(readout.UnclearAmount, "the weight of the piece")
	default:
		b.Gross, b.GrossIsFromText = gross[0], true
		b.Assume(dialog.KeyWeighs, readout.GrossFromText, "no column gives it", nil)
	}
}

// placeTotalWeight gives the only unweighed stones of a piece what the others leave of the total.
func (b weightReader) placeTotalWeight() {
	c, text := b.RoleCell("total-carat")
	if text == "" {
		return
	}
	total := carats(b.Bill, c)
	var known uint64
	var unweighed []*draft.StoneLine
	for _, s := range b.Stones {
		if s.Material == terms.OtherMaterial || c.Role.Stone != nil && !s.SameKind(*c.Role.Stone) {
			continue
		}
		if known += s.Micrograms; s.Micrograms == 0 {
			unweighed = append(unweighed, s)
		}
	}
	const slack = parse.MicrogramsPerCarat / 50 // lists round each weight
	switch {
	case total == 0:
	case b.Incomplete && b.Materials.Has(readout.UnnamedParts), b.UnreadGroups != nil, len(unweighed) > 1:
		b.DoubtCell(readout.UnclearAmount, c)
	case len(unweighed) == 1 && total > known:
		unweighed[0].Micrograms, unweighed[0].MayShare = total-known, c.Role.Stone == nil
	case known == 0 && c.Role.Stone != nil:
		b.Stones = append(b.Stones, &draft.StoneLine{Part: *c.Role.Stone})
		b.Stones[len(b.Stones)-1].Micrograms = total
	case known == 0:
		stoneReader(b).placeUnnamed([]*draft.StoneLine{{Part: parse.Part{Micrograms: total}, MayShare: true}}, 0)
	case total > known+slack:
		b.Doubt(readout.UnnamedParts, b.Cite(c))
	case total+slack < known || unweighed != nil:
		b.DoubtCell(readout.Competing, c)
	}
}

// areDifferentMetals reports whether two columns weigh different parts of a piece, so that they add up.
func areDifferentMetals(a, b *table.Column) bool {
	return a.Role.Alloy != nil && b.Role.Alloy != nil &&
		(*a.Role.Alloy != *b.Role.Alloy || terms.GoldColor.FindString(a.Key) != terms.GoldColor.FindString(b.Key))
}

// refuseRivals refuses two cells that weigh the same thing, and differ.
func refuseRivals(b *draft.Bill, first, second *table.Column) {
	b.Fail(first, "the same weight as in "+second.Name()+"; otherwise keep one of the two columns as a note")
	b.Fail(second, "the same weight as in "+first.Name())
	b.RivalWeights = append(slices.Clip(b.RivalWeights), [2]*table.Column{first, second})
}

var unitsLabels = map[string]string{"g": "grams", "dwt": "pennyweights", "ozt": "troy ounces", "avdp": "ordinary ounces (28.35 g)", "kg": "kilograms"}

// askMassUnit asks for the unit of a weight. In a confirmed mapping, each column has its own.
func askMassUnit(t *table.Table, c *table.Column, choices []string) *dialog.Question {
	q := &dialog.Question{Key: t.UnitKey(c, dialog.KeyMetalUnit), Column: c.Number, Text: fmt.Sprintf("In which unit is %q?", c.Name()), Choices: choices, Labels: unitsLabels}
	if t.IsConfirmed {
		if c.Plays("weight") {
			choices = append(slices.Clip(choices), "ct")
		}
		q.Choices, q.Labels = append(slices.Clip(choices), dialog.UnknownAnswer), dialog.UnitNames
	}
	return q
}

// carats reads the weight of stones, in carats unless another unit is named.
func carats(b *draft.Bill, c *table.Column) uint64 {
	style := c.RoleStyle
	style.Unit = "ct"
	if unit := b.UnitOf(c); unit != "" && (c.Plays("weight") || c.Role.MassUnit != "") {
		style.Unit = unit
	} else if !strings.Contains(c.Key, "ct") {
		b.Assume(dialog.KeyUnit, "weights of stones in carats", "as is usual", nil)
	}
	read := parse.Mass
	switch style.Unit {
	case dialog.UnknownAnswer:
		return 0
	case "pt":
		read = parse.Weight
	}
	mass, err := read(b.Text(c), style)
	b.Accept(c, err)
	return mass
}

// textGrossMax is the heaviest piece whose weight is taken from a name or description, in micrograms.
const textGrossMax = 500_000_000
