package proposal

import (
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func letterWith(change string) []byte {
	return []byte(LetterFormat + `{"serial":1,"changes":[` + change + `]}`)
}

var validChanges = []string{
	`{"line":1,"material":"gold 750","was":{"material":"gold 750"},"now":{"material":"gold 585","refiner":"Example Refinery"}}`,
	`{"material":"diamond","now":{"origin":"Canada: 1 ct, Russia: 2 ct","count":"~20","report":"GIA:2141438171"}}`,
	`{"material":"akoya pearl","now":{"origin":"farmed in Japan"}}`,
	`{"material":"diamond","now":{"origin":"grown in India","treatments":"heated"}}`,
	`{"line":3,"now":{"material":"ruby","weight":"1 ct"}}`,
	`{"line":2,"material":"diamond","alike":1,"was":{"material":"diamond"},"now":{"material":""}}`,
}

func TestParseLetter(t *testing.T) {
	for _, change := range validChanges {
		if _, err := ParseLetter(letterWith(change)); err != nil {
			t.Errorf("%s: %v", change, err)
		}
	}
	for name, change := range map[string]string{
		"no values":         `{}`,
		"negative line":     `{"line":-1,"now":{"weight":"1 g"}}`,
		"unknown name":      `{"now":{"price":"1"}}`,
		"name with a line":  `{"now":{"2.weight":"1 g"}}`,
		"no country":        `{"now":{"origin":"Atlantis"}}`,
		"no weight":         `{"now":{"weight":"heavy"}}`,
		"control character": `{"was":{"weight":"\u001b[2J"},"now":{"weight":"1 g"}}`,
		"long value":        `{"now":{"producer":"` + strings.Repeat("a", valueBytesMax+1) + `"}}`,
		"dropped item":      `{"now":{"material":""}}`,
		"too many":          strings.Repeat(validChanges[0]+",", ChangesMax) + validChanges[0],
	} {
		if _, err := ParseLetter(letterWith(change)); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

// FuzzParse also does with each accepted change what a buyer's program does.
func FuzzParse(f *testing.F) {
	for _, change := range validChanges {
		f.Add(change)
	}
	values := typedgoods.Values{"1.material": "gold 18k", "1.weight": "4g", "2.material": "diamond", "2.weight": "1ct"}
	ring, err := typedgoods.Edit(&custodyv1.ItemRegister{Form: custodyv1.Form_FORM_PIECE}, values, false)
	if err != nil {
		f.Fatal(err)
	}
	stone := &custodyv1.ItemRegister{}
	typedgoods.SetLine(stone, ring.Bill[1])
	f.Fuzz(func(t *testing.T, change string) {
		_, _ = ParseReply([]byte(`{"item":[` + change + `]}`))
		letter, err := ParseLetter(letterWith(change))
		if err != nil {
			return
		}
		for _, c := range slices.Concat(Merge(letter.Changes, letter.Changes), Replace(letter.Changes, nil)) {
			for _, goods := range []*custodyv1.ItemRegister{ring, stone} {
				for _, applied := range []Change{c, c.ForPart(), c.ForProduct()} {
					lacking, _ := applied.Against(goods)
					_, _ = Of(goods, lacking.Values(), nil)
					if text := lacking.String(); strings.ContainsFunc(text, unicode.IsControl) {
						t.Errorf("%q is not plain text", text)
					}
				}
			}
		}
	})
}
