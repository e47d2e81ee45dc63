// Package dialog has what a stock list asks of the shop, and what the shop answers: Questions, Answers, and the Mapping
// of columns that travels in them. It reads no list.
package dialog

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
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
	KeyCost      = "cost"      // of loose stones: total, per-carat or each
	KeyRound     = "round"     // yes, for amounts with more decimals than the book keeps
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
	KeyNoHeat       = "no-heat"       // untreated or unknown, of stones that are listed as "no heat" or "no oil"
)

// CostChoices are the answers to KeyCost.
var CostChoices = []string{"total", "per-carat", "each"}

// HoldsForOneList reports whether an answer says nothing of the next list with the same headers.
func HoldsForOneList(key string) bool {
	return WordsOf(key) != nil || key == KeySilver || key == KeyUnnamedMetal || key == KeyUnderPlating ||
		key == KeyListOrigin || key == KeyListTreatment || key == KeyNoHeat
}

// AskNoHeat asks for the confirmation without which "no heat" and "no oil" record no treatment.
var AskNoHeat = &Question{
	Key: KeyNoHeat, Optional: true, Choices: []string{"untreated", UnknownAnswer},
	Text:   `"No heat" and "no oil" rule out only one treatment. Do the stones that are listed so have no other treatment either?`,
	Labels: map[string]string{"untreated": "they have none: record them as untreated", UnknownAnswer: "record no treatment"},
}

// LeftOut is the meaning of a column that is neither read nor kept.
const LeftOut = "none"

// ColumnPrefix begins every ColumnKey.
const ColumnPrefix = "column:"

// ColumnKey is the key for what a column means.
func ColumnKey(header string) string {
	return ColumnPrefix + strings.ToLower(strings.TrimSpace(header))
}

// Validate reports every answer that cannot be right, whatever the list.
func (a Answers) Validate() error {
	natures := append(words.All[custodyv1.Nature](), "laboratory-grown")
	permitted := map[string][]string{
		KeyWeighs: slices.Sorted(maps.Keys(WeighsLabels)), KeyMetalUnit: GoodsUnits, KeyMetal: nil, KeyForm: slices.Sorted(maps.Keys(Forms)),
		KeyGold: BareMetalChoices, KeySilver: BareMetalChoices, KeyZircon: AskZircon.Choices, KeyOrigin: AskOrigin.Choices, KeySources: AskSources.Choices, KeyConfirm: {"all"},
		KeyNature: append(slices.Clone(natures), UnknownAnswer), KeyHeading: natures, KeyMaterial: words.All[custodyv1.Material](),
		KeyAcquired: words.All[custodyv1.Acquisition](), KeyBasis: words.All[custodyv1.MassBasis](),
		KeyPrice: {"total", "per-carat"}, KeyQuantity: {"all", "each"}, KeyParcels: {"all", "each"}, KeyUnit: slices.Concat(WeightUnits, GoodsUnits[1:]),
		KeyCost: CostChoices, KeyRound: {"yes"},
		KeyStage: AskStage.Choices, KeyOwner: OwnerChoices, KeyPearls: PearlChoices, KeySpecies: nil, KeyTreatment: nil,
		KeyCurrency: nil, KeyLab: nil, KeySeparator: nil, KeyEncoding: nil, KeySheet: nil, KeyWeight: nil,
		KeyCount: nil, KeyUncounted: AskUncounted.Choices, KeyVariants: AskVariants.Choices, KeyUnnamedMetal: nil, KeyUnderPlating: nil,
		KeyNoHeat: AskNoHeat.Choices,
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
		if meaning, _, ok := strings.Cut(key, ":"); strings.HasPrefix(key, ColumnPrefix) {
			choices, known = append(Columns(), LeftOut), true
		} else if ok {
			known = FieldNamed(meaning) != nil || IsRowKey(key) || WordsOf(key) != nil
		} else if meaning, ok := strings.CutSuffix(key, ".decimal"); ok {
			choices, known = []string{"point", "comma"}, FieldNamed(meaning) != nil
		}
		value := a[key]
		isNoPlainMetal := func() bool {
			return (key == KeyUnnamedMetal || key == KeyUnderPlating) && (!terms.NamesMetal(value) || parse.OtherThanMetals(value) != nil)
		}
		switch {
		case !known:
			problems = append(problems, fmt.Errorf("%s=%s answers no question that a list can raise", key, value))
		case choices != nil && !slices.Contains(choices, value):
			problems = append(problems, fmt.Errorf("%s=%s: expected %s", key, value, telling.List(choices, "or")))
		case key == KeyMetal && (!terms.NamesMetal(value) || parse.UnreadNeighbors(value) != nil):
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

var currencyCode = lazyregexp.New(`^[A-Za-z]{3}$`)

// Choice gives a valid answer as a value of an enum.
func Choice[E words.Enum](a Answers, key string, otherwise E) E {
	value, _ := words.Lookup[E](a[key])
	return cmp.Or(value, otherwise)
}

// ExcludesLocation reports whether the shop's answers keep a column out of a catalog's quantity.
func (a Answers) ExcludesLocation(header string) bool {
	if own := a[ColumnKey(header)]; own != "" {
		return own != "in-stock" && own != "quantity"
	}
	if count := a[KeyCount]; count != "" && count != OnePiece {
		return !strings.EqualFold(count, header)
	}
	return a.NamesColumn("in-stock") || a.NamesColumn("quantity")
}

// NamesColumn reports whether an answer gives a meaning to some header.
func (a Answers) NamesColumn(meaning string) bool {
	for key, value := range a {
		if value == meaning && strings.HasPrefix(key, ColumnPrefix) {
			return true
		}
	}
	return false
}

// AsListed follows what is kept as the list had it, such as a price that may be per carat or the total.
const AsListed = " as listed"

// isStoneName reports whether a text names one kind of stone and says nothing else that would be signed.
func isStoneName(text string) bool {
	kind, err := parse.ReadKind(text)
	return err == nil && parse.Leftover(text) == nil && parse.ReadStatement(text).Qualifiers == nil &&
		kind == parse.Kind{Material: kind.Material, Species: kind.Species} && kind != parse.Kind{Material: terms.Gem}
}
