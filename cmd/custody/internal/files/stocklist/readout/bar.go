package readout

import (
	"cmp"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

var (
	yearHeader = lazyregexp.New(`^(bar|mint|production|manufactur(e|ing)|mfg)?(year|yr|jahr|jaar|annee|anno|ano)(of)?(manufacture|production|made|cast)?$`)
	fullYear   = lazyregexp.New(`\b(19|20)\d\d\b`)
	shortYear  = lazyregexp.New(`^\d\d$`)
)

// YearOfBar returns the year in a cell if its header says that the bar was made in that year, and "" otherwise.
func YearOfBar(header, text string) string {
	if !yearHeader.MatchString(parse.Key(header)) {
		return ""
	}
	return cmp.Or(fullYear.FindString(text), shortYear.FindString(text))
}

// YearMark stands between the serial and the year in the stock number of a bar that has no number of the shop's:
// EXAMPLEREFINERY:1207/2019. Some refiners restart their numbering. The serial on the ledger has no year.
const YearMark = "/"
