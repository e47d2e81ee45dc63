package orderfile

import (
	"regexp"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// The grammar of telling.OriginSentence. It errs toward the shop: an edited or extended sentence does not match.
const (
	phrase = `(?:[^.;!?\n]|\.\S)+`
	aside  = `(?: \((?:refiner named:|reported on|the record also names) [^)]+\))?`
	source = `(?:according to (?:the seller|an owner's correction|` + phrase + ` that the seller filed; not checked with ` + phrase +
		`)|confirmed by ` + phrase + `accredited` + phrase + `|which is disputed)`
	clause = `(?:[Tt]he origin of the ` + phrase + ` is not known|(?:[Ss]ome of t|[Tt])he ` + phrase + ` (?:was|were) ` + phrase +
		`, ` + source + aside + `)`
)

var (
	originSentence = regexp.MustCompile(`^` + clause + `(?:; ` + clause + `)*\.$`)
	// originClaim matches text that may have begun as a generated one.
	originClaim = regexp.MustCompile(clause + `|is disputed: `)
)

// IsGenerated reports whether a text is a certificate's sentence on origin and nothing else.
func IsGenerated(text string) bool {
	return originSentence.MatchString(strings.TrimSuffix(text, " "+telling.SellerNote))
}

func isShareLink(link string) bool {
	_, token, _ := strings.Cut(link, ledger.ShareLinkPath)
	_, err := ledger.ParseShareLink(token)
	return err == nil
}
