package stocklist

import (
	"cmp"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// weightReader gives the piece and its parts the weights that belong to no stone group.
type weightReader struct{ *bill }

// readWeights reads the weights of a row, whose own lines are given.
func (b weightReader) readWeights(isRepeated func(*column) bool, metals []*metalLine, stones []*stoneLine) {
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

func (b weightReader) addMetalWeight(c *column, metals []*metalLine) {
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

// weighs returns the role that a column called just "weight" has in this row, and asks if that is open.
func (b weightReader) weighs(c *column, metals []*metalLine, stones []*stoneLine) string {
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

// mass reads the weight of a piece or of metal; 0 if it is unknown or wrong.
func (b weightReader) mass(c *column) uint64 {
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

// readTextWeights takes the weights of a finished piece and of its metal from its texts, if no column gives either.
func (b weightReader) readTextWeights() {
	isWeighed := func(m *metalLine) bool { return m.Micrograms != 0 }
	needsNoTextWeight := b.form != finished || b.gross+b.fine+b.anyMetal > 0 || slices.ContainsFunc(b.metals, isWeighed) || len(b.metals) == 0
	if needsNoTextWeight {
		return
	}
	gross := b.statedWeights(func(w parse.Weighing) []uint64 { return w.Piece })
	metal := b.statedWeights(func(w parse.Weighing) []uint64 { return w.Metal })
	known, _ := b.weighed()
	weighsOnlyMetal := len(metal) == 1 && len(b.metals) == 1 && !b.metals[0].Plating && metal[0] <= textGrossMax
	if weighsOnlyMetal {
		b.metals[0].Micrograms = metal[0]
		known += metal[0]
	}
	isImplausible := func() bool {
		return len(gross) != 1 || len(metal) > 1 || gross[0] > textGrossMax || known > gross[0] || known == gross[0] && metal == nil
	}
	switch {
	case gross == nil && len(metal) < 2:
	case isImplausible():
		b.mark(UnclearAmount, "the weight of the piece")
	default:
		b.gross, b.grossIsFromText = gross[0], true
		b.assume(KeyWeighs, grossFromText, "no column gives it", nil)
	}
}

// placeTotalWeight gives the only unweighed stones of a piece what the others leave of the total.
func (b weightReader) placeTotalWeight() {
	c, text := b.roleCell("total-carat")
	if text == "" {
		return
	}
	total := b.carats(c)
	var known uint64
	var unweighed []*stoneLine
	for _, s := range b.stones {
		if s.Material == otherMaterial || c.role.stone != nil && !s.SameKind(*c.role.stone) {
			continue
		}
		if known += s.Micrograms; s.Micrograms == 0 {
			unweighed = append(unweighed, s)
		}
	}
	const slack = parse.MicrogramsPerCarat / 50 // lists round each weight
	switch {
	case total == 0:
	case b.incomplete && b.Materials.has(UnnamedParts), b.unreadGroups != nil, len(unweighed) > 1:
		b.doubtCell(UnclearAmount, c)
	case len(unweighed) == 1 && total > known:
		unweighed[0].Micrograms, unweighed[0].mayShare = total-known, c.role.stone == nil
	case known == 0 && c.role.stone != nil:
		b.stones = append(b.stones, &stoneLine{Part: *c.role.stone})
		b.stones[len(b.stones)-1].Micrograms = total
	case known == 0:
		stoneReader(b).placeUnnamed([]*stoneLine{{Part: parse.Part{Micrograms: total}, mayShare: true}}, 0)
	case total > known+slack:
		b.doubt(UnnamedParts, b.cite(c))
	case total+slack < known || unweighed != nil:
		b.doubtCell(Competing, c)
	}
}
