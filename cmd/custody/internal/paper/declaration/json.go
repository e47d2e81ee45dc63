package declaration

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

const (
	jsonDepthMax = 32
	// smallObjectNamesMax bounds a set of names that is reused for the next object. A larger set is slow to clear.
	smallObjectNamesMax = 8
)

// isJSONName reports whether a name is in lower case, or an id.
func isJSONName(name []byte) bool {
	const digits = "0123456789"
	return len(bytes.TrimLeft(name, digits+"_.abcdefghijklmnopqrstuvwxyz")) == 0 ||
		len(name) == 33 && len(bytes.TrimLeft(name, digits+"ABCDEFGHIJKLMNOPQRSTUVWXYZ")) == 0
}

// decodeJSON decodes the subset of JSON that all parsers read alike (SPEC.md 23.2). Package json alone would merge
// repeated names and ignore their case.
func decodeJSON(text []byte, into any) error {
	if !utf8.Valid(text) || !json.Valid(text) {
		return errors.New("it is not JSON in UTF-8")
	}
	var names [jsonDepthMax + 1]map[string]bool // of the open object at each depth
	var last []byte                             // the latest string
	for at, depth := 0, 0; at < len(text); at++ {
		switch c := text[at]; c {
		case '{', '[':
			if depth++; depth > jsonDepthMax {
				return errors.New("it is nested too deeply")
			}
			if names[depth] == nil || len(names[depth]) > smallObjectNamesMax {
				names[depth] = map[string]bool{}
			}
			clear(names[depth])
		case '}', ']':
			depth--
		case '"':
			start := at + 1
			at = closingQuote(text, at)
			last = text[start:at]
		case ':':
			if !isJSONName(last) || names[depth][string(last)] {
				return fmt.Errorf("the name %.50q is repeated or not allowed", last)
			}
			names[depth][string(last)] = true
		case '-', '.', 'e', 'E':
			if c != 'e' || !strings.ContainsRune("us", rune(text[at-1])) { // true and false
				return errors.New("a number has a sign, a fraction or an exponent")
			}
		}
	}
	return json.Unmarshal(text, into)
}

// closingQuote returns the index of the quote that ends a string in valid JSON.
func closingQuote(text []byte, opening int) int {
	at := opening + 1
	for text[at] != '"' {
		if text[at] == '\\' {
			at++
		}
		at++
	}
	return at
}
