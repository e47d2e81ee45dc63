package typedgoods

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	plainMass     = lazyregexp.New(`(\d+(?:\.\d+|,\d\d?)?) ?(g|gr|grams?|kg|mg|ozt|dwt)\b`)
	plainKarat    = lazyregexp.New(`(\d+) ?(?:k|kt|ct|karat|carat)\b`)
	plainFineness = lazyregexp.New(`\d{3}\b`)
	symbols       = map[string]string{"au": "gold", "ag": "silver", "pt": "platinum", "pd": "palladium", "sterling": "silver"}
	colours       = []string{"white", "yellow", "rose", "red", "pink"}
)

// keyed turns the words of a line that have no key, "gold 18k 4.2g", into alloy and mass.
// A metal without any fineness becomes metal=.
func keyed(line string) (fields []string, err error) {
	var plain []string
	for _, word := range strings.Fields(line) {
		if strings.Contains(word, "=") {
			fields = append(fields, word)
		} else {
			plain = append(plain, word)
		}
	}
	if plain == nil {
		return fields, nil
	}
	rest := strings.ToLower(strings.Join(plain, " "))
	take := func(pattern *lazyregexp.Regexp) []string {
		m := pattern.FindStringSubmatch(rest)
		if m != nil {
			rest = strings.Replace(rest, m[0], " ", 1)
		}
		return m
	}
	if m := take(plainMass); m != nil {
		if strings.HasPrefix(m[2], "gr") {
			m[2] = "g"
		}
		fields = append(fields, "mass="+strings.Replace(m[1], ",", ".", 1)+m[2])
	}
	var metals []string
	fineness := ""
	karatTyped := plainKarat.MatchString(rest)
	if m := take(plainKarat); m != nil {
		metals, fineness = []string{"gold"}, strings.TrimPrefix(FinenessText(parse.Karat(m[1])), "0")
	} else if m := take(plainFineness); m != nil {
		fineness = m[0]
	} else if strings.Contains(rest, "sterling") {
		fineness = "925"
	}
	for _, word := range strings.Fields(strings.ReplaceAll(rest, ",", " ")) {
		if !slices.Contains(colours, word) {
			metals = append(metals, cmp.Or(symbols[word], word))
		}
	}
	metals = slices.Compact(metals)
	if len(metals) == 1 && fineness == "" && !karatTyped && slices.Contains(words.All[custodyv1.Metal](), metals[0]) {
		return append(fields, "metal="+metals[0]), nil
	}
	if len(metals) != 1 || fineness == "" {
		return nil, fmt.Errorf("%q: expected key=value, or a metal with its fineness and weight, such as 'gold 18k 4.2g' or 'platinum 950 6g'", strings.Join(plain, " "))
	}
	return append(fields, "alloy="+metals[0]+fineness), nil
}

func FinenessText(permyriad uint32) string {
	return strings.TrimSuffix(fmt.Sprintf("%d.%d", permyriad/10, permyriad%10), ".0")
}
