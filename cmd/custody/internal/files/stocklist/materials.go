package stocklist

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Materials is how the materials of a row of jewelry or metal were read. Loose stones have it only if they need a look.
type Materials struct {
	// Text is the editable form, such as "gold 585; 12 diamond 0.5 ct; other parts unknown".
	Text   string          `json:"text"`
	Source []SourceCell    `json:"source,omitempty"`
	Doubts []MaterialDoubt `json:"doubts,omitempty"`
}

// Sure reports whether every word that could bear on a material was understood, and nothing competes.
func (m Materials) Sure() bool { return len(m.Doubts) == 0 }

// SourceCell is a cell that materials were read from, as plain text.
type SourceCell struct {
	Header string `json:"header"`
	Text   string `json:"text"`
}

// DoubtCode says why a row's materials need a look.
type DoubtCode string

// The codes of a MaterialDoubt.
const (
	UnknownWords     DoubtCode = "unknown-words"
	Hedged           DoubtCode = "hedged"
	Competing        DoubtCode = "competing"
	UnnamedParts     DoubtCode = "unnamed-parts"
	MayBeColor       DoubtCode = "may-be-color"
	UnclearNature    DoubtCode = "unclear-nature"
	UnclearAmount    DoubtCode = "unclear-amount"
	UnclearOrigin    DoubtCode = "unclear-origin"
	NoMetalIsNamed   DoubtCode = "no-metal"
	UnusedCell       DoubtCode = "unused-cell"
	UnclearTreatment DoubtCode = "unclear-treatment"
	UnlikelySize     DoubtCode = "unlikely-size"
	OtherKind        DoubtCode = "other-kind"
	StyleName        DoubtCode = "style-name"
	LacksUsualMetal  DoubtCode = "lacks-usual-metal"
)

var doubtTexts = map[DoubtCode]string{
	UnknownWords:     "words that are not understood",
	Hedged:           "named, but may not be in the piece",
	Competing:        "the row's cells disagree",
	UnnamedParts:     "there may be parts that are not named",
	MayBeColor:       "may be a color or plating",
	UnclearNature:    "may not be natural",
	UnclearAmount:    "a weight or count is unclear",
	UnclearOrigin:    "a place that is not recorded as the origin",
	NoMetalIsNamed:   "no metal is known",
	UnusedCell:       "not recorded",
	UnclearTreatment: "may be treated in a way that is not recorded",
	UnlikelySize:     "size and weight do not agree",
	OtherKind:        "may be another kind of goods",
	StyleName:        "may be only the name of a style",
	LacksUsualMetal:  "most rows have a metal, and this row has none; if it goes on with the piece above, use one row for each piece",
}

// MaterialDoubt is one reason for a look, with the words concerned.
type MaterialDoubt struct {
	Code  DoubtCode `json:"code"`
	Words []string  `json:"words,omitempty"`
}

// String returns the doubt as a shop reads it.
func (d MaterialDoubt) String() string {
	return doubtTexts[d.Code] + words.After(": ", strings.Join(d.Words, ", "))
}

const doubtWordsMax = 8

// doubt marks the row and leaves its bill open.
func (b *bill) doubt(code DoubtCode, concerned ...string) {
	b.incomplete = true
	b.mark(code, concerned...)
}

// mark asks for a look at the row.
func (r *reading) mark(code DoubtCode, concerned ...string) {
	at := slices.IndexFunc(r.Materials.Doubts, func(d MaterialDoubt) bool { return d.Code == code })
	if at < 0 {
		at = len(r.Materials.Doubts)
		r.Materials.Doubts = append(r.Materials.Doubts, MaterialDoubt{Code: code})
	}
	d := &r.Materials.Doubts[at]
	for _, word := range concerned {
		if len(d.Words) < doubtWordsMax && !slices.Contains(d.Words, word) {
			d.Words = append(d.Words, word)
		}
	}
}

// noteSource fills in the source text, and the doubts that the bill itself shows.
func (b *bill) noteSource() {
	for _, c := range b.columns {
		isSource := func(k claim) bool {
			return k.column == c && (k.rank < inAside || k.Metals != nil || k.Parts != nil || k.Growth != nil)
		}
		text := b.text(c)
		isShown := text != "" && (c.plays("name", "fineness") || slices.Contains(b.heeded, c) ||
			c.plays(partMeanings...) || b.anyClaim(isSource))
		if isShown {
			b.Materials.Source = append(b.Materials.Source, SourceCell{c.name(), words.OneLine(plainText(text))})
		}
	}
	switch {
	case b.isExported() || b.loose:
	case len(b.metals) == 0:
		b.doubt(NoMetalIsNamed)
	case b.incomplete && b.Materials.Sure():
		b.doubt(UnnamedParts)
	}
}

const natureUnknown = "nature unknown"

func (m *metalLine) text() string {
	return words.Join(" ", alloyName(m.Alloy), typedgoods.ExactWeight(m.Micrograms, metal))
}

func (s *stoneLine) text() string {
	var count, stage, nature string
	if s.Count > 0 {
		count = fmt.Sprint(s.Count)
	}
	if s.Rough {
		stage = "rough"
	}
	if s.Nature == natural {
		nature = "natural"
	}
	parts := []string{words.Join(" ", count, stage, nature, partName(s.Part), typedgoods.ExactWeight(s.Micrograms, gem))}
	if s.Nature == 0 && s.Doubtful {
		parts = append(parts, natureUnknown)
	}
	for _, code := range s.Treatments {
		parts = append(parts, parse.TreatmentWords(code))
	}
	return words.Join(", ", append(slices.Compact(parts), s.originText())...)
}

// originText returns "from Canada" or "farmed in Japan" for an origin that a text gave, or "".
func (s *stoneLine) originText() string {
	if s.Cultivation != 0 {
		return strings.TrimSuffix(words.Of(s.Cultivation), "-in") + " in " + typedgoods.CountryNames(s.Countries)
	}
	return words.After("from ", typedgoods.CountryNames(s.Countries))
}

// materialsText returns the bill as setMaterials reads it. Weights and counts are as listed.
func (b *bill) materialsText() string {
	var parts []string
	for _, m := range b.metals {
		parts = append(parts, m.text())
	}
	for _, s := range b.stones {
		parts = append(parts, s.text())
	}
	if b.incomplete && !b.loose {
		parts = append(parts, parse.MoreParts)
	}
	return strings.Join(parts, "; ")
}

// setMaterials replaces the bill by typed text and clears its doubts. Call it between gather and register.
// A material that stays keeps what other columns say of it, such as grades and origin.
// After an error, which says what was expected, the bill is unchanged.
func (b billEditor) setMaterials(text string) error {
	var metals []*metalLine
	var stones []*stoneLine
	oldMetals := slices.Clone(b.metals)
	oldStones := slices.Clone(b.stones)
	text = strings.ToLower(text)
	open := strings.Contains(text, parse.MoreParts)
	for part := range strings.SplitSeq(strings.NewReplacer(parse.MoreParts, "", "\n", ";").Replace(text), ";") {
		if part = strings.Trim(words.OneLine(part), ", "); part == "" {
			continue
		}
		part, grades := cutGrades(part)
		if m, ok := take(&oldMetals, func(m *metalLine) bool { return strings.EqualFold(m.text(), part) }); ok {
			metals = append(metals, &m)
			continue
		}
		if s, ok := take(&oldStones, func(s *stoneLine) bool { return strings.EqualFold(s.text(), part) }); ok {
			if err := setGrades([]*stoneLine{&s}, grades); err != nil {
				return err
			}
			stones = append(stones, &s)
			continue
		}
		alloys, parts, err := typedMaterials(part)
		if err != nil {
			return err
		}
		for _, alloy := range alloys {
			m, _ := take(&oldMetals, func(m *metalLine) bool { return m.Metal == alloy.Metal })
			m.Alloy = alloy
			metals = append(metals, &m)
		}
		for _, p := range parts {
			s, _ := take(&oldStones, func(s *stoneLine) bool { return s.SameKind(p) })
			p.Doubtful = p.Doubtful || strings.Contains(part, natureUnknown) || s.Nature > natural
			p.Treated = cmp.Or(p.Treated, s.Treated)
			if s.Part = p; p.Countries != nil {
				s.originColumns = nil
			}
			stones = append(stones, &s)
		}
		if err := setGrades(stones[len(stones)-len(parts):], grades); err != nil {
			return err
		}
	}
	if metals == nil && stones == nil && !open {
		return errors.New(`materials such as "14K gold; 12 diamonds 0.50 ct", or "` + parse.MoreParts + `"`)
	}
	b.metals = metals
	b.stones = stones
	b.incomplete = open
	b.loose = (b.loose || b.meantLoose) && b.mayBeLoose()
	b.Materials.Doubts = nil
	b.addBaseMetal()
	return nil
}

func typedMaterials(text string) ([]parse.Alloy, []parse.Part, error) {
	st := parse.ReadStatement(strings.NewReplacer(natureUnknown, "", "weight unknown", "", "origin unknown", "", "farmed in", "from").Replace(text))
	if left := slices.Concat(st.Unknown, st.Hedged, st.Unnamed); len(left) > 0 {
		if note := parse.Annotation(text); note.Treated && note.Treatments == nil {
			return nil, nil, errors.New(`the treatment itself, as in "diamond, filled" or "diamond, laser drilled"`)
		}
		return nil, nil, fmt.Errorf(`one known metal or stone, "other gem" or "other material" in place of %s`, quoted(strings.Join(left, ", ")))
	}
	alloys := parse.MergeMetals(parse.Metals(text))
	parts := parse.TypedStones(text)
	if at := slices.IndexFunc(parts, func(p parse.Part) bool { return p.Places != nil }); at >= 0 {
		return nil, nil, fmt.Errorf(`a country after its stone, as in "ruby from Kenya", in place of %s`, quoted(parts[at].Places[0]))
	}
	if alloys == nil && parts == nil {
		return nil, nil, fmt.Errorf(`a metal, a stone, "other gem" or "other material" in place of %s`, quoted(text))
	}
	return alloys, parts, nil
}

// take removes the first line that matches, and returns a copy of it.
func take[T any](lines *[]*T, matches func(*T) bool) (line T, ok bool) {
	at := slices.IndexFunc(*lines, matches)
	if at >= 0 {
		line = *(*lines)[at]
		*lines = slices.Delete(*lines, at, at+1)
	}
	return line, at >= 0
}
