package assemble

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// stoneReader puts on a bill the stones of each group of columns, with all that the group says of them.
type stoneReader struct{ *draft.Bill }

// readStones reads the columns about stones. It returns the slots that have a weight or count and no kind.
func (b stoneReader) readStones() (unnamed []*draft.StoneLine) {
	from := len(b.Stones)
	for _, c := range b.ByRole["materials"] {
		if text := b.Text(c); text != "" && (!b.IsExported() || c.Key == "bill") {
			_, parts := b.Asserted(c)
			if b.IsExported() {
				parts = parse.TypedStones(text)
			}
			b.addListedStones(c, b.withoutGuessedWeights(c, parts), from)
			if b.IsLong && c.StonesIn(text) == nil && c.MetalsIn(text) == nil {
				askRole(b.Reading, c, "a metal or stone", "other gem", "other material", "none")
			}
		}
	}
	if b.IsExported() {
		return nil
	}
	listed := len(b.Stones)
	for _, slot := range b.Slots {
		line := &draft.StoneLine{Slot: slot}
		named, present := b.readSlot(line)
		switch {
		case len(named) > 1:
			for _, part := range named {
				b.Stones = append(b.Stones, &draft.StoneLine{Part: part, Slot: slot, ByName: true})
			}
			if line.Count != 0 {
				b.Mark(readout.UnclearAmount, sharedAmount)
			}
			if line.Micrograms != 0 {
				b.Warn("one weight for several kinds of stone is kept in your private book only", "")
				b.Mark(readout.UnclearAmount, sharedAmount)
			}
		case len(named) == 1:
			named[0].Micrograms = agreed(b.Bill, named[0], line.Micrograms, named[0].Micrograms)
			named[0].Count = agreed(b.Bill, named[0], line.Count, named[0].Count)
			line.Part = named[0]
			b.Stones = append(b.Stones, line)
		case present:
			unnamed = append(unnamed, line)
		}
	}
	if len(b.More) == 0 {
		b.dropRepeatedStones(listed)
	}
	return unnamed
}

// addListedStones adds the stones of a cell of materials. Stones that an earlier cell of the row names too are the same
// stones, unless both cells weigh or count them. The row's own lines begin at from.
func (b stoneReader) addListedStones(c *table.Column, parts []parse.Part, from int) {
	earlier := slices.Clone(b.Stones[from:])
	for _, part := range parts {
		at := slices.IndexFunc(earlier, func(s *draft.StoneLine) bool {
			return s.SameKind(part) && !(terms.HasAmount(s.Part) && terms.HasAmount(part))
		})
		if at < 0 {
			b.Stones = append(b.Stones, &draft.StoneLine{Part: part, ByName: true, Proposed: c.IsKnownByCells})
			continue
		}
		s := earlier[at]
		refine(b.Bill, s, part, draft.Claim{Rank: table.InColumn})
		s.Micrograms, s.Count = cmp.Or(s.Micrograms, part.Micrograms), cmp.Or(s.Count, part.Count)
	}
}

// dropRepeatedStones removes those of the first lines, from a column of materials, that only name the stones of a group.
func (b stoneReader) dropRepeatedStones(listed int) {
	ofGroups := slices.Clone(b.Stones[listed:])
	kept := slices.DeleteFunc(b.Stones[:listed], func(s *draft.StoneLine) (isRepeated bool) {
		for _, other := range ofGroups {
			if !terms.HasAmount(s.Part) && other.SameKind(s.Part) {
				isRepeated = true
				refine(b.Bill, other, s.Part, draft.Claim{Rank: table.InColumn})
			}
		}
		return isRepeated
	})
	b.Stones = append(kept, ofGroups...)
}

// repeatedHeader matches the number that programs add to a header that occurs again, as in "Count.1".
var repeatedHeader = lazyregexp.New(`[._]\d+$`)

func hasTwin(t *table.Table, c *table.Column) bool {
	return slices.ContainsFunc(t.Columns[:c.Index], func(o *table.Column) bool { return o.Key == c.Key })
}

// readSlot sets a slot's weight and count, and returns the stones that its cells or headers name.
func (b stoneReader) readSlot(line *draft.StoneLine) (named []parse.Part, present bool) {
	var implied *parse.Part
	var weighed *table.Column
	for _, c := range b.Columns {
		text := b.Text(c)
		isUnreadAmount := slices.Contains(b.Unread, c) && c.Role.Slot == line.Slot &&
			c.Plays("carat", "pieces") && !slices.Contains(b.UnreadGroups, line.Slot)
		if isUnreadAmount {
			present, implied = true, cmp.Or(implied, c.NamedStone()) // the stones are there, although their amount is unknown
		}
		if text == "" || c.Role.Slot != line.Slot || !c.Plays("stones", "carat", "pieces") {
			continue
		}
		switch {
		case c.Plays("carat"):
			if weighed != nil && line.Micrograms != carats(b.Bill, c) {
				refuseRivals(b.Bill, weighed, c)
			}
			weighed = c
			line.Micrograms = carats(b.Bill, c)
		case c.Plays("pieces"):
			count, err := parse.Count(text)
			b.Accept(c, err)
			if line.Count != 0 && !repeatedHeader.MatchString(c.Text) && !hasTwin(b.Table, c) {
				if line.Count != count {
					b.Doubt(readout.UnclearAmount, c.Name())
					line.Count = 0
				}
			} else {
				line.Count += count
			}
		case c.SaysNoStones(text):
			continue
		case c.Role.Stone != nil && c.Role.Stone.Material == terms.OtherMaterial: // "Glass: sapphire" is no gem
		case c.StonesIn(text) != nil:
			_, parts := b.Asserted(c)
			if named = append(named, b.withoutGuessedWeights(c, parts)...); parts == nil {
				return nil, false
			}
			line.ByName = true
		case c.Role.Stone != nil && c.Role.Stone.Material != terms.Gem: // "Diamond type: lab grown"
			name := cmp.Or(c.Role.Stone.Species, "diamond")
			parts := parse.Stones(text + " " + name)
			if weighed := parse.Stones(name + " " + text); len(parts) == 1 && len(weighed) == 1 { // "0.80 TW/VS"
				parts[0].Micrograms = cmp.Or(parts[0].Micrograms, weighed[0].Micrograms)
			}
			named = append(named, b.withoutGuessedWeights(c, parts)...)
		case !terms.IsYes(text):
			b.askSetStone(c)
			continue
		}
		present, implied = true, cmp.Or(implied, c.NamedStone())
	}
	if weighed != nil && line.Count > 1 && b.MayWeighEachStone(weighed) {
		line.Micrograms = 0
		b.AskEachStone(weighed)
	}
	line.MayShare = implied == nil && terms.HasAmount(line.Part) && b.Mapping.Groups[line.Slot].Stone == ""
	if weighed != nil && weighed.Use.Unit == dialog.CaratsEach {
		if line.Micrograms = scale(line.Micrograms, uint64(line.Count), 1); line.Count == 0 {
			b.DoubtCell(readout.UnclearAmount, weighed)
		}
	}
	if implied != nil && named == nil {
		named = []parse.Part{*implied}
	} else if implied != nil && len(named) == 1 {
		named[0].Nature = max(named[0].Nature, implied.Nature)
	}
	return named, present
}

// placeUnnamed finds the kind of stones that have only a weight or count. The row's own lines begin at from.
func (b stoneReader) placeUnnamed(unnamed []*draft.StoneLine, from int) {
	// A name speaks of the center stone before any other.
	slices.SortStableFunc(unnamed, func(a, b *draft.StoneLine) int {
		return terms.FalseFirst(terms.IsCenter(b.Slot), terms.IsCenter(a.Slot))
	})
	for _, line := range unnamed {
		own := b.Stones[from:]
		lacks := slices.DeleteFunc(slices.Clone(own), func(s *draft.StoneLine) bool {
			isGuessed := s.Proposed && !s.HasColumn
			isOfOtherGroup := line.Slot != "" && (s.Slot != "" || !isGuessed)
			hasAmountAlready := line.Micrograms != 0 && s.Micrograms != 0 || line.Count != 0 && s.Count != 0
			return s.Material == terms.OtherMaterial || isOfOtherGroup || hasAmountAlready && !isGuessed
		})
		usual := parse.Stones(b.Mapping.Groups[line.Slot].Stone)
		if len(lacks) > 1 || usual != nil {
			lacks = b.narrow(lacks, line, usual)
		}
		mayBeEitherKind := func() bool {
			return len(lacks) == 1 && usual != nil && !lacks[0].SameKind(usual[0]) && !terms.IsCenter(line.Slot)
		}
		switch {
		case len(b.Problems) > 0: // its name may be what is asked about
			continue
		case mayBeEitherKind():
			b.Doubt(readout.UnclearAmount, dialog.GroupTitle(line.Slot)+" may be "+terms.PartName(lacks[0].Part)+" or "+terms.PartName(usual[0]))
			continue
		case len(lacks) == 0 && usual != nil:
			line.Material, line.Species, line.Name, line.Nature = usual[0].Material, usual[0].Species, usual[0].Name, usual[0].Nature
		case len(lacks) == 1:
			s := lacks[0]
			if usual != nil && s.SameKind(usual[0]) {
				s.Nature = cmp.Or(s.Nature, usual[0].Nature)
			}
			s.MayShare, s.HasColumn = line.MayShare && s.Micrograms != line.Micrograms, true
			s.Micrograms, s.Count, s.Slot = cmp.Or(line.Micrograms, s.Micrograms), cmp.Or(line.Count, s.Count), cmp.Or(s.Slot, line.Slot)
			continue
		case len(lacks) > 1, len(own) > 0 && line.Slot == "":
			b.Warn("a weight or count that may be of several kinds of stone is kept in your private book only", "")
			if !accountsFor(own, line) {
				b.Mark(readout.UnclearAmount, sharedAmount)
			}
			continue
		case len(own) == 0 && b.AnyClaim(func(k draft.Claim) bool { return k.Rank <= table.InName && k.Hedged != nil }):
			continue
		case len(own) == 0 && from > 0:
			last := b.Stones[from-1].Part
			line.Material, line.Species, line.Name, line.Nature = last.Material, last.Species, last.Name, last.Nature
		case len(own) == 1 && own[0].Proposed && own[0].Material == terms.Diamond:
			line.Material, line.Species, line.Name, line.Nature, line.Proposed = own[0].Material, own[0].Species, own[0].Name, own[0].Nature, true
		case b.Stone.Material != 0 || b.Stone.Species != "" || b.Material == terms.Diamond:
			line.Material, line.Species = cmp.Or(b.Stone.Material, b.Material, terms.Gem), b.Stone.Species
		case b.slotIsGraded(line.Slot):
			line.Material, line.Proposed = terms.Diamond, true
		case b.IsConfirmed:
			b.Doubt(readout.UnnamedParts, "stones whose kind no cell names")
			b.Questions = append(b.Questions, dialog.AskGroupStone(line.Slot))
			continue
		default:
			line.Material = terms.Diamond
			b.Blocking = append(b.Blocking, dialog.AskStone)
		}
		b.Stones = append(b.Stones, line)
	}
}

// caratsInText matches a weight in carats.
var caratsInText = lazyregexp.New(`(?i)\d*\.?\d+ ?(?:cts?|carats?)\b`)

// narrow returns the one of some stones that a group's weight belongs to: that with the same weight in the row's texts,
// or else that of the group's usual kind. If there is no such one, it returns all.
func (b stoneReader) narrow(stones []*draft.StoneLine, group *draft.StoneLine, usual []parse.Part) []*draft.StoneLine {
	hasWeight := func(s *draft.StoneLine) bool { return group.Micrograms != 0 && s.Micrograms == group.Micrograms }
	standsBeforeWeight := func(s *draft.StoneLine) bool {
		for _, text := range b.Labels("name", "description") {
			for _, at := range caratsInText.FindAllStringIndex(text, -1) {
				weight, _ := parse.Weight(text[at[0]:at[1]], parse.Style{Decimal: parse.Point}) // 0 matches no weight
				before := parse.Stones(text[:at[0]])
				isItsWeight := weight == group.Micrograms && s.Micrograms == 0 && before != nil && s.SameKind(before[len(before)-1])
				if isItsWeight {
					return weight != 0
				}
			}
		}
		return false
	}
	isUsual := func(s *draft.StoneLine) bool { return usual != nil && s.SameKind(usual[0]) }
	for _, fits := range []func(*draft.StoneLine) bool{hasWeight, standsBeforeWeight, isUsual} {
		if found := slices.DeleteFunc(slices.Clone(stones), func(s *draft.StoneLine) bool { return !fits(s) }); len(found) == 1 {
			return found
		}
	}
	return stones
}

func (b stoneReader) slotIsGraded(slot string) bool {
	return slices.ContainsFunc(b.ByRole["color"], func(c *table.Column) bool {
		return c.Role.Slot == slot && b.Text(c) != "" && terms.IsDiamondColour(b.Text(c))
	})
}

// mergeCounts adds a row that has only a count to the line above, whose weight is that of both.
func (b stoneReader) mergeCounts(from int) {
	if from == 0 || len(b.Stones) != from+1 || b.IsLong {
		return
	}
	above, line := b.Stones[from-1], b.Stones[from]
	sharesWeightAbove := line.Micrograms == 0 && line.Count > 0 && above.Micrograms > 0 &&
		above.Count > 0 && line.SameKind(above.Part) && line.OriginColumns == nil
	if sharesWeightAbove {
		above.Count += line.Count
		if line.Shape != above.Shape {
			above.Shape = ""
		}
		b.Stones = b.Stones[:from]
	}
}

// askSetStone asks which stones a cell of a piece means.
func (b stoneReader) askSetStone(c *table.Column) {
	askRole(b.Reading, c, "a kind of stone, such as diamond, ruby or cubic zirconia", terms.OtherGem, "other laboratory-grown gem", "other material", "none")
	q := b.Questions[len(b.Questions)-1]
	q.Labels = map[string]string{terms.OtherGem: terms.OtherGem + parse.OfUnknownNature}
	if c.SaysNotNatural(b.Text(c)) {
		q.Choices = append(q.Choices, "laboratory-grown diamond")
	} else {
		q.Choices = append(q.Choices, "diamond", "cubic zirconia")
	}
}

// agreed returns the amount that one of two cells states, or both. If they differ, it marks the row and returns 0.
func agreed[T uint32 | uint64](b *draft.Bill, stone parse.Part, first, second T) T {
	if first != 0 && second != 0 && first != second {
		b.Mark(readout.Competing, "the amount of "+terms.PartName(stone))
		return 0
	}
	return max(first, second)
}

var (
	// decimalInText captures a dash, a decimal number, and the word that follows the number.
	decimalInText = lazyregexp.New(`(- ?)?(\d*\.\d+|\d+,\d+)[ -]*(\pL*)`)
	hundredths    = lazyregexp.New(`\.\d\d`)
)

// smallestSize is the weight that the size of the smallest set stones, 0.7 mm, would be mistaken for.
const smallestSize = parse.MicrogramsPerCarat * 7 / 10

// isUnitless reports whether a text has the weight of stones as a number that nothing shows to be carats.
// Dealers write carats as "Ruby-1.25 Diamond-0.40", so that form needs no unit unless the stones are sold by size.
func isUnitless(text string, stones parse.Part) bool {
	isSoldBySize := stones.Material == terms.Pearl || stones.Nature == custodyv1.Nature_NATURE_IMITATION
	for _, match := range decimalInText.FindAllStringSubmatch(text, -1) {
		dash, number, next := match[1], match[2], match[3]
		isDealersForm := dash != "" && hundredths.MatchString(number) && !isSoldBySize
		saysCarats := parse.MassUnit(strings.ToLower(next)) == "ct" || isDealersForm
		weight, err := parse.Weight(strings.ReplaceAll(number, ",", "."), parse.Style{Decimal: parse.Point})
		if !saysCarats && err == nil && weight == stones.Micrograms {
			return true
		}
	}
	return false
}

// withoutGuessedWeights returns the stones of a cell without the weights for which neither cell nor column has a unit.
func (b stoneReader) withoutGuessedWeights(c *table.Column, parts []parse.Part) []parse.Part {
	if b.IsExported() || c.Role.MassUnit == "ct" || c.Unit == "ct" {
		return parts
	}
	parts = slices.Clone(parts) // rows with the same cell share them
	for i, part := range parts {
		// Nobody answers a script's doubt, so a script keeps a number that is too small for a size.
		isInDoubt := part.Micrograms >= smallestSize || part.Micrograms != 0 && b.IsConfirmed
		if isInDoubt && isUnitless(b.Text(c), part) {
			parts[i].Micrograms = 0
			b.DoubtCell(readout.UnclearAmount, c)
		}
	}
	return parts
}
