package readout

import (
	"slices"
	"strings"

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

var DoubtTexts = map[DoubtCode]string{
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
	return DoubtTexts[d.Code] + words.After(": ", strings.Join(d.Words, ", "))
}

func (m Materials) Has(code DoubtCode) bool {
	return slices.ContainsFunc(m.Doubts, func(d MaterialDoubt) bool { return d.Code == code })
}
