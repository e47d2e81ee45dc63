package stocklist

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Answers say what a list does not. A key is that of a Question, one of those below, or
//
//	column:HEADER    what a column means: one of Columns, or LeftOut
//	MEANING:TEXT     what to read in place of a cell, as in origin:SL
//	confirm:NUMBER   the materials of the row with a stock number
//	row:ID           the same for an Entry
//	word:WORD        what a shop's own word stands for; see [parse.Glossary]
//	MEANING.decimal  point or comma
//
// Further keys hold a [Mapping].
type Answers map[string]string

// Keys of answers. The first eight hold for rows that do not say it themselves.
const (
	KeyNature    = "nature"
	KeyCurrency  = "currency"
	KeyMaterial  = "material"
	KeySpecies   = "species" // a kind of stone, which may be diamond
	KeyStage     = "stage"
	KeyAcquired  = "acquired"
	KeyBasis     = "basis"
	KeyLab       = "lab"
	KeySeparator = "separator"
	KeyEncoding  = "encoding"
	KeySheet     = "sheet"     // a name, or all
	KeyHeading   = "heading"   // the nature of rows under a title that mentions laboratory-grown goods
	KeyOwner     = "owner"     // own or not-own, of rows under a title that speaks of memo or consignment
	KeyTreatment = "treatment" // of rows under a title that speaks of treatment
	KeyPearls    = "pearls"    // the nature of kinds of pearl that are usually cultured
	KeyPrice     = "price"     // total or per-carat
	KeyQuantity  = "quantity"  // whether the weight is of all or of each
	KeyUnit      = "unit"      // of weights
	KeyWeight    = "weight"    // the header of the column of weights

	KeyWeighs    = "weight-is"  // what a column called just "weight" weighs: gross, metal, fine, stones or shipping
	KeyMetalUnit = "metal-unit" // of the weights of pieces and metal
	KeyMetal     = "metal"      // of rows that name none
	KeyForm      = "form"       // of rows that do not say it: piece, finding, bar or grain
	KeyGold      = "gold"       // solid or plated, of gold without a fineness
	KeyZircon    = "zircon"     // natural or cubic-zirconia
	KeyOrigin    = "origin-is"  // mined or made-in, of a column called just "origin" in a list of jewelry
	KeySources   = "sources"    // record or private, of mines and producers
	KeyParcels   = "parcels"    // KeyQuantity for the loose stones in a list that has jewelry too
	KeyCount     = "count"      // one, or the header of the quantities, if none is recognized
	KeyUncounted = "uncounted"  // one or skip, for rows with an empty quantity
	KeyVariants  = "variants"   // together or skip, for variations that share one quantity
	KeyConfirm   = "confirm"    // all: confirms every Proposal that has no answer of its own

	KeySilver       = "silver"        // KeyGold for silver
	KeyUnnamedMetal = "unnamed-metal" // of finished pieces that name none
	KeyUnderPlating = "under-plating" // the metal of plated pieces that name no other
)

// HoldsForOneList reports whether an answer says nothing of the next list with the same headers.
func HoldsForOneList(key string) bool {
	return WordsOf(key) != nil || key == KeySilver || key == KeyUnnamedMetal || key == KeyUnderPlating ||
		key == KeyListOrigin || key == KeyListTreatment
}

// LeftOut is the meaning of a column that is neither read nor kept.
const LeftOut = "none"

const columnPrefix = "column:"

// ColumnKey is the key for what a column means.
func ColumnKey(header string) string {
	return columnPrefix + strings.ToLower(strings.TrimSpace(header))
}

// Validate reports every answer that cannot be right, whatever the list.
func (a Answers) Validate() error {
	natures := append(words.All[custodyv1.Nature](), "laboratory-grown")
	permitted := map[string][]string{
		KeyWeighs: slices.Sorted(maps.Keys(weighsLabels)), KeyMetalUnit: goodsUnits, KeyMetal: nil, KeyForm: slices.Sorted(maps.Keys(forms)),
		KeyGold: bareMetalChoices, KeySilver: bareMetalChoices, KeyZircon: askZircon.Choices, KeyOrigin: askOrigin.Choices, KeySources: askSources.Choices, KeyConfirm: {"all"},
		KeyNature: append(slices.Clone(natures), unknownAnswer), KeyHeading: natures, KeyMaterial: words.All[custodyv1.Material](),
		KeyAcquired: words.All[custodyv1.Acquisition](), KeyBasis: words.All[custodyv1.MassBasis](),
		KeyPrice: {"total", "per-carat"}, KeyQuantity: {"all", "each"}, KeyParcels: {"all", "each"}, KeyUnit: slices.Concat(weightUnits, goodsUnits[1:]),
		KeyStage: askStage.Choices, KeyOwner: ownerChoices, KeyPearls: pearlChoices, KeySpecies: nil, KeyTreatment: nil,
		KeyCurrency: nil, KeyLab: nil, KeySeparator: nil, KeyEncoding: nil, KeySheet: nil, KeyWeight: nil,
		KeyCount: nil, KeyUncounted: askUncounted.Choices, KeyVariants: askVariants.Choices, KeyUnnamedMetal: nil, KeyUnderPlating: nil,
	}
	var problems []error
	for _, key := range slices.Sorted(maps.Keys(a)) {
		if IsMappingKey(key) {
			problems = append(problems, checkMappingAnswer(key, a[key]))
			continue
		}
		choices, known := permitted[key]
		for _, word := range WordsOf(key) {
			problems = append(problems, CheckWord(word, words.OneLine(a[key])))
		}
		if meaning, _, ok := strings.Cut(key, ":"); strings.HasPrefix(key, columnPrefix) {
			choices, known = append(Columns(), LeftOut), true
		} else if ok {
			known = fieldNamed(meaning) != nil || IsRowKey(key) || WordsOf(key) != nil
		} else if meaning, ok := strings.CutSuffix(key, ".decimal"); ok {
			choices, known = []string{"point", "comma"}, fieldNamed(meaning) != nil
		}
		value := a[key]
		isNoPlainMetal := func() bool {
			return (key == KeyUnnamedMetal || key == KeyUnderPlating) && (!namesMetal(value) || parse.OtherThanMetals(value) != nil)
		}
		switch {
		case !known:
			problems = append(problems, fmt.Errorf("%s=%s answers no question that a list can raise", key, value))
		case choices != nil && !slices.Contains(choices, value):
			problems = append(problems, fmt.Errorf("%s=%s: expected %s", key, value, telling.List(choices, "or")))
		case key == KeyMetal && !namesMetal(value):
			problems = append(problems, fmt.Errorf("metal %q: expected one such as gold, gold 585 or sterling silver", value))
		case isNoPlainMetal():
			problems = append(problems, fmt.Errorf("%s=%s: expected a metal such as 14K gold, sterling silver or base metal", key, value))
		case key == KeySpecies && !isStoneName(value):
			problems = append(problems, fmt.Errorf("species %q: expected one kind of stone, such as sapphire; "+
				"for moissanite, cubic zirconia and the like, say other and give their nature", value))
		case key == KeyCurrency && !currencyCode.MatchString(value):
			problems = append(problems, fmt.Errorf("currency %q: expected three letters such as USD", value))
		}
	}
	return errors.Join(problems...)
}

var weightUnits = []string{"ct", "g", "pt", "momme"}

var currencyCode = lazyregexp.New(`^[A-Za-z]{3}$`)

// choice gives a valid answer as a value of an enum.
func choice[E words.Enum](a Answers, key string, otherwise E) E {
	value, _ := words.Lookup[E](a[key])
	return cmp.Or(value, otherwise)
}

// Question is something that only the dealer can say.
type Question struct {
	Key     string   `json:"key"`
	Text    string   `json:"text"`
	Choices []string `json:"choices"`
	// Open permits answers other than the choices.
	Open bool `json:"open,omitempty"`
	// Optional says that the list can be imported without an answer.
	Optional bool `json:"optional,omitempty"`
	// Header names the column, if the question is what a column means.
	Header string `json:"header,omitempty"`
	// Labels has plain words for choices that need them.
	Labels map[string]string `json:"labels,omitempty"`

	// Column is the number in the Mapping of the column that the question is about, or 0.
	Column int `json:"-"`

	// findings are the reasons for a question about what a column means.
	findings []finding `json:"-"`
}

// isOfList reports whether the question is about the whole list or a column, and not about the words of some rows.
func (q *Question) isOfList() bool { return !strings.Contains(q.Key, ":") }

// optional returns a copy of the question that may stay open.
func (q *Question) optional() *Question {
	with := *q
	with.Optional = true
	return &with
}

// Label returns a choice as people read it.
func (q *Question) Label(choice string) string { return cmp.Or(q.Labels[choice], choice) }

// because returns a copy of the question that begins with a reason.
func (q *Question) because(reason string) *Question {
	with := *q
	with.Text = reason + " " + q.Text
	return &with
}

// Problem says what is wrong with a list, where, and what was expected.
type Problem struct {
	File     string `json:"file"`
	Sheet    string `json:"sheet,omitempty"`
	Line     int    `json:"line"`
	Column   int    `json:"column,omitempty"` // cell of the line, counted from 1; 0 if the whole line is at fault
	Header   string `json:"header,omitempty"`
	Got      string `json:"got,omitempty"`
	Expected string `json:"expected"`

	Remedy *Remedy `json:"-"`
}

// Remedy is an answer that removes a problem or warning, if the dealer knows it to be true.
type Remedy struct {
	When       string // "if these are loose stones"
	Statement  string // the same, as the dealer would say it
	Key, Value string
	Header     string // of the column, if the answer is what it means
}

func (p *Problem) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s, %s", p.File, Place{p.Sheet, p.Line})
	if p.Column > 0 {
		fmt.Fprintf(&b, ", column %d", p.Column)
	}
	if p.Header != "" {
		fmt.Fprintf(&b, " (%s)", p.Header)
	}
	b.WriteString(": ")
	if p.Got != "" {
		fmt.Fprintf(&b, "found %s, ", p.Got)
	}
	return b.String() + "expected " + p.Expected
}

// Place is where a row stands in its file.
type Place struct {
	Sheet string `json:"sheet,omitempty"`
	Line  int    `json:"line"` // from 1
}

func (p Place) String() string {
	if p.Sheet != "" {
		return fmt.Sprintf("sheet %q, line %d", p.Sheet, p.Line)
	}
	return fmt.Sprintf("line %d", p.Line)
}

func quoted(text string) string {
	if text == "" {
		return "an empty cell"
	}
	return fmt.Sprintf("%.60q", text)
}
