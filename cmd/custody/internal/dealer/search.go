package dealer

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// search is the words of a query, each as fold writes it.
type search struct {
	terms []string
	id    string // the query as the start of an id
}

func newSearch(text string) *search {
	if strings.TrimSpace(text) == "" {
		return nil
	}
	s := &search{id: idPrefix(text)}
	for _, word := range strings.Fields(text) {
		// A word may go on, but a colour such as F must not find "fancy".
		term := fold(word)
		if len(term) > len(" f ") {
			term = strings.TrimSuffix(term, " ")
		}
		if term != " " {
			s.terms = append(s.terms, term)
		}
	}
	return s
}

func (s *search) finds(l *Line, text string) bool {
	lacks := func(term string) bool { return !strings.Contains(text, term) && !endsReport(l, term[1:]) }
	return len(s.terms) > 0 && !slices.ContainsFunc(s.terms, lacks) || s.id != "" && strings.HasPrefix(l.ID.String(), s.id)
}

// endsReport lets people search by the last digits of a report number.
func endsReport(l *Line, digits string) bool {
	return len(digits) >= 4 && strings.HasSuffix(l.Report, digits)
}

func textOf(l *Line) string {
	texts := []string{l.Stock, l.Name, l.Stone, l.Report, l.Keywords, l.Price.String(), l.Customer, l.Standing()}
	var details map[string]string
	if len(l.Details) > len("{}") && json.Unmarshal([]byte(l.Details), &details) == nil {
		texts = slices.AppendSeq(texts, maps.Values(details))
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
