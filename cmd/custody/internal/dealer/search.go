package dealer

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// newSearch returns nil for no text. Its terms are as fold writes them.
func newSearch(text string, inTrades bool) *book.Search {
	if strings.TrimSpace(text) == "" {
		return nil
	}
	s := &book.Search{ID: idPrefix(text), Trades: inTrades}
	for _, word := range strings.Fields(text) {
		// A word may go on, but a colour such as F must not find "fancy".
		term := fold(word)
		if len(term) > len(" f ") {
			term = strings.TrimSuffix(term, " ")
		}
		if term != " " {
			s.Terms = append(s.Terms, term)
		}
	}
	return s
}

func textOf(l *Line) string {
	texts := []string{l.Stock, l.Name, l.Stone, l.Report, l.Keywords, l.Price.String(), l.Customer, l.Standing()}
	var details map[string]string
	if len(l.Details) > len("{}") && json.Unmarshal([]byte(l.Details), &details) == nil {
		texts = append(texts, slices.Sorted(maps.Values(details))...)
	}
	return fold(texts...)
}

// fold writes words and numbers in lower case and without accents, each between spaces:
// "AL-101" and "al101" both become " al 101 ", and "0,7ct" becomes " 0.7 ct ".
func fold(texts ...string) string {
	text := strings.ToLower(norm.NFKD.String(strings.Join(texts, " ")))
	out := append(make([]byte, 0, len(text)+16), ' ')
	space := func() {
		if out[len(out)-1] != ' ' {
			out = append(out, ' ')
		}
	}
	inNumber := false
	for i, r := range text {
		switch digit := isDigit(text[i]); {
		case digit || unicode.IsLetter(r):
			if digit != inNumber || r > unicode.MaxLatin1 && unicode.Is(unicode.Han, r) {
				space()
			}
			out, inNumber = utf8.AppendRune(out, r), digit
		case inNumber && (r == '.' || r == ',') && i+1 < len(text) && isDigit(text[i+1]):
			out = append(out, '.')
		case r == ' ' || !unicode.IsMark(r):
			space()
			inNumber = false
		}
	}
	space()
	return string(out)
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }
