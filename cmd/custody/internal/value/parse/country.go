package parse

import (
	"strings"
	"sync"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"github.com/custodyledger/custodyledger/ledger"
)

// others are common short forms that are no names.
var others = map[string]string{
	"UK": "GB", "USA": "US", "UAE": "AE", "U.K.": "GB", "U.S.": "US", "U.S.A.": "US", "U.A.E.": "AE",
	"S. AFRICA": "ZA", "S AFRICA": "ZA",
	"HONG KONG": "HK", "MACAO": "MO", "MACAU": "MO", // the CLDR has longer names
}

// Country gives the ISO 3166-1 code of a country: of the code itself, or of its name in any
// language that the Unicode CLDR has. ok is false for what is none, or could be two.
func Country(text string) (code string, ok bool) {
	text = strings.Join(strings.Fields(text), " ")
	upper := strings.ToUpper(text)
	if ledger.IsCountry(upper) {
		return upper, true
	}
	if code, ok := others[upper]; ok {
		return code, true
	}
	if code = english()[asTyped(text)]; code == "" { // most say it in English, and the others are many
		code = elsewhere()[strings.ToLower(text)]
	}
	return code, code != ""
}

// asTyped spells a name as an English keyboard does, such as "cote d'ivoire".
func asTyped(name string) string { return strings.ReplaceAll(withoutAccents(name), "’", "'") }

// english gives codes by names as they are typed, and elsewhere by names in small letters.
var (
	english = sync.OnceValue(func() map[string]string {
		typed := map[string]string{}
		for name, code := range namesIn(language.English) {
			typed[asTyped(name)] = code
		}
		return typed
	})
	elsewhere = sync.OnceValue(func() map[string]string {
		all := map[string]string{}
		for _, tag := range display.Supported.Tags() {
			for name, code := range namesIn(tag) {
				if before, known := all[name]; known && before != code {
					code = "" // two languages mean two countries by it
				}
				all[name] = code
			}
		}
		return all
	})
)

func namesIn(tag language.Tag) map[string]string {
	found := map[string]string{}
	namer := display.Regions(tag)
	if namer == nil {
		return found
	}
	for _, code := range ledger.Countries() {
		found[strings.ToLower(namer.Name(language.MustParseRegion(code)))] = code
	}
	return found
}
