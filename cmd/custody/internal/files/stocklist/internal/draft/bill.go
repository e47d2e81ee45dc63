package draft

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Bill collects what the rows of one piece say of its materials. Weights are as listed.
type Bill struct {
	*Reading
	Form   custodyv1.Form
	Metals []*MetalLine
	Stones []*StoneLine
	Claims []Claim
	Heeded []*table.Column // passed over, but with a word that flags the row
	// Unlisted has the stones that a text names, and that no column had named when the text was read.
	Unlisted []NamedStones
	// Explained has the words that imply a part, and that the shop has said the part of.
	Explained []string

	Gross, Fine uint64
	AnyMetal    uint64 // weight of all metal, if its column names none
	Incomplete  bool
	Loose       bool // the row is stones without a setting
	Stated      bool // a cell lists all materials

	GrossIsFromText bool
	ChosenKind      dialog.RowKind // Stones or Parcels, if the shop has said which these loose stones are
	Typed           dialog.TypedAmounts
	WeighsOnePiece  bool // the quantity is typed, and the list has the row as one piece
}

// MetalLine is one metal of a piece.
type MetalLine struct {
	parse.Alloy
	Proposed, Calculated bool
	Origin               *typedgoods.Origin
	OriginColumns        []*table.Column // that have spoken of its origin
}

// AddBaseMetal puts base metal under a plating, which would otherwise look solid.
func (b *Bill) AddBaseMetal() {
	if len(b.Metals) > 0 && !slices.ContainsFunc(b.Metals, func(m *MetalLine) bool { return !m.Plating }) {
		b.Metals = slices.Insert(b.Metals, 0, &MetalLine{Alloy: parse.Alloy{Metal: custodyv1.Metal_METAL_OTHER}, Proposed: true})
	}
}

// StoneLine is the stones of one kind in a piece, or another material that is not metal.
type StoneLine struct {
	parse.Part
	Slot     string
	ByName   bool // a cell that is there to name stones names it
	Proposed bool // its kind, or something else of it, comes from a description
	// OriginProposed says that its countries come from a name or description.
	OriginProposed bool
	MayShare       bool     // its weight or count is from a column that does not say of which stones
	HasColumn      bool     // a group of columns has given it a weight or count
	Rivals         []string // the origins of texts that disagree
	// AmountsFrom is set while texts may give its weight and count.
	AmountsFrom *parse.Statement

	Shape, Colour, Clarity string
	Cut                    string
	IsCutTyped             bool // so it outranks the column of loose stones
	OriginColumns          []*table.Column
	OriginRow              []string // the cells of the row that has the origin
	Mine, Producer         string
}

// TheMetalUnderPlating is the subject of a doubt.
const TheMetalUnderPlating = "the metal under the plating"

// NoteWord shows that the row is read with one of the shop's words.
func (b *Bill) NoteWord(word string) {
	meaning, why := b.List.Glossary[word], readout.AsAnswered
	if meaning == b.List.Saved.Words[word] {
		why = "from your own words"
	} else if meaning == dialog.SpeciesAbbreviations[word] {
		why = "as is usual"
	}
	if meaning == parse.NoMaterial {
		b.Assume(readout.AboutWords, "some words name no material", why, nil)
		return
	}
	b.Assume(readout.AboutWords, strings.ToUpper(word)+" is "+meaning, why, nil)
	b.Spelled = words.AppendOnce(b.Spelled, word+"="+meaning)
}

// Doubt marks the row and leaves its bill open.
func (b *Bill) Doubt(code readout.DoubtCode, concerned ...string) {
	b.Incomplete = true
	b.Mark(code, concerned...)
}

const NatureUnknown = "nature unknown"

func (m *MetalLine) Text() string {
	return words.Join(" ", terms.AlloyName(m.Alloy), typedgoods.ExactWeight(m.Micrograms, terms.Metal))
}

// Text returns the stones as a person would type them in an edit.
func (s *StoneLine) Text() string {
	var count, stage, nature string
	if s.Count > 0 {
		count = fmt.Sprint(s.Count)
	}
	if s.Rough {
		stage = "rough"
	}
	if s.Nature == terms.Natural {
		nature = "natural"
	}
	parts := []string{words.Join(" ", count, stage, nature, terms.PartName(s.Part), typedgoods.ExactWeight(s.Micrograms, terms.Gem))}
	if s.Nature == 0 && s.Doubtful {
		parts = append(parts, NatureUnknown)
	}
	for _, code := range s.Treatments {
		parts = append(parts, parse.TreatmentWords(code))
	}
	return words.Join(", ", append(slices.Compact(parts), s.OriginText())...)
}

// OriginText returns "from Canada" or "farmed in Japan" for an origin that a text gave, or "".
func (s *StoneLine) OriginText() string {
	if s.Cultivation != 0 {
		return strings.TrimSuffix(words.Of(s.Cultivation), "-in") + " in " + typedgoods.CountryNames(s.Countries)
	}
	return words.After("from ", typedgoods.CountryNames(s.Countries))
}

// Weighed returns the sum of the known weights, and the number of lines without one.
func (b *Bill) Weighed() (micrograms uint64, unknown int) {
	add := func(mass uint64) {
		if micrograms += mass; mass == 0 {
			unknown++
		}
	}
	for _, m := range b.Metals {
		add(m.Micrograms)
	}
	for _, s := range b.Stones {
		add(s.Micrograms)
	}
	return micrograms, unknown
}

// DropAmounts leaves the weight and count of some stones unknown, and doubts the row.
func (b *Bill) DropAmounts(s *StoneLine) {
	b.Doubt(readout.UnclearAmount, terms.PartName(s.Part))
	s.Micrograms = 0
	s.Count = 0
	s.AmountsFrom = nil
}

func (b *Bill) HasMetal(a parse.Alloy) bool {
	return slices.ContainsFunc(b.Metals, func(m *MetalLine) bool {
		return m.Metal == a.Metal && (a.Fineness == 0 || m.Fineness == 0 || a.Fineness == m.Fineness) && (m.Plating || !a.Plating)
	})
}

// LinesOf returns the lines that may be the stones that a text names. "Garnet" may be the tsavorite of another cell.
func (b *Bill) LinesOf(part parse.Part) (lines []*StoneLine) {
	for _, s := range b.Stones {
		isGem := s.Material == terms.Gem && part.Material == terms.Gem
		isBroader := isGem && s.Name == part.Name && part.Species == vocabulary.SpeciesGroup(s.Species)
		mayBeTheSame := s.SameKind(part) || isBroader || isGem && (s.Species == "" || part.Species == "")
		if mayBeTheSame {
			lines = append(lines, s)
		}
	}
	return lines
}

// ProposeOrigin adds what one more text says of the origin. Texts that disagree cancel each other.
func (s *StoneLine) ProposeOrigin(part parse.Part) {
	s.Places = slices.Concat(s.Places, part.Places)
	switch {
	case part.Countries == nil || slices.Equal(s.Countries, part.Countries):
	case s.Countries == nil && s.Rivals == nil:
		s.Countries, s.Cultivation = part.Countries, part.Cultivation
		s.Proposed, s.OriginProposed = true, true
	default:
		s.Rivals = append(s.Rivals, typedgoods.CountryNames(s.Countries), typedgoods.CountryNames(part.Countries))
		s.DropProposedOrigin()
	}
}

func (s *StoneLine) DropProposedOrigin() {
	if s.OriginProposed {
		s.Countries, s.Cultivation = nil, 0
	}
}

// StatedWeights returns the different weights of one sort that the row's texts give.
func (b *Bill) StatedWeights(of func(parse.Weighing) []uint64) (all []uint64) {
	for _, k := range b.Claims {
		if k.Rank > table.InColumn && k.Rank < table.InAside {
			all = append(all, of(k.Weighing)...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// DropWeights leaves out all weights and counts.
func (b *Bill) DropWeights() {
	b.Gross = 0
	for _, m := range b.Metals {
		m.Micrograms = 0
	}
	for _, s := range b.Stones {
		s.Micrograms, s.Count = 0, 0
	}
	b.Assumptions = slices.DeleteFunc(b.Assumptions, func(a readout.Assumption) bool { return a.Value == readout.GrossFromText })
}

// DoubtUnplaced marks a piece for a cell about stones or metal that none of its parts has taken.
func (b *Bill) DoubtUnplaced(c *table.Column) {
	text := b.Text(c)
	switch {
	case text == "", terms.IsYesNo(text) && !terms.IsYes(text), slices.Contains(b.Waived, c):
	case c.Plays("origin", "metal-origin", "treatment", "report", "nature", "is-lab-grown") && (len(b.Stones) > 0 || !c.Plays("nature")):
		b.DoubtCell(readout.UnusedCell, c)
	case (c.Plays("clarity") || c.Role.Slot != "") && len(b.Stones) == 0:
		b.Doubt(readout.UnnamedParts, b.Cite(c))
	}
	saysNotNatural := c.SaysNotNatural(text) && !c.Plays("treatment") || c.Plays("is-lab-grown") && terms.IsYes(text)
	if saysNotNatural {
		b.DoubtNatures(c)
	}
}

// DoubtNatures makes the nature of all stones unknown that would be natural in spite of a cell.
func (b *Bill) DoubtNatures(c *table.Column) {
	for _, s := range b.Stones {
		if s.Nature <= terms.Natural && s.Material != terms.OtherMaterial {
			if s.Nature, s.Doubtful = 0, true; b.Nature != terms.LabGrown {
				b.Doubt(readout.UnclearNature, b.Cite(c))
			}
		}
	}
}
