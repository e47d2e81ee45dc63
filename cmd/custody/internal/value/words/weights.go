package words

import (
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	// number matches a number with the words around it that say what it counts.
	number   = lazyregexp.New(`\b((?:output|component|line|entry) )?(\d+(?:[.,]\d+)*)\b( micrograms| pieces| equal| parts| of them| ‰)?`)
	ofStones = lazyregexp.New(`^(diamond|gem|pearl)`)
)

// InTradeUnits rewrites a refusal by the rules, which count in micrograms, in grams or carats. In a refusal that
// names micrograms, every number is a mass unless a word next to it says otherwise.
func InTradeUnits(refusal string) string {
	declared := strings.Contains(refusal, " are ") && strings.Contains(refusal, " micrograms, not ") // about the conversion itself
	if declared || !strings.Contains(refusal, " micrograms") {
		return refusal
	}
	unit := custodyv1.Unit_UNIT_GRAM
	if ofStones.MatchString(refusal) {
		unit = custodyv1.Unit_UNIT_CARAT
	}
	return number.ReplaceAllStringFunc(refusal, func(text string) string {
		m := number.FindStringSubmatch(text)
		micrograms, err := strconv.ParseUint(m[2], 10, 64)
		if err != nil || m[1] != "" || m[3] != "" && m[3] != " micrograms" {
			return text
		}
		if micrograms == 0 {
			return "0 " + vocabulary.UnitWord(unit)
		}
		return vocabulary.Format(micrograms, unit)
	})
}
