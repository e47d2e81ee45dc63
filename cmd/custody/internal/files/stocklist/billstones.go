package stocklist

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// stoneLine is the stones of one kind in a piece, or another material that is not metal.
type stoneLine struct {
	parse.Part
	slot     string
	byName   bool // a cell that is there to name stones names it
	proposed bool // its kind, or something else of it, comes from a description
	// originProposed says that its countries come from a name or description.
	originProposed bool
	mayShare       bool     // its weight or count is from a column that does not say of which stones
	hasColumn      bool     // a group of columns has given it a weight or count
	rivals         []string // the origins of texts that disagree
	// amountsFrom is set while texts may give its weight and count.
	amountsFrom *parse.Statement

	shape, colour, clarity string
	cut                    string
	isCutTyped             bool // so it outranks the column of loose stones
	originColumns          []*column
	originRow              []string // the cells of the row that has the origin
	mine, producer         string
}

func (c *column) stonesIn(text string) []parse.Part {
	return c.stones.of(text, func(text string) []parse.Part { return parse.Stones(c.gloss(text).text) })
}

// stoneReader puts on a bill the stones of each group of columns, with all that the group says of them.
type stoneReader struct{ *bill }

// readStones reads the columns about stones. It returns the slots that have a weight or count and no kind.
func (b stoneReader) readStones() (unnamed []*stoneLine) {
	from := len(b.stones)
	for _, c := range b.byRole["materials"] {
		if text := b.text(c); text != "" && (!b.isExported() || c.key == "bill") {
			_, parts := b.asserted(c)
			if b.isExported() {
				parts = parse.TypedStones(text)
			}
			b.addListedStones(c, b.withoutGuessedWeights(c, parts), from)
			if b.isLong && c.stonesIn(text) == nil && c.metalsIn(text) == nil {
				b.askRole(c, "a metal or stone", "other gem", "other material", "none")
			}
		}
	}
	if b.isExported() {
		return nil
	}
	listed := len(b.stones)
	for _, slot := range b.slots {
		line := &stoneLine{slot: slot}
		named, present := b.readSlot(line)
		switch {
		case len(named) > 1:
			for _, part := range named {
				b.stones = append(b.stones, &stoneLine{Part: part, slot: slot, byName: true})
			}
			if line.Count != 0 {
				b.mark(UnclearAmount, sharedAmount)
			}
			if line.Micrograms != 0 {
				b.warn("one weight for several kinds of stone is kept in your private book only", "")
				b.mark(UnclearAmount, sharedAmount)
			}
		case len(named) == 1:
			named[0].Micrograms = agreed(b.bill, named[0], line.Micrograms, named[0].Micrograms)
			named[0].Count = agreed(b.bill, named[0], line.Count, named[0].Count)
			line.Part = named[0]
			b.stones = append(b.stones, line)
		case present:
			unnamed = append(unnamed, line)
		}
	}
	if len(b.more) == 0 {
		b.dropRepeatedStones(listed)
	}
	return unnamed
}

// addListedStones adds the stones of a cell of materials. Stones that an earlier cell of the row names too are the same
// stones, unless both cells weigh or count them. The row's own lines begin at from.
func (b stoneReader) addListedStones(c *column, parts []parse.Part, from int) {
	earlier := slices.Clone(b.stones[from:])
	for _, part := range parts {
		at := slices.IndexFunc(earlier, func(s *stoneLine) bool { return s.SameKind(part) && !(hasAmount(s.Part) && hasAmount(part)) })
		if at < 0 {
			b.stones = append(b.stones, &stoneLine{Part: part, byName: true, proposed: c.isKnownByCells})
			continue
		}
		s := earlier[at]
		b.refine(s, part, claim{rank: inColumn})
		s.Micrograms, s.Count = cmp.Or(s.Micrograms, part.Micrograms), cmp.Or(s.Count, part.Count)
	}
}

// dropRepeatedStones removes those of the first lines, from a column of materials, that only name the stones of a group.
func (b stoneReader) dropRepeatedStones(listed int) {
	ofGroups := slices.Clone(b.stones[listed:])
	kept := slices.DeleteFunc(b.stones[:listed], func(s *stoneLine) (isRepeated bool) {
		for _, other := range ofGroups {
			if !hasAmount(s.Part) && other.SameKind(s.Part) {
				isRepeated = true
				b.refine(other, s.Part, claim{rank: inColumn})
			}
		}
		return isRepeated
	})
	b.stones = append(kept, ofGroups...)
}

// repeatedHeader matches the number that programs add to a header that occurs again, as in "Count.1".
var repeatedHeader = lazyregexp.New(`[._]\d+$`)

func (t *table) hasTwin(c *column) bool {
	return slices.ContainsFunc(t.columns[:c.index], func(o *column) bool { return o.key == c.key })
}

var noStones = lazyregexp.New(`(?i)^(\W*(none|plain|metal only|(no|without) (gem)?stones?))+\W*$`)

func (c *column) saysNoStones(text string) bool {
	return c.noStones.of(text, func(text string) bool {
		return isYesNo(text) && !isYes(text) || noStones.MatchString(text)
	})
}

// readSlot sets a slot's weight and count, and returns the stones that its cells or headers name.
func (b stoneReader) readSlot(line *stoneLine) (named []parse.Part, present bool) {
	var implied *parse.Part
	var weighed *column
	for _, c := range b.columns {
		text := b.text(c)
		isUnreadAmount := slices.Contains(b.unread, c) && c.role.slot == line.slot &&
			c.plays("carat", "pieces") && !slices.Contains(b.unreadGroups, line.slot)
		if isUnreadAmount {
			present, implied = true, cmp.Or(implied, c.namedStone()) // the stones are there, although their amount is unknown
		}
		if text == "" || c.role.slot != line.slot || !c.plays("stones", "carat", "pieces") {
			continue
		}
		switch {
		case c.plays("carat"):
			if weighed != nil && line.Micrograms != b.carats(c) {
				b.refuseRivals(weighed, c)
			}
			weighed = c
			line.Micrograms = b.carats(c)
		case c.plays("pieces"):
			count, err := parse.Count(text)
			b.accept(c, err)
			if line.Count != 0 && !repeatedHeader.MatchString(c.text) && !b.hasTwin(c) {
				if line.Count != count {
					b.doubt(UnclearAmount, c.name())
					line.Count = 0
				}
			} else {
				line.Count += count
			}
		case c.saysNoStones(text):
			continue
		case c.role.stone != nil && c.role.stone.Material == otherMaterial: // "Glass: sapphire" is no gem
		case c.stonesIn(text) != nil:
			_, parts := b.asserted(c)
			if named = append(named, b.withoutGuessedWeights(c, parts)...); parts == nil {
				return nil, false
			}
			line.byName = true
		case c.role.stone != nil && c.role.stone.Material != gem: // "Diamond type: lab grown"
			name := cmp.Or(c.role.stone.Species, "diamond")
			parts := parse.Stones(text + " " + name)
			if weighed := parse.Stones(name + " " + text); len(parts) == 1 && len(weighed) == 1 { // "0.80 TW/VS"
				parts[0].Micrograms = cmp.Or(parts[0].Micrograms, weighed[0].Micrograms)
			}
			named = append(named, b.withoutGuessedWeights(c, parts)...)
		case !isYes(text):
			b.askSetStone(c)
			continue
		}
		present, implied = true, cmp.Or(implied, c.namedStone())
	}
	if weighed != nil && line.Count > 1 && b.mayWeighEachStone(weighed) {
		line.Micrograms = 0
		b.askEachStone(weighed)
	}
	line.mayShare = implied == nil && hasAmount(line.Part) && b.mapping.Groups[line.slot].Stone == ""
	if weighed != nil && weighed.use.Unit == caratsEach {
		if line.Micrograms = scale(line.Micrograms, uint64(line.Count), 1); line.Count == 0 {
			b.doubtCell(UnclearAmount, weighed)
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
func (b stoneReader) placeUnnamed(unnamed []*stoneLine, from int) {
	// A name speaks of the center stone before any other.
	slices.SortStableFunc(unnamed, func(a, b *stoneLine) int { return falseFirst(isCenter(b.slot), isCenter(a.slot)) })
	for _, line := range unnamed {
		own := b.stones[from:]
		lacks := slices.DeleteFunc(slices.Clone(own), func(s *stoneLine) bool {
			isGuessed := s.proposed && !s.hasColumn
			isOfOtherGroup := line.slot != "" && (s.slot != "" || !isGuessed)
			hasAmountAlready := line.Micrograms != 0 && s.Micrograms != 0 || line.Count != 0 && s.Count != 0
			return s.Material == otherMaterial || isOfOtherGroup || hasAmountAlready && !isGuessed
		})
		usual := parse.Stones(b.mapping.Groups[line.slot].Stone)
		if len(lacks) > 1 || usual != nil {
			lacks = b.narrow(lacks, line, usual)
		}
		mayBeEitherKind := func() bool {
			return len(lacks) == 1 && usual != nil && !lacks[0].SameKind(usual[0]) && !isCenter(line.slot)
		}
		switch {
		case len(b.problems) > 0: // its name may be what is asked about
			continue
		case mayBeEitherKind():
			b.doubt(UnclearAmount, groupTitle(line.slot)+" may be "+partName(lacks[0].Part)+" or "+partName(usual[0]))
			continue
		case len(lacks) == 0 && usual != nil:
			line.Material, line.Species, line.Name, line.Nature = usual[0].Material, usual[0].Species, usual[0].Name, usual[0].Nature
		case len(lacks) == 1:
			s := lacks[0]
			if usual != nil && s.SameKind(usual[0]) {
				s.Nature = cmp.Or(s.Nature, usual[0].Nature)
			}
			s.mayShare, s.hasColumn = line.mayShare && s.Micrograms != line.Micrograms, true
			s.Micrograms, s.Count, s.slot = cmp.Or(line.Micrograms, s.Micrograms), cmp.Or(line.Count, s.Count), cmp.Or(s.slot, line.slot)
			continue
		case len(lacks) > 1, len(own) > 0 && line.slot == "":
			b.warn("a weight or count that may be of several kinds of stone is kept in your private book only", "")
			if !accountsFor(own, line) {
				b.mark(UnclearAmount, sharedAmount)
			}
			continue
		case len(own) == 0 && b.anyClaim(func(k claim) bool { return k.rank <= inName && k.Hedged != nil }):
			continue
		case len(own) == 0 && from > 0:
			last := b.stones[from-1].Part
			line.Material, line.Species, line.Name, line.Nature = last.Material, last.Species, last.Name, last.Nature
		case len(own) == 1 && own[0].proposed && own[0].Material == diamond:
			line.Material, line.Species, line.Name, line.Nature, line.proposed = own[0].Material, own[0].Species, own[0].Name, own[0].Nature, true
		case b.stone.Material != 0 || b.stone.Species != "" || b.material == diamond:
			line.Material, line.Species = cmp.Or(b.stone.Material, b.material, gem), b.stone.Species
		case b.slotIsGraded(line.slot):
			line.Material, line.proposed = diamond, true
		case b.isConfirmed:
			b.doubt(UnnamedParts, "stones whose kind no cell names")
			b.questions = append(b.questions, askGroupStone(line.slot))
			continue
		default:
			line.Material = diamond
			b.blocking = append(b.blocking, askStone)
		}
		b.stones = append(b.stones, line)
	}
}

// caratsInText matches a weight in carats.
var caratsInText = lazyregexp.New(`(?i)\d*\.?\d+ ?(?:cts?|carats?)\b`)

// narrow returns the one of some stones that a group's weight belongs to: that with the same weight in the row's texts,
// or else that of the group's usual kind. If there is no such one, it returns all.
func (b stoneReader) narrow(stones []*stoneLine, group *stoneLine, usual []parse.Part) []*stoneLine {
	hasWeight := func(s *stoneLine) bool { return group.Micrograms != 0 && s.Micrograms == group.Micrograms }
	standsBeforeWeight := func(s *stoneLine) bool {
		for _, text := range b.labels("name", "description") {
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
	isUsual := func(s *stoneLine) bool { return usual != nil && s.SameKind(usual[0]) }
	for _, fits := range []func(*stoneLine) bool{hasWeight, standsBeforeWeight, isUsual} {
		if found := slices.DeleteFunc(slices.Clone(stones), func(s *stoneLine) bool { return !fits(s) }); len(found) == 1 {
			return found
		}
	}
	return stones
}

// twoOfAKind matches the name of a piece that has a center stone in each of its parts, or several in a row.
var twoOfAKind = lazyregexp.New(`(?i)\b(ear\w*|ers?|studs?|hoops?|drops|pair|pr|cuff ?links?|set|(two|three|five|[2-9])[ -]?stones?|trilogy|toi|cluster|tennis|eternity)\b`)

func (b stoneReader) slotIsGraded(slot string) bool {
	return slices.ContainsFunc(b.byRole["color"], func(c *column) bool { return c.role.slot == slot && b.text(c) != "" && isDiamondColour(b.text(c)) })
}

// mergeCounts adds a row that has only a count to the line above, whose weight is that of both.
func (b stoneReader) mergeCounts(from int) {
	if from == 0 || len(b.stones) != from+1 || b.isLong {
		return
	}
	above, line := b.stones[from-1], b.stones[from]
	sharesWeightAbove := line.Micrograms == 0 && line.Count > 0 && above.Micrograms > 0 &&
		above.Count > 0 && line.SameKind(above.Part) && line.originColumns == nil
	if sharesWeightAbove {
		above.Count += line.Count
		if line.shape != above.shape {
			above.shape = ""
		}
		b.stones = b.stones[:from]
	}
}

// readSources reads all else that a row says of its own lines.
func (b stoneReader) readSources(metals []*metalLine, stones []*stoneLine) {
	if b.isExported() {
		return
	}
	for _, c := range b.columns {
		text := b.text(c)
		if text == "" && !(c.plays("is-lab-grown", "is-natural") && isYesNo(b.cells.Cell(c.index))) {
			continue
		}
		isOriginOfMetal := c.plays("origin") && len(stones) == 0 && !c.role.ofStone && (b.isLong || c.role.mined && c.role.slot == "")
		isCountryOfMaking := func() bool {
			return c.plays("origin") && !c.role.mined && !b.isLong && !b.isStonesOrigin(c, metals, stones)
		}
		countsOnlyStones := c.plays("quantity") && b.isLong && len(stones) == 1 && !c.means("in-stock")
		switch {
		case c.plays("origin") && c.statesNature(text):
			b.describeStones(c, stones)
		case c.plays("origin") && c.speaksOfCultivation(text):
			b.describeStones(c, stones)
		case c.plays("metal-origin"), isOriginOfMetal:
			b.readMetalOrigin(c, metals)
		case c.plays("made-in"), isCountryOfMaking():
			if code, ok := parse.Country(text); ok && (c.plays("made-in") || b.list.answers[KeyOrigin] == "made-in") {
				b.Register.CustomsOrigin = code
			}
		case countsOnlyStones:
			stones[0].Count, _ = parse.Count(text)
		case c.plays("origin", "mine", "producer", "treatment", "nature", "is-lab-grown", "is-natural", "shape", "color", "clarity", "report"):
			b.describeStones(c, stones)
		}
	}
}

var askOrigin = &Question{
	Key: KeyOrigin, Text: "What does the list's origin of a piece or bar say?", Choices: []string{"mined", "made-in", "unknown"},
	Labels: map[string]string{"mined": "where its stones were mined; without stones, its metal", "made-in": "where it was made", "unknown": "not sure: leave it off the ledger"},
}

// isStonesOrigin reports whether a column called just "origin" is about the stones. Of jewelry it often means "made in".
func (b stoneReader) isStonesOrigin(c *column, metals []*metalLine, stones []*stoneLine) bool {
	switch answer := b.list.answers[KeyOrigin]; {
	case answer == "mined" && len(stones) == 0, strings.EqualFold(b.text(c), "recycled"):
		b.readMetalOrigin(c, metals)
	case answer == "mined":
		return true
	case answer == unknownAnswer:
		b.waived = append(b.waived, c)
		fallthrough
	case answer != "made-in":
		b.assume(KeyOrigin, c.name()+" is not recorded", "it may be where the piece was made", b.unanswered(askOrigin))
	}
	return false
}

func (b stoneReader) readMetalOrigin(c *column, metals []*metalLine) {
	metals = slices.DeleteFunc(slices.Clone(metals), func(m *metalLine) bool {
		return m.Metal >= custodyv1.Metal_METAL_COPPER || c.role.alloy != nil && c.role.alloy.Metal != m.Metal
	})
	if len(metals) > 1 && c.role.alloy == nil {
		b.keepPrivately(c, "the piece has several metals")
		b.doubtUnplaced(c)
		return
	}
	var earlier []*column
	if len(metals) > 0 {
		earlier = metals[0].originColumns
	}
	columns := append(slices.Clip(earlier), c)
	for _, m := range metals {
		m.originColumns = columns
	}
	if (originReader{b.reading}).originColumn(columns, 0) != c {
		return
	}
	origin := originReader{b.reading}.statedOrigin(c)
	for _, m := range metals {
		m.origin = origin
	}
}

// describeStones gives a cell to the stones of its slot. One without a slot is about the only stones, or else
// about those that it can be said of.
func (b stoneReader) describeStones(c *column, stones []*stoneLine) {
	text, _ := b.raw(c)
	subjects := slices.DeleteFunc(slices.Clone(stones), func(s *stoneLine) bool {
		named := c.namedStone()
		return s.Material == custodyv1.Material_MATERIAL_OTHER || c.role.slot != "" && s.slot != c.role.slot && (named == nil || !s.SameKind(*named))
	})
	meaning := c.role.meaning
	if meaning == "origin" && c.statesNature(text) {
		meaning = "nature"
	}
	// A band's only stones are its side stones too. That is enough to call them grown, and not to give them a country.
	callsOnlyStonesGrown := len(subjects) == 0 && len(stones) == 1 && stones[0].slot == "" && meaning == "nature" && c.saysNotNatural(text) &&
		slices.ContainsFunc(c.stonesIn(text), stones[0].SameKind)
	if callsOnlyStonesGrown {
		subjects = stones
	}
	mustPickStones := c.role.slot == "" && len(subjects) > 1 && meaning != "nature" && !c.plays("is-lab-grown", "is-natural")
	if mustPickStones {
		subjects = slices.DeleteFunc(subjects, func(s *stoneLine) bool {
			return s.slot != "" && slices.Contains(b.slots, "") && slices.ContainsFunc(stones, func(o *stoneLine) bool { return o.slot == "" && o.byName }) ||
				c.plays("treatment") && s.Material == diamond || c.plays("color", "clarity") && s.Material != diamond
		})
		if len(subjects) > 1 {
			if meaning == "origin" {
				subjects = b.ownersOfOrigin(c, subjects)
			} else {
				subjects = nil
			}
			if subjects == nil {
				b.keepPrivately(c, "the piece has several kinds of stone, and this does not say which is meant")
				b.doubtUnplaced(c)
				return
			}
		}
	}
	if meaning == "origin" && c.role.slot == "" && b.unreadGroups != nil { // it may be that of the stones that were not read
		b.doubtUnplaced(c)
		return
	}
	if len(subjects) == 0 && c.plays("origin") && !c.isEmpty(text) {
		b.keepPrivately(c, "no stone was read that this could be about")
	}
	if len(subjects) == 0 {
		b.doubtUnplaced(c)
	}
	for _, s := range subjects {
		switch meaning {
		case "origin":
			if !slices.Equal(s.originRow, b.cells.Cells) {
				s.originColumns, s.originRow = nil, b.cells.Cells
			}
			s.originColumns = append(s.originColumns, c)
		case "mine":
			s.mine = text
		case "producer":
			s.producer = text
		case "treatment":
			b.readStoneTreatment(c, s)
		case "shape":
			s.shape, _ = c.words.read(text, parse.Shape)
		case "clarity":
			s.clarity, _ = c.words.read(text, parse.Clarity)
		case "color":
			colour, err := c.words.read(text, parse.Colour)
			isGradeOfStone := err == nil && (parse.IsLetterGrade(colour) == (s.Material == diamond)) && (c.role.slot != "" || s.Material == diamond)
			if isGradeOfStone {
				s.colour = colour
			}
		case "report":
			b.readStoneReport(c, s)
		default:
			b.readStoneNature(c, s, len(subjects) == 1 || c.role.slot != "")
		}
	}
}

func (b stoneReader) readStoneTreatment(c *column, s *stoneLine) {
	text := b.text(c)
	if isYes(text) {
		text = strings.TrimSuffix(c.text, "?")
	}
	codes, err := parse.Treatments(text)
	if err != nil && !errors.Is(err, parse.ErrNoWord) {
		b.askRole(c, err.Error(), treatmentChoices...)
	}
	s.addTreatments(parse.Part{Treatments: strings.Fields(codes), Treated: codes == "" && (isEnhancedCode(text) || parse.TopicsOf(text).Has(parse.Treatment))})
}

// readStoneNature takes a nature other than natural as a reason for doubt, unless it is clear which stones are meant.
func (b stoneReader) readStoneNature(c *column, s *stoneLine, isSole bool) {
	text, _ := b.raw(c)
	kind, err := parse.ReadKind(text)
	if yes, isFlag := parse.YesNo(text); isFlag {
		kind, err = parse.Kind{Nature: natural}, nil
		if yes != (c.plays("is-natural") || c.topics.Has(parse.Affirms)) {
			kind.Nature = labGrown
		}
	}
	contradictsOtherCells := s.Nature > natural && kind.Nature == natural && isSole && s.Name == ""
	cannotHaveNature := (s.Material == pearl) != (kind.Nature == custodyv1.Nature_NATURE_CULTURED) &&
		kind.Nature != custodyv1.Nature_NATURE_IMITATION && (s.Material == pearl || kind.Nature > labGrown)
	switch {
	case err != nil || kind.Nature == 0:
		b.askRole(c, "natural, laboratory-grown, cultured, imitation or composite", "natural", "laboratory-grown", "unknown")
	case s.Nature > natural && kind.Nature == natural && c.plays("origin"):
	case contradictsOtherCells:
		b.fail(c, "one nature: the row's other cells say that the stones are not natural; correct one of the two")
	case s.Nature > natural, cannotHaveNature:
	case kind.Nature == natural || isSole || s.Material == diamond:
		if s.Nature == natural && kind.Nature != natural {
			b.doubt(Competing, "natural", text)
		}
		s.Nature = kind.Nature
	default:
		s.Doubtful = true
	}
}

// readStoneReport puts a report's number on the piece, since a line of its bill has none.
func (b stoneReader) readStoneReport(c *column, s *stoneLine) {
	lab, number, err := parse.Report(b.text(c))
	for _, own := range b.byRole["lab"] {
		if own.role.slot == c.role.slot && b.text(own) != "" {
			lab, _ = parse.Lab(b.text(own))
		}
	}
	if lab = cmp.Or(lab, c.labInHeader()); lab == "" {
		lab, _ = parse.Lab(b.list.answers[KeyLab])
	}
	switch {
	case err != nil || lab == "" || number == "":
		b.keepPrivately(c, "this is not a laboratory and its report number")
	case typedgoods.ReportOf(b.Register) == "":
		b.Register.OutsideIds = typedgoods.OutsideIDs(lab, number, "")
	}
	if typedgoods.GrownNumber.MatchString(number) && s.Nature == natural {
		b.fail(c, "the report of a natural stone: numbers with LG are for laboratory-grown ones")
	} else if typedgoods.GrownNumber.MatchString(number) {
		s.Nature = cmp.Or(s.Nature, labGrown)
	}
}

// askSetStone asks which stones a cell of a piece means.
func (b stoneReader) askSetStone(c *column) {
	b.askRole(c, "a kind of stone, such as diamond, ruby or cubic zirconia", otherGem, "other laboratory-grown gem", "other material", "none")
	q := b.questions[len(b.questions)-1]
	q.Labels = map[string]string{otherGem: otherGem + parse.OfUnknownNature}
	if c.saysNotNatural(b.text(c)) {
		q.Choices = append(q.Choices, "laboratory-grown diamond")
	} else {
		q.Choices = append(q.Choices, "diamond", "cubic zirconia")
	}
}
