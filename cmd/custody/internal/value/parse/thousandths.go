package parse

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// perMille ends the token of a number that is written in thousandths, in whichever spelling.
const perMille = "‰"

// thousandthsPattern matches what makes thousandths of the number before it. The second group is the word that follows.
const thousandthsPattern = `(‰|(?:[/⁄]\s*(?:1[.,' ]?)?000(?:[eè](?:mes?)?)?|[0o°]?/o{2,3}|0/00|%o|` +
	`millesimi|milli[eè]mes?|mil[eé]sim[ao]s?|thousandths?|tausendstel|duizendsten?|per ?mille|promille)\b)\s*(\pL*)`

var (
	leadingThousandths = lazyregexp.New(`^\s*` + thousandthsPattern)
	anyThousandths     = lazyregexp.New(`(?i)` + thousandthsPattern)
)

// isUnitOfAmount reports whether a word makes an amount of the 1000 before it, as in "silver 999/1000 g".
func isUnitOfAmount(word string) bool {
	return MassUnit(word) != "" || Unit(word) != "" || word == "cm"
}

// thousandthsLength returns how many runes at the beginning of a lower-case text spell thousandths, or 0.
func thousandthsLength(runes []rune) int {
	const lookahead = 32
	runes = runes[:min(len(runes), lookahead)]
	first := slices.IndexFunc(runes, func(r rune) bool { return r != ' ' })
	if first < 0 || !strings.ContainsRune("‰/⁄0o°%mtdp", runes[first]) { // Most numbers need no search.
		return 0
	}
	text := string(runes)
	m := leadingThousandths.FindStringSubmatch(text)
	if m == nil || strings.HasSuffix(m[1], "000") && isUnitOfAmount(m[2]) {
		return 0
	}
	return utf8.RuneCountInString(strings.TrimSpace(strings.TrimSuffix(m[0], m[2]))) + first
}

// WithoutThousandths returns a header such as "Gold 585/1000 (g)" or "Fineness /1000" without its denominator.
func WithoutThousandths(header string) string { return anyThousandths.ReplaceAllString(header, " $2") }

// editionWords stand before the number of a piece in a limited edition, such as 925/1000.
var editionWords = strings.Fields("no nr num number numbered numero edition ed limited")

// inThousandths returns the token text of a number that is followed by thousandths. The number of a piece in an edition
// gets a text that is no fineness.
func inThousandths(number string, before token, hasNumberSign bool) string {
	if hasNumberSign || slices.Contains(editionWords, before.text) {
		return "#" + number
	}
	return number + perMille
}

func isInThousandths(number string) bool { return strings.HasSuffix(number, perMille) }

// isFineness reports whether the number in thousandths at i is a fineness. Apart from its metal, it may as well be the
// number of a piece in an edition, so it must then be a usual stamp.
func (s sentence) isFineness(i int) bool {
	fineness := stampOf(s[i].first())
	if s.at(i-1).is(metalTerm) || s.head(i).is(metalTerm) {
		return fineness != 0
	}
	named := MergeMetals(scanMetalTokens(s.metalTokens()).found)
	if named == nil {
		return impliedMetals[fineness] != 0
	}
	return slices.ContainsFunc(named, func(a Alloy) bool { return isStamp(a.Metal, fineness) })
}
