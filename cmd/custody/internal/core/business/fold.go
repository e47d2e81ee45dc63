package business

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Fold writes words and numbers in lower case and without accents, each between spaces:
// "AL-101" and "al101" both become " al 101 ", and "0,7ct" becomes " 0.7 ct ".
func Fold(texts ...string) string {
	text := strings.ToLower(norm.NFKD.String(strings.Join(texts, " ")))
	out := append(make([]byte, 0, len(text)+16), ' ')
	space := func() {
		if out[len(out)-1] != ' ' {
			out = append(out, ' ')
		}
	}
	inNumber := false
	for i, r := range text {
		switch digit := IsDigit(text[i]); {
		case digit || unicode.IsLetter(r):
			if digit != inNumber || r > unicode.MaxLatin1 && unicode.Is(unicode.Han, r) {
				space()
			}
			out = utf8.AppendRune(out, r)
			inNumber = digit
		case inNumber && isDecimalMark(text, i):
			out = append(out, '.')
		case r == ' ' || !unicode.IsMark(r):
			space()
			inNumber = false
		}
	}
	space()
	return string(out)
}

// isDecimalMark reports whether text[i] is a period or a comma that is followed by a digit.
func isDecimalMark(text string, i int) bool {
	isMark := text[i] == '.' || text[i] == ','
	return isMark && i+1 < len(text) && IsDigit(text[i+1])
}

// IsDigit reports whether c is an ASCII digit.
func IsDigit(c byte) bool { return c >= '0' && c <= '9' }
