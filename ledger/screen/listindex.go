package screen

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"
)

// The weight of a word says how well it identifies a business.
const (
	weightTrade  = 25  // gems, trading, royal
	weightPlace  = 50  // african, myanmar
	weightCommon = 60  // any other word that is short, or in many entries
	weightRare   = 100 // the rest

	rareEntriesMax = 25
	rareLettersMin = 4
	// aloneLettersMin is the length from which one word can identify a business among other words, or with a typing error.
	aloneLettersMin = 6
	// sharePercentMin is how much of each name's weight similar names have in common.
	sharePercentMin = 70
	// nameWordsMax bounds the work for one name.
	nameWordsMax = 40
)

// nameIndex finds listed names by their words.
type nameIndex struct {
	names  []listedName
	words  map[string]*indexedWord
	byKey  map[string][]int
	joined map[string][]int // by the words without spaces
	all    []*indexedWord
}

type listedName struct {
	list       *List
	entry      *Entry
	text       string
	words      []string
	subsidiary bool
}

type indexedWord struct {
	text    string
	letters uint64
	names   []int
	entries int
}

// hit is a listed name that a search found.
type hit struct {
	*listedName
	exact bool
	score int
}

func newNameIndex(lists []*List) *nameIndex {
	x := &nameIndex{words: map[string]*indexedWord{}, byKey: map[string][]int{}, joined: map[string][]int{}}
	for _, list := range lists {
		for i := range list.Entries {
			entry := &list.Entries[i]
			for _, text := range entry.Names {
				words := bareWords(text)
				x.add(listedName{list, entry, text, words, false})
				// A country after a full name is an address.
				if last := len(words) - 1; last >= 3 && !entry.Person && countryWords()[words[last]] {
					x.add(listedName{list, entry, text, words[:last], false})
				}
			}
			for _, text := range entry.Subsidiaries {
				x.add(listedName{list, entry, text, bareWords(text), true})
			}
		}
	}
	return x
}

func (x *nameIndex) add(name listedName) {
	if len(name.words) == 0 {
		return
	}
	at := len(x.names)
	key := sortedKey(name.words)
	x.byKey[key] = append(x.byKey[key], at)
	name.words = comparedWords(name.words)
	x.names = append(x.names, name)
	joined := strings.Join(name.words, "")
	x.joined[joined] = append(x.joined[joined], at)
	for _, text := range name.words {
		w := x.words[text]
		if w == nil {
			w = &indexedWord{text: text, letters: letterSet(text)}
			x.words[text] = w
			x.all = append(x.all, w)
		}
		// Subsidiaries do not make a word common, since that would hide names that resemble their parent's.
		isNewEntry := len(w.names) == 0 || x.names[w.names[len(w.names)-1]].entry != name.entry
		if isNewEntry && !name.subsidiary {
			w.entries++
		}
		w.names = append(w.names, at)
	}
}

// comparedWords returns the words of a name in the singular, without "of" and the like.
func comparedWords(words []string) (compared []string) {
	for _, word := range words[:min(len(words), nameWordsMax)] {
		if !fillerWords[word] {
			compared = append(compared, stem(word))
		}
	}
	return compared
}

func letterSet(word string) (set uint64) {
	for _, r := range word {
		set |= 1 << (r % 64)
	}
	return set
}

// search returns the names that text equals or resembles, the best first.
func (x *nameIndex) search(text string) (hits []hit) {
	bare := bareWords(text)
	words := comparedWords(bare)
	found := map[int]hit{}
	spellings := make([]map[string]bool, len(words))
	candidates := map[int]bool{}
	for i, word := range words {
		spellings[i] = map[string]bool{}
		for _, w := range x.spellings(word) {
			spellings[i][w.text] = true
			for _, at := range w.names {
				candidates[at] = true
			}
		}
	}
	for at := range candidates {
		if score := x.similarity(words, spellings, &x.names[at]); score > 0 {
			found[at] = hit{&x.names[at], false, score}
		}
	}
	for _, joined := range joinings(words) {
		for _, at := range x.joined[joined] {
			found[at] = hit{&x.names[at], false, 200}
		}
	}
	for _, at := range x.byKey[sortedKey(bare)] {
		// One ordinary word, such as "Precious", names nobody for certain.
		identifies := len(words) != 1 || x.weight(words[0]) > weightPlace
		found[at] = hit{&x.names[at], identifies && !x.names[at].subsidiary, 300}
	}
	for _, at := range slices.Sorted(maps.Keys(found)) {
		hits = append(hits, found[at])
	}
	slices.SortStableFunc(hits, func(a, b hit) int { return cmp.Compare(b.score, a.score) })
	return hits
}

// joinings returns a name without spaces: whole, without the trade words at its end, and without
// a legal form that was typed without a space.
func joinings(words []string) (all []string) {
	for end := len(words); end > 0; end-- {
		if joined := strings.Join(words[:end], ""); end > 1 || len(words) == 1 {
			all = append(all, joined)
		}
		if !tradeWords[words[end-1]] {
			break
		}
	}
	for _, form := range legalForms {
		if len(words) != 1 || len(form) < 3 {
			continue
		}
		for _, rest := range []string{strings.TrimSuffix(words[0], form), strings.TrimPrefix(words[0], form)} {
			if rest != words[0] && len(rest) >= aloneLettersMin {
				all = append(all, rest)
			}
		}
	}
	return all
}

// spellings returns the listed words that are a word, or a typing error away from it.
func (x *nameIndex) spellings(word string) (found []*indexedWord) {
	letters := letterSet(word)
	for _, w := range x.all {
		if bits.OnesCount64(letters^w.letters) > 4 || !alike(word, w.text) {
			continue
		}
		// A known word is no typing error: "Crown" is not "Brown".
		if w.text == word || !isKnownWord(word) || placeNames()[word] && placeNames()[w.text] {
			found = append(found, w)
		}
	}
	return found
}

func (x *nameIndex) weight(word string) int {
	switch w := x.words[word]; {
	case tradeWords[word]:
		return weightTrade
	case placeNames()[word]:
		return weightPlace
	case len(word) < rareLettersMin || w != nil && w.entries > rareEntriesMax:
		return weightCommon
	}
	return weightRare
}

// overlap is what two names have in common.
type overlap struct {
	weight   int // of the common words
	words    int
	specific int    // words that are no trade or place words
	last     string // of those
	misspelt int    // of those
	// What the name and the listed name have besides: its weight, and whether it has a specific word.
	nameRest, listedRest         int
	nameSpecific, listedSpecific bool
}

func (x *nameIndex) overlap(words []string, spellings []map[string]bool, listed []string) (o overlap) {
	left := slices.Clone(listed)
	for i, word := range words {
		at := slices.Index(left, word)
		if at < 0 {
			at = slices.IndexFunc(left, func(w string) bool { return spellings[i][w] })
		}
		if at < 0 {
			o.nameRest += x.weight(word)
			o.nameSpecific = o.nameSpecific || x.weight(word) > weightPlace
			continue
		}
		weight := x.weight(left[at])
		o.weight += weight
		o.words++
		if weight > weightPlace {
			o.specific++
			o.last = left[at]
			if left[at] != word {
				o.misspelt++
			}
		}
		left = slices.Delete(left, at, at+1)
	}
	for _, word := range left {
		o.listedRest += x.weight(word)
		o.listedSpecific = o.listedSpecific || x.weight(word) > weightPlace
	}
	return o
}

// similarity returns a score above 0 if a name resembles a listed one.
func (x *nameIndex) similarity(words []string, spellings []map[string]bool, listed *listedName) int {
	o := x.overlap(words, spellings, listed.words)
	ofName := 100 * o.weight / (o.weight + o.nameRest)
	ofListed := 100 * o.weight / (o.weight + o.listedRest)
	similar := min(ofName, ofListed) >= sharePercentMin
	whole := o.nameRest+o.listedRest == 0
	alone := x.weight(o.last) == weightRare && utf8.RuneCountInString(o.last) >= aloneLettersMin
	var resembles bool
	switch {
	case o.specific == 0: // all depends on the combination of ordinary words
		contained := min(o.nameRest, o.listedRest) == 0 && o.words >= 2 && o.weight > 2*weightTrade
		sameStart := o.words >= 3 && o.weight > 3*weightTrade && slices.Equal(words[:o.words], listed.words[:o.words])
		resembles = whole || contained && (similar || sameStart)
	case o.specific == 1 && listed.entry.Person: // a surname is no person
		resembles = whole
	case o.specific == 1 && o.misspelt == 1:
		resembles = similar && (o.words >= 2 || alone && o.listedRest <= weightTrade && min(o.nameRest, o.listedRest) == 0)
	case o.specific == 1:
		resembles = similar && (o.words >= 2 || alone || o.listedRest == 0) ||
			alone && (o.nameRest == 0 || o.listedRest == 0)
	default:
		resembles = similar || o.misspelt < 2 && o.weight > weightRare+weightPlace && (!o.nameSpecific || !o.listedSpecific)
	}
	if !resembles {
		return 0
	}
	return ofName + ofListed - o.misspelt
}
