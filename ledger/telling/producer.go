package telling

import (
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

// placeholders are what people type for a name that they do not have, in lower case and without spaces and signs.
var placeholders = strings.Fields(`unknown unk unkn notknown dontknow donotknow wedonotknow na nk notapplicable notavailable none no nil
	null nobody noname various varios varied several multiple many mixed misc miscellaneous diverse divers other others tbd tba tbc
	pending unspecified notspecified notstated notgiven undisclosed notdisclosed confidential unnamed anonymous xx xxx 0
	unbekannt inconnu onbekend desconocido sconosciuto`)

// IsPlaceholder reports whether a text stands where a name is missing: "unknown", "n/a", "?" or "various mines".
func IsPlaceholder(name string) bool {
	words := lowerWords(name)
	key := strings.Join(slices.DeleteFunc(words, func(word string) bool { return slices.Contains(roleWords, word) }), "")
	return name != "" && (key == "" || slices.Contains(placeholders, key))
}

func lowerWords(name string) []string {
	return strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsNumber(r) })
}

var roleWords = strings.Fields("producer producers mine mines miner miners refiner refiners supplier suppliers source sources origin")

// Named returns a name, or "" for a placeholder.
func Named(name string) string {
	if IsPlaceholder(name) {
		return ""
	}
	return name
}

// ProducerSaysSoOf is ProducerSaysSo for an origin of a summary.
func ProducerSaysSoOf(o summary.Origin) string {
	if text := WhoSaysOf(o.ProducerWord); Named(o.Producer) != "" && text != WhoSaysOf(o.Word) {
		return text
	}
	return ""
}
