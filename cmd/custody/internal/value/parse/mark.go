package parse

import (
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Errors of Mark.
var (
	ErrNoMark     = errors.New("expected one metal with its fineness, such as 14KW, 'gold 18k', Pt950 or sterling")
	ErrSurface    = errors.New("this is a plating or a color, not solid metal; give the metal under it, such as sterling or brass")
	ErrMarkUnsure = errors.New("SS can mean two metals; type sterling or 'stainless steel'")
)

// Mark reads a text that names one solid metal and nothing else. It takes the marks that Metals finds, and any
// metal of the ledger with any parts in a thousand.
func Mark(text string) (Alloy, error) {
	tokens, named, err := markTokens(tokenize(spellMarks(text)))
	if err != nil {
		return Alloy{}, err
	}
	var karat, stamp uint32
	var unstamped []token
	for _, t := range tokens {
		fineness := stampOf(t.text)
		if whole, _, _ := strings.Cut(t.text, "."); len(whole) == 3 && !isInThousandths(t.text) {
			tenths, _ := vocabulary.Exact(t.text, 10)
			fineness = uint32(tenths)
		}
		switch {
		case fineness != 0 && stamp == 0:
			stamp = fineness
			continue
		case karats[t.text] != 0 && karat == 0:
			karat = karats[t.text]
		case t.isNumber:
			return Alloy{}, ErrNoMark
		}
		unstamped = append(unstamped, t)
	}
	s := scanMetalTokens(unstamped)
	found := MergeMetals(slices.Compact(append(s.found, named...)))
	if implied := impliedMetals[stamp]; len(s.found)+len(named) == 0 && implied != 0 {
		found = []Alloy{{Metal: implied}}
	}
	switch {
	case slices.ContainsFunc(found, func(a Alloy) bool { return a.Plating }):
		return Alloy{}, ErrSurface
	case len(found) != 1 || s.unknown != nil || strings.Contains(text, "?"):
		return Alloy{}, ErrNoMark
	case ReadStatement(text).Qualifiers != nil:
		return Alloy{}, ErrSurface
	}
	a := found[0]
	const slack = 30 // 14K is stamped 583 or 585
	isBase := a.Metal == custodyv1.Metal_METAL_OTHER && named == nil
	if karat != 0 && (a.Fineness != karat || stamp != 0 && max(karat, stamp)-min(karat, stamp) > slack) || isBase && stamp != 0 {
		return Alloy{}, ErrNoMark
	}
	if stamp != 0 {
		a.Fineness = stamp
	}
	return a, nil
}

// markTokens settles what may be something else in a description: here "pt" is platinum and "18ct" is gold.
// It takes out such symbols, and the ledger's own words for metals that have no marks.
func markTokens(tokens []token) (kept []token, named []Alloy, err error) {
	for i := 0; i < len(tokens); {
		t := tokens[i]
		meaning, length := metals().phrase(tokens[i:])
		length = max(length, 1)
		if slices.Contains([]string{"pt", "pd", "au", "ag", "sv", "rh"}, t.text) && length == 1 {
			t.text = meaning
		}
		metal, _ := words.Lookup[custodyv1.Metal](t.text)
		switch {
		case t.text == "ss", t.text == "s" && (tokenAt(tokens, i+1).text == "s" || tokenAt(tokens, i+2).text == "s"):
			return nil, nil, ErrMarkUnsure
		case meaning == "rhodium" && i > 0 && strings.HasPrefix(tokenAt(tokens, i+1).text, "plat"): // usual on white metal
			kept, length = append(kept, tokens[i:i+2]...), 2
		case meaning == "plated", meaning == "tone", t.text == "rolled":
			return nil, nil, ErrSurface
		case metal != 0 && length == 1 && (t != tokens[i] || meaning == "" || meaning == "other"):
			named = append(named, Alloy{Metal: metal})
		case (t.text == "ct" || t.text == "carat") && karats[tokenAt(tokens, i-1).text] != 0:
			kept = append(kept, token{text: "k", isWord: true})
		default:
			kept = append(kept, tokens[i:i+length]...)
		}
		i += length
	}
	return kept, named, nil
}
