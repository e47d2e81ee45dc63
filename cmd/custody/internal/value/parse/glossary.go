package parse

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// Glossary has a shop's own words in lower case, each with what it stands for or with NoMaterial.
type Glossary map[string]string

// NoMaterial is the meaning of a word that names no part of a piece.
const NoMaterial = "none"

// OfUnknownNature may end a meaning. A nature that is stated for the whole list then does not apply to its stones.
const OfUnknownNature = ", nature unknown"

// Limits of an entry of a Glossary.
const (
	wordBytesMax    = 40
	meaningBytesMax = 100
)

var letterRun = lazyregexp.New(`\pL[\pL\pM]*`)

// Apply returns a text with the meanings in place of the words, and the words that it has replaced. It replaces only what
// is not understood there, so "Tibetan silver" stays base metal, and it never takes away a word of growth or imitation.
func (g Glossary) Apply(text string) (_ string, replaced []string) {
	spelled := spellMarks(text)
	isDefined := func(word string) bool { return g[Key(word)] != "" }
	if len(g) == 0 || !slices.ContainsFunc(letterRun.FindAllString(spelled, -1), isDefined) {
		return text, nil
	}
	understood := map[string]bool{}
	for _, t := range termsOf(tokenize(spelled)) {
		for _, word := range t.tokens {
			understood[word.text] = understood[word.text] || !t.is(unknownTerm)
		}
	}
	glossed := letterRun.ReplaceAllStringFunc(spelled, func(run string) string {
		word := Key(run)
		if g[word] == "" || understood[word] || mayMeanGrowth(word) {
			return run
		}
		if !slices.Contains(replaced, word) {
			replaced = append(replaced, word)
		}
		if g[word] == NoMaterial {
			return " item " // keeps its neighbors apart
		}
		return " " + strings.TrimSuffix(g[word], OfUnknownNature) + " "
	})
	if replaced == nil || TopicsOf(text).Has(Growth) && !TopicsOf(glossed).Has(Growth) {
		return text, nil
	}
	return glossed, replaced
}

func mayMeanGrowth(word string) bool {
	return isMisspelledGrowth(word) || GrownCode(word) || SaysNotNatural(word)
}

// IsUnknown reports whether a word is not understood at all. Only such a word means the same in every list.
func IsUnknown(word string) bool {
	s := termsOf(tokenize(word))
	return len(s) == 1 && s[0].is(unknownTerm)
}

// lessens reports whether a statement says that something is grown, imitated or plated.
func (st *Statement) lessens() bool {
	return st.Growth != nil || slices.ContainsFunc(st.Metals, func(a Alloy) bool { return a.Plating })
}

// MayDefine reports whether a shop may say what a word stands for: it is not understood, or only implies a part, as "halo".
func MayDefine(word string) bool {
	s := termsOf(tokenize(word))
	if len(s) != 1 || len(word) > wordBytesMax || s[0].text() != word || mayMeanGrowth(word) {
		return false
	}
	return s[0].is(unknownTerm, settingTerm, accentTerm, unnamedTerm)
}

// CheckMeaning returns what was expected of a meaning that is not understood in full, or that takes growth, imitation or
// plating from a word that usually stands for it.
func CheckMeaning(word, meaning string) error {
	st := ReadStatement(strings.TrimSuffix(meaning, OfUnknownNature))
	if usual := Suggestions(word); usual != nil && ReadStatement(usual[0]).lessens() && !st.lessens() {
		return fmt.Errorf("%s or the like, as the trade uses that word; if yours is another, correct its lines one by one", usual[0])
	}
	if meaning == NoMaterial {
		return nil
	}
	hasAmount := st.Amounts != nil || st.Weighing.Piece != nil || st.Weighing.Metal != nil ||
		slices.ContainsFunc(st.Parts, func(p Part) bool { return p.Micrograms != 0 || p.Count != 0 })
	isEmpty := st.Metals == nil && st.Parts == nil && st.Growth == nil && st.Note.Treatments == nil && !TopicsOf(meaning).Has(Jewelry) && !Mentions(meaning).Jewelry
	if len(meaning) > meaningBytesMax || isEmpty || hasAmount || st.Unknown != nil || st.Hedged != nil || st.Unnamed != nil {
		return errors.New(`a metal, stone or treatment without a weight, such as sterling silver or amethyst; "other gem", "other material", or ` + NoMaterial)
	}
	return nil
}

var shorthand = load("shorthand")

// Suggestions returns what a word that is not understood may stand for: by custom, or as the beginning of a stone's name.
func Suggestions(word string) []string {
	if usual := shorthand().byKey[word]; usual != "" {
		return strings.Split(usual, " or ")
	} else if len(word) < 4 {
		return nil
	}
	var found []string
	for key, meaning := range kinds().byKey {
		if strings.HasPrefix(key, word) && (meaning == key || meaning == "other") && lexicon().byKey[key] == stoneTerm {
			found = append(found, key)
		}
	}
	slices.Sort(found)
	return found[:min(len(found), 3)]
}
