package parse

import (
	"errors"
	"slices"
	"strings"
)

var (
	places     = load("places")
	placeCodes = load("place-codes")
)

// Countries reads countries, mining regions and mines as ISO 3166-1 codes in ascending order.
// A continent or a brand is ErrNoWord.
func Countries(text string) (codes []string, err error) {
	parts := []string{text}
	if place(text) == "" {
		text = placeSeparators.Replace(text)
		parts = strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("/;,()&|", r) })
	}
	for _, part := range parts {
		switch found := place(part); {
		case strings.TrimSpace(part) == "":
		case found == noWord:
			return nil, ErrNoWord
		case found == "" || strings.Contains(part, "?"):
			return nil, errors.New("unknown, recycled, or every possible mining country by name or ISO 3166-1 code, such as Botswana or BW/ZA")
		default:
			codes = append(codes, strings.Fields(found)...)
		}
	}
	slices.Sort(codes)
	return slices.Compact(codes), nil
}

var placeSeparators = strings.NewReplacer(" or ", "/", " and ", "/", " - ", "/")

func place(text string) string {
	if codes := places().byKey[Key(text)]; codes != "" {
		return codes
	}
	code, _ := Country(text)
	return code
}

// TradeCode gives the country that dealers may mean by two letters, if ISO 3166-1 means
// another one or none.
func TradeCode(letters string) string {
	if code := placeCodes().byKey[Key(letters)]; !strings.EqualFold(code, letters) {
		return code
	}
	return ""
}
