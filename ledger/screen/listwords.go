package screen

import (
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/telling"
)

var (
	fillerWords = wordSet("of for de del du des la le les et y e und")

	// tradeWords are in the names of many businesses. A sanctions list cannot show that: few jewelers are on it.
	tradeWords = wordSet(`group holding international trading trade trader enterprise resource industry industrial general global
		import export impex overseas service supply supplier wholesale partner associate brother bros son family fils freres
		commercial commodity exchange investment capital management technology product production manufacturing mfg factory work
		shop store house studio atelier gallery boutique design designer creation collection craft art center centre market
		mining mine miner mineral metal alloy refinery refining refiner smelter recycling casting finding bullion mint assay
		gold golden silver platinum palladium precious diamond diamant gem gemstone stone pearl ruby sapphire emerald jade opal
		topaz amber coral onyx crystal jewel jewelry jeweler goldsmith silversmith bijoux bijouterie joyeria gioielli schmuck juwelier
		watch ring chain bead bridal cutting cutter polishing lapidary laboratory lab estate antique vintage
		fine royal imperial crown king queen star sun moon sky ocean sea river lake bay island mountain valley rose lotus eagle lion
		blue green red white black bright brilliant pure classic modern elite prime premier first new grand great best luxury
		united national state central universal world city north northern south southern east eastern west western`)

	countryWords = sync.OnceValue(func() map[string]bool {
		set := map[string]bool{}
		for _, code := range allCountries {
			if words := bareWords(telling.Names{InWords: true}.Countries(code, "")); len(words) == 1 {
				set[words[0]] = true
			}
		}
		return set
	})

	placeNames = sync.OnceValue(func() map[string]bool {
		set := wordSet(`africa african america american asia asian europe european arab arabian pacific atlantic oriental gulf
			myanmar burma burmese chinese indian russian thai swiss italian belgian persian turkish ceylon siam usa uk hk uae
			hong kong dubai antwerp london paris york mumbai surat jaipur bangkok moscow istanbul shanghai shenzhen geneva`)
		for word := range countryWords() {
			set[stem(word)] = true
		}
		return set
	})
)

func isKnownWord(word string) bool { return tradeWords[word] || placeNames()[word] }

func wordSet(words string) map[string]bool {
	set := map[string]bool{}
	for word := range strings.FieldsSeq(words) {
		set[word] = true
		set[stem(word)] = true
	}
	return set
}

// stem makes singular and plural alike, and the forms of "jewelry" and "refinery".
func stem(word string) string {
	switch {
	case len(word) > 5 && strings.HasSuffix(word, "ies"):
		word = word[:len(word)-3] + "y"
	case len(word) > 3 && !strings.HasSuffix(word, "ss"):
		word = strings.TrimSuffix(word, "s")
	}
	if strings.HasPrefix(word, "jewel") && word != "jewel" {
		return "jewelry"
	}
	if strings.HasPrefix(word, "refin") {
		return "refinery"
	}
	return word
}
