package declaration

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

const jsonDepthMax = 32

var jsonName = lazyregexp.New(`^([a-z0-9_.]*|[0-9A-Z]{33})$`)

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
			names[depth] = map[string]bool{}
		case '}', ']':
			depth--
		case '"':
			start := at + 1
			for at++; text[at] != '"'; at++ {
				if text[at] == '\\' {
					at++
				}
			}
			last = text[start:at]
		case ':':
			if !jsonName.Match(last) || names[depth][string(last)] {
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
