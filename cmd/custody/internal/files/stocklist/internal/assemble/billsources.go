package assemble

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// readSources reads all else that a row says of its own lines.
func (b stoneReader) readSources(metals []*draft.MetalLine, stones []*draft.StoneLine) {
	if b.IsExported() {
		return
	}
	for _, c := range b.Columns {
		text := b.Text(c)
		if text == "" && !(c.Plays("is-lab-grown", "is-natural") && terms.IsYesNo(b.Cells.Cell(c.Index))) {
			continue
		}
		isOriginOfMetal := c.Plays("origin") && len(stones) == 0 && !c.Role.OfStone && (b.IsLong || c.Role.Mined && c.Role.Slot == "")
		isCountryOfMaking := func() bool {
			return c.Plays("origin") && !c.Role.Mined && !b.IsLong && !b.isStonesOrigin(c, metals, stones)
		}
		countsOnlyStones := c.Plays("quantity") && b.IsLong && len(stones) == 1 && !c.Means("in-stock")
		switch {
		case c.Plays("origin") && c.StatesNature(text):
			b.describeStones(c, stones)
		case c.Plays("origin") && speaksOfCultivation(c, text):
			b.describeStones(c, stones)
		case c.Plays("metal-origin"), isOriginOfMetal:
			b.readMetalOrigin(c, metals)
		case c.Plays("made-in"), isCountryOfMaking():
			code, ok := parse.Country(text)
			isAnswered := func() bool { return b.List.Answers[dialog.KeyOrigin] == "made-in" && b.isMadeThere(c, code, stones) }
			if ok && (c.Plays("made-in") || isAnswered()) {
				b.Register.CustomsOrigin = code
			}
		case countsOnlyStones:
			stones[0].Count, _ = parse.Count(text)
		case c.Plays("origin", "mine", "producer", "treatment", "nature", "is-lab-grown", "is-natural", "shape", "color", "clarity", "report"):
			b.describeStones(c, stones)
		}
	}
}

// isStonesOrigin reports whether a column called just "origin" is about the stones. Of jewelry it often means "made in".
func (b stoneReader) isStonesOrigin(c *table.Column, metals []*draft.MetalLine, stones []*draft.StoneLine) bool {
	switch answer := b.List.Answers[dialog.KeyOrigin]; {
	case answer == "mined" && !b.isMinedThere(c, stones):
	case answer == "mined" && len(stones) == 0, strings.EqualFold(b.Text(c), "recycled"):
		b.readMetalOrigin(c, metals)
	case answer == "mined":
		return true
	case answer == dialog.UnknownAnswer:
		b.Waived = append(b.Waived, c)
		fallthrough
	case answer != "made-in":
		b.Assume(dialog.KeyOrigin, c.Name()+" is not recorded", "it may be where the piece was made", unanswered(b.Reading, dialog.AskOrigin))
	}
	return false
}

func (b stoneReader) readMetalOrigin(c *table.Column, metals []*draft.MetalLine) {
	metals = slices.DeleteFunc(slices.Clone(metals), func(m *draft.MetalLine) bool {
		return m.Metal >= custodyv1.Metal_METAL_COPPER || c.Role.Alloy != nil && c.Role.Alloy.Metal != m.Metal
	})
	if len(metals) > 1 && c.Role.Alloy == nil {
		b.KeepPrivately(c, "the piece has several metals")
		b.DoubtUnplaced(c)
		return
	}
	var earlier []*table.Column
	if len(metals) > 0 {
		earlier = metals[0].OriginColumns
	}
	columns := append(slices.Clip(earlier), c)
	for _, m := range metals {
		m.OriginColumns = columns
	}
	if (originReader{b.Reading}).originColumn(columns, 0) != c || len(metals) > 0 && !b.isMetalMinedThere(c) {
		return
	}
	origin := originReader{b.Reading}.statedOrigin(c)
	for _, m := range metals {
		m.Origin = origin
	}
}

// describeStones gives a cell to the stones of its slot. One without a slot is about the only stones, or else
// about those that it can be said of.
func (b stoneReader) describeStones(c *table.Column, stones []*draft.StoneLine) {
	text, _ := b.Raw(c)
	subjects := slices.DeleteFunc(slices.Clone(stones), func(s *draft.StoneLine) bool {
		named := c.NamedStone()
		return s.Material == custodyv1.Material_MATERIAL_OTHER || c.Role.Slot != "" && s.Slot != c.Role.Slot && (named == nil || !s.SameKind(*named))
	})
	meaning := c.Role.Meaning
	if meaning == "origin" && c.StatesNature(text) {
		meaning = "nature"
	}
	// A band's only stones are its side stones too. That is enough to call them grown, and not to give them a country.
	callsOnlyStonesGrown := len(subjects) == 0 && len(stones) == 1 && stones[0].Slot == "" && meaning == "nature" && c.SaysNotNatural(text) &&
		slices.ContainsFunc(c.StonesIn(text), stones[0].SameKind)
	if callsOnlyStonesGrown {
		subjects = stones
	}
	mustPickStones := c.Role.Slot == "" && len(subjects) > 1 && meaning != "nature" && !c.Plays("is-lab-grown", "is-natural")
	if mustPickStones {
		subjects = slices.DeleteFunc(subjects, func(s *draft.StoneLine) bool {
			return s.Slot != "" && slices.Contains(b.Slots, "") && slices.ContainsFunc(stones, func(o *draft.StoneLine) bool { return o.Slot == "" && o.ByName }) ||
				c.Plays("treatment") && s.Material == terms.Diamond || c.Plays("color", "clarity") && s.Material != terms.Diamond
		})
		if len(subjects) > 1 {
			if meaning == "origin" {
				subjects = b.ownersOfOrigin(c, subjects)
			} else {
				subjects = nil
			}
			if subjects == nil {
				b.KeepPrivately(c, "the piece has several kinds of stone, and this does not say which is meant")
				b.DoubtUnplaced(c)
				return
			}
		}
	}
	if meaning == "origin" && c.Role.Slot == "" && b.UnreadGroups != nil { // it may be that of the stones that were not read
		b.DoubtUnplaced(c)
		return
	}
	if len(subjects) == 0 && c.Plays("origin") && !c.IsEmpty(text) {
		b.KeepPrivately(c, "no stone was read that this could be about")
	}
	if len(subjects) == 0 {
		b.DoubtUnplaced(c)
	}
	for _, s := range subjects {
		switch meaning {
		case "origin":
			if !slices.Equal(s.OriginRow, b.Cells.Cells) {
				s.OriginColumns, s.OriginRow = nil, b.Cells.Cells
			}
			s.OriginColumns = append(s.OriginColumns, c)
		case "mine":
			s.Mine = text
		case "producer":
			s.Producer = text
		case "treatment":
			b.readStoneTreatment(c, s)
		case "shape":
			s.Shape, _ = c.Words.Read(text, parse.Shape)
		case "clarity":
			s.Clarity, _ = c.Words.Read(text, parse.Clarity)
		case "color":
			colour, err := c.Words.Read(text, parse.Colour)
			isGradeOfStone := err == nil && (parse.IsLetterGrade(colour) == (s.Material == terms.Diamond)) && (c.Role.Slot != "" || s.Material == terms.Diamond)
			if isGradeOfStone {
				s.Colour = colour
			}
		case "report":
			b.readStoneReport(c, s)
		default:
			b.readStoneNature(c, s, len(subjects) == 1 || c.Role.Slot != "")
		}
	}
}

func (b stoneReader) readStoneTreatment(c *table.Column, s *draft.StoneLine) {
	if codes, ok := treatmentsOfSpecies(b.Reading, c, stoneName(s)); ok {
		addTreatments(s, parse.Part{Treatments: codes})
		return
	}
	text := b.Text(c)
	if terms.IsCheckMark(text) {
		addTreatments(s, parse.Part{Treatments: flaggedTreatments(b.Reading, c, text)})
		return
	}
	if terms.IsYes(text) {
		text = strings.TrimSuffix(c.Text, "?")
	}
	codes, err := parse.Treatments(text)
	mayBeUntreated := s.Nature <= terms.Natural && s.Treatments == nil && !s.Treated
	if mayBeUntreated && isConfirmedUntreated(b.Reading, c) {
		codes, err = "N", nil
	}
	if err != nil && !errors.Is(err, parse.ErrNoWord) {
		q := c.AskMeaningOf(c.Role.Meaning, b.Cells.Cell(c.Index), treatmentChoicesFor(text)...)
		q.Labels = treatmentLabels
		b.Ask(c, err.Error(), q)
	}
	addTreatments(s, parse.Part{Treatments: strings.Fields(codes), Treated: codes == "" && (terms.IsEnhancedCode(text) || parse.TopicsOf(text).Has(parse.Treatment))})
}

// readStoneNature takes a nature other than natural as a reason for doubt, unless it is clear which stones are meant.
func (b stoneReader) readStoneNature(c *table.Column, s *draft.StoneLine, isSole bool) {
	text, _ := b.Raw(c)
	kind, err := parse.ReadKind(text)
	if yes, isFlag := parse.YesNo(text); isFlag {
		kind, err = parse.Kind{Nature: terms.Natural}, nil
		if yes != (c.Plays("is-natural") || c.Topics.Has(parse.Affirms)) {
			kind.Nature = terms.LabGrown
		}
	}
	contradictsOtherCells := s.Nature > terms.Natural && kind.Nature == terms.Natural && isSole && s.Name == ""
	cannotHaveNature := (s.Material == terms.Pearl) != (kind.Nature == custodyv1.Nature_NATURE_CULTURED) &&
		kind.Nature != custodyv1.Nature_NATURE_IMITATION && (s.Material == terms.Pearl || kind.Nature > terms.LabGrown)
	switch {
	case err != nil || kind.Nature == 0:
		askRole(b.Reading, c, "natural, laboratory-grown, cultured, imitation or composite", "natural", "laboratory-grown", "unknown")
	case s.Nature > terms.Natural && kind.Nature == terms.Natural && c.Plays("origin"):
	case contradictsOtherCells:
		b.Fail(c, "one nature: the row's other cells say that the stones are not natural; correct one of the two")
	case s.Nature > terms.Natural, cannotHaveNature:
	case kind.Nature == terms.Natural || isSole || s.Material == terms.Diamond:
		if s.Nature == terms.Natural && kind.Nature != terms.Natural {
			b.Doubt(readout.Competing, "natural", text)
		}
		s.Nature = kind.Nature
	default:
		s.Doubtful = true
	}
}

// readStoneReport puts a report's number on the piece, since a line of its bill has none.
func (b stoneReader) readStoneReport(c *table.Column, s *draft.StoneLine) {
	lab, number, err := parse.Report(b.Text(c))
	for _, own := range b.ByRole["lab"] {
		if own.Role.Slot == c.Role.Slot && b.Text(own) != "" {
			lab, _ = parse.Lab(b.Text(own))
		}
	}
	if lab = cmp.Or(lab, labInHeader(c)); lab == "" {
		lab, _ = parse.Lab(b.List.Answers[dialog.KeyLab])
	}
	switch {
	case err != nil || lab == "" || number == "":
		b.KeepPrivately(c, "this is not a laboratory and its report number")
	case typedgoods.ReportOf(b.Register) == "":
		b.Register.OutsideIds = typedgoods.OutsideIDs(lab, number, "")
	}
	if typedgoods.GrownNumber.MatchString(number) && s.Nature == terms.Natural {
		b.Fail(c, "the report of a natural stone: numbers with LG are for laboratory-grown ones")
	} else if typedgoods.GrownNumber.MatchString(number) {
		s.Nature = cmp.Or(s.Nature, terms.LabGrown)
	}
}
