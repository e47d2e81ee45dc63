package parse

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// token is a word, a number or a punctuation mark of a description.
type token struct {
	text     string // in lower case, without accents
	isNumber bool
	isWord   bool
	joined   bool // no space stands before it
	index    int  // among the tokens of its text
}

// descriptionBytesMax is how much of a description is read.
const descriptionBytesMax = 8 << 10

// tokenize splits a description. Letters and digits part, as in "18K" and "4.71Diamond".
// A number in thousandths, such as "585/1000", is one token.
func tokenize(text string) (tokens []token) {
	runes := []rune(strings.Map(func(r rune) rune {
		if r >= 0x300 && r <= 0x36f {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(text[:min(len(text), descriptionBytesMax)])))
	isDigit := func(i int) bool { return i >= 0 && i < len(runes) && runes[i] >= '0' && runes[i] <= '9' }
	isLetter := func(i int) bool {
		return i >= 0 && i < len(runes) && (unicode.IsLetter(runes[i]) || unicode.IsMark(runes[i]))
	}
	for at := 0; at < len(runes); {
		t := token{index: len(tokens), joined: at > 0 && !unicode.IsSpace(runes[at-1])}
		end := at + 1
		switch {
		case isDigit(at), runes[at] == '.' && isDigit(end) && !isLetter(at-1):
			t.isNumber = true
			for isDigit(end) || isDigit(end+1) && (runes[end] == '.' || runes[end] == ',') {
				end++
			}
			if length := thousandthsLength(runes[end:]); length > 0 {
				t.text = inThousandths(string(runes[at:end]), tokenAt(tokens, len(tokens)-1), at > 0 && runes[at-1] == '#')
				end += length
			}
		case isLetter(at):
			t.isWord = true
			for isLetter(end) {
				end++
			}
		case !strings.ContainsRune(",;/+&|()\n×$€£%", runes[at]):
			at++
			continue
		}
		if t.text == "" {
			t.text = string(runes[at:end])
		}
		tokens = append(tokens, t)
		at = end
	}
	nameTrueSpecies(tokens)
	return tokens
}

// tokenAt returns the zero token beyond either end.
func tokenAt(tokens []token, i int) token {
	if i < 0 || i >= len(tokens) {
		return token{}
	}
	return tokens[i]
}

// phrase returns the meaning and length of the longest spelling that tokens begin with.
func (t *table) phrase(tokens []token) (meaning string, length int) {
	key := make([]byte, 0, 64)
	for n := 0; n < min(len(tokens), phraseWordsMax) && tokens[n].isWord; n++ {
		key = append(key, tokens[n].text...)
		if found, ok := t.byKey[string(key)]; ok {
			meaning, length = found, n+1
		}
	}
	return meaning, length
}

func joinTokens(tokens []token) string {
	texts := make([]string, len(tokens))
	for i, t := range tokens {
		texts[i] = t.text
	}
	return strings.Join(texts, " ")
}
