package stocklist

import (
	"fmt"
	"maps"
	"slices"
	"strings"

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
		return fmt.Errorf("%s cannot be given a meaning: it has one, is not one word, or may speak of growth, imitation or plating", quoted(word))
	}
	if err := parse.CheckMeaning(word, meaning); err != nil {
		return fmt.Errorf("%s for %s: expected %w", quoted(meaning), quoted(word), err)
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

// glossed is a cell with the shop's words spelled out.
type glossed struct {
	text  string
	words []string
}

func (c *column) gloss(text string) glossed {
	if len(c.glossary) == 0 {
		return glossed{text: text}
	}
	g := c.glossed.of(text, func(text string) (g glossed) {
		g.text, g.words = c.glossary.Apply(plainText(text))
		return g
	})
	if g.words == nil {
		g.text = text
	}
	return g
}

// noteWord shows that the row is read with one of the shop's words.
func (b *bill) noteWord(word string) {
	meaning, why := b.list.glossary[word], asAnswered
	if meaning == b.list.Saved.Words[word] {
		why = "from your own words"
	} else if meaning == speciesAbbreviations[word] {
		why = "as is usual"
	}
	if meaning == parse.NoMaterial {
		b.assume(aboutWords, "some words name no material", why, nil)
		return
	}
	b.assume(aboutWords, strings.ToUpper(word)+" is "+meaning, why, nil)
	b.spelled = words.AppendOnce(b.spelled, word+"="+meaning)
}

// speciesAbbreviations are so ordinary that nobody is asked about them. "Aqua" and "peri" may be a color or a name, and
// count only if a column of stones has them.
var speciesAbbreviations = parse.Glossary{
	"saph": "sapphire", "sapph": "sapphire", "sapp": "sapphire", "turq": "turquoise", "tanz": "tanzanite", "tourm": "tourmaline",
	"ameth": "amethyst", "amth": "amethyst", "aqua": "aquamarine", "peri": "peridot",
}
