package advisory

import (
	"slices"
	"strings"
)

// The tables are fixed, because nodes built with different versions of Unicode must sign the same lists.
var (
	legalForms = strings.Fields("ab ag and bv bvba co company corp corporation gmbh inc incorporated jsc limited llc llp ltd ltda " +
		"nv oao ojsc ooo pao pjsc plc pte pty pvt sa sarl sas spa srl the")

	// latinBases has the base letter of each character from U+00C0 to U+017F.
	latinBases = "aaaaaaaceeeeiiiidnooooo ouuuuyts" + "aaaaaaaceeeeiiiidnooooo ouuuuyty" +
		"aaaaaaccccccccddddeeeeeeeeeegggg" + "gggghhhhiiiiiiiiiiiijjkkklllllll" +
		"lllnnnnnnnnnoooooooorrrrrrssssss" + "ssttttttuuuuuuuuuuuuwwyyyzzzzzzs"

	ligatures = strings.NewReplacer("Æ", "ae", "æ", "ae", "Œ", "oe", "œ", "oe", "Ĳ", "ij", "ĳ", "ij", "Þ", "th", "þ", "th", "ß", "ss")
)

// foldRune returns a letter in lower case without its accent, a space for a separator, or -1 for what is dropped.
func foldRune(r rune) rune {
	switch {
	case r == '.', r == '\'', r == '’', 0x300 <= r && r <= 0x36F:
		return -1
	case 'a' <= r && r <= 'z', '0' <= r && r <= '9':
		return r
	case 'A' <= r && r <= 'Z', 0x391 <= r && r <= 0x3A9, 0x410 <= r && r <= 0x42F:
		return r + 0x20
	case 0x400 <= r && r <= 0x40F:
		return r + 0x50
	case r == 'ς':
		return 'σ'
	case r < 0xC0, 0x2000 <= r && r <= 0x206F, 0x3000 <= r && r <= 0x3002:
		return ' '
	case r <= 0x17F:
		return rune(latinBases[r-0xC0])
	}
	return r
}

// ProducerKeys returns the two normal forms of a producer's or refiner's name (SPEC.md, section 21.3). The first
// ignores spacing and the second word order. Both ignore case, punctuation, Latin accents and legal forms.
func ProducerKeys(name string) [2]string {
	var words []string
	spelling := false // the last word is a run of single letters, as in "S. A."
	for _, word := range strings.FieldsFunc(strings.Map(foldRune, ligatures.Replace(name)), func(r rune) bool { return r == ' ' }) {
		letter := len(word) == 1 && word[0] >= 'a'
		if letter && spelling {
			words[len(words)-1] += word
		} else {
			words = append(words, word)
		}
		spelling = letter
	}
	if len(words) == 0 {
		return [2]string{name, name}
	}
	if proper := slices.DeleteFunc(slices.Clone(words), func(w string) bool { return slices.Contains(legalForms, w) }); len(proper) > 0 {
		words = proper
	}
	return [2]string{strings.Join(words, ""), strings.Join(slices.Sorted(slices.Values(words)), " ")}
}

// SameProducer reports whether a recall of one name covers the other.
func SameProducer(a, b string) bool {
	x, y := ProducerKeys(a), ProducerKeys(b)
	return a != "" && b != "" && (x[0] == y[0] || x[1] == y[1])
}
