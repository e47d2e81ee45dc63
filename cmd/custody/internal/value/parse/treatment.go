package parse

import (
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// Laboratories' grades are not in the table of treatments, which would read H(b) and "H, B" alike.
var (
	slightResidue = lazyregexp.New(`(?i)\bH ?\([ab]\)|\bTE[12]?\b`)
	heavyResidue  = lazyregexp.New(`(?i)\bH ?\([cd]\)|\bTE[3-5]\b`)
	degree        = lazyregexp.New(`(?i)\b(minor|moderate|(in)?significant|F[1-3]|TE[12])\b|\bH ?\([ab]\)`)

	denial      = lazyregexp.New(`(?i)\b((un|no[nt]?)[ -]?(heat|oil)(ed)?|no indications? of heating|unhtd|NH|NTE)\b|无烧`)
	nothingElse = lazyregexp.New(`(?i)\bno other treatments?\b`)

	// letterCode matches a code in a list of codes. The table would join "F, H" to the one code FH.
	letterCode = lazyregexp.New(`(?i)\b([A-Z])[ ,;+&/]+`)
)

// Treatments reads treatments as AGTA codes, in ascending order with spaces between.
func Treatments(text string) (string, error) {
	if yes, ok := YesNo(text); ok && !yes {
		return "", nil
	}
	if rest := nothingElse.ReplaceAllString(text, ","); rest != text {
		if RulesOutOneTreatment(rest) {
			return "N", nil
		}
		text = rest
	}
	if HasHeavyResidue(text) {
		return "", errors.New("what the report says of this much residue: heated, flux healed or filled")
	}
	found, err := treatments().read(letterCode.ReplaceAllString(slightResidue.ReplaceAllString(text, "heated"), "$1 and "), "a treatment")
	if _, isUnknown := errors.AsType[unknownWord](err); isUnknown && denial.MatchString(text) {
		return "", errors.New("a treatment, or a plain statement that there is none") // the nearest word is the one that is denied
	}
	if slices.Contains(found, "N") && len(found) > 1 {
		return "", errors.New("either no treatment or the treatments")
	}
	slices.Sort(found)
	return strings.Join(found, " "), err
}

// WithoutDenials removes words such as "no heat", for which the ledger has no code.
func WithoutDenials(text string) string { return denial.ReplaceAllString(text, ",") }

// DeniedTreatments returns those of some treatment codes that words such as "no heat" or "no oil" rule out.
func DeniedTreatments(text string, codes []string) []string {
	var denied []string
	for _, phrase := range denial.FindAllString(text, -1) {
		if strings.Contains(strings.ToLower(phrase), "oil") {
			denied = append(denied, "O")
		} else {
			denied = append(denied, "H", "FH", "HP", "U") // healing and diffusion need heat too
		}
	}
	return slices.DeleteFunc(slices.Clone(codes), func(code string) bool { return !slices.Contains(denied, code) })
}

// RulesOutOneTreatment reports whether a text says only "no heat", "no oil" or the like, which is less than "untreated".
func RulesOutOneTreatment(text string) bool {
	rest := WithoutDenials(text)
	found, err := treatments().read(rest, "a treatment")
	return rest != text && err == nil && len(found) == 0 && !HasDegree(rest)
}

// HasDegree reports whether a text says how strong a treatment is, which the ledger cannot record.
func HasDegree(text string) bool { return degree.MatchString(text) }

// HasHeavyResidue reports whether a text has a grade such as H(c), which means heat and perhaps more.
func HasHeavyResidue(text string) bool { return heavyResidue.MatchString(text) }
