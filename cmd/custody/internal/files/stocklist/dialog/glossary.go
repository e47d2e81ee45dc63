package dialog

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// wordPrefix begins the key of what one or more words, with commas between, stand for.
const wordPrefix = "word:"

// WordKey returns the key of what some words stand for.
func WordKey(words ...string) string { return wordPrefix + strings.Join(words, ",") }

// WordsOf returns the words of a WordKey, and nil for any other key.
func WordsOf(key string) (all []string) {
	if list, ok := strings.CutPrefix(key, wordPrefix); ok {
		for word := range strings.SplitSeq(list, ",") {
			all = append(all, OwnWord(word))
		}
	}
	return all
}

// OwnWord returns a word as a glossary has it.
func OwnWord(word string) string {
	if strings.EqualFold(strings.TrimSpace(word), "s/s") {
		return "ss"
	}
	return strings.Join(parse.Words(word), " ")
}

// CheckWord returns why a shop cannot give a word a meaning, or nil.
func CheckWord(word, meaning string) error {
	if !parse.MayDefine(word) {
		return fmt.Errorf("%s cannot be given a meaning: it has one, is not one word, or may speak of growth, imitation or plating", terms.Quoted(word))
	}
	if err := parse.CheckMeaning(word, meaning); err != nil {
		return fmt.Errorf("%s for %s: expected %w", terms.Quoted(meaning), terms.Quoted(word), err)
	}
	return nil
}

// Glossary returns the words that the answers define. An answer for one word outranks one for several.
func (a Answers) Glossary() parse.Glossary {
	g := parse.Glossary{}
	for _, key := range slices.Sorted(maps.Keys(a)) {
		all := WordsOf(key)
		for _, word := range all {
			if len(all) == 1 || g[word] == "" {
				g[word] = words.OneLine(a[key])
			}
		}
	}
	return g
}

// SpeciesAbbreviations are so ordinary that nobody is asked about them. "Aqua" and "peri" may be a color or a name, and
// count only if a column of stones has them.
var SpeciesAbbreviations = parse.Glossary{
	"saph": "sapphire", "sapph": "sapphire", "sapp": "sapphire", "turq": "turquoise", "tanz": "tanzanite", "tourm": "tourmaline",
	"ameth": "amethyst", "amth": "amethyst", "aqua": "aquamarine", "peri": "peridot",
}
