package shop

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// shownValues are the values that Fix a mistake has shown, in karats and with weights rounded in the shop's unit.
// The form carries them, so that a value that the person leaves as shown is never taken for a change.
type shownValues struct{ url.Values }

// exactPrefix starts the key under which shownValues has an origin with the exact weights of its shares.
const exactPrefix = "exact "

// show returns a recorded value in the shop's words, and remembers it.
func (s shownValues) show(name, recorded string, unit telling.Tag) string {
	text := recorded
	switch withoutLine(name) {
	case "material":
		text = inKarats(recorded)
	case "weight":
		text = roundedWeight(recorded, unit)
	case "origin":
		if shares := sharesIn(recorded); shares != nil {
			s.Set(exactPrefix+name, recorded)
			for i := range shares {
				shares[i].weight = roundedWeight(shares[i].weight, unit)
			}
			text = shares.String()
		}
	}
	if text = words.OneLine(text); text != "" {
		s.Set(name, text)
	}
	return text
}

// change returns the value to fix, given what a field holds now. isChanged is false if the field says what was shown.
func (s shownValues) change(name, typed string) (value string, isChanged bool) {
	shown := s.Get(name)
	if withoutLine(name) == "weight" && strings.HasSuffix(shown, "ct") {
		typed = inCarats(typed)
	}
	switch kind := withoutLine(name); {
	case typed == shown, kind == "weight" && isSameWeight(typed, shown):
		return "", false
	case kind == "origin" && s.Has(exactPrefix+name):
		if shares := sharesIn(typed); shares != nil {
			return shares.unrounded(sharesIn(shown), sharesIn(s.Get(exactPrefix+name))).String(), true
		}
	}
	return typed, true
}

// withoutLine returns "weight" for both "2.weight" and "weight".
func withoutLine(name string) string { return name[strings.LastIndex(name, ".")+1:] }

// inKarats writes "gold 585" as "14K gold". Another stamp of the same karat, such as 583, stays as it is, because the
// karat would be read back as 585.
func inKarats(material string) string {
	stamp, isGold := strings.CutPrefix(material, "gold ")
	thousandths, err := strconv.ParseUint(stamp, 10, 16)
	karats := strconv.Itoa(telling.Karats[thousandths])
	if !isGold || err != nil || thousandths == 0 || uint64(parse.Karat(karats)) != thousandths*10 {
		return material
	}
	return karats + "K gold"
}

// roundedWeight writes a weight as the rest of the app does. Carats stay carats.
func roundedWeight(exact string, unit telling.Tag) string {
	mass, err := typedgoods.Weighed(exact)
	if err != nil {
		return exact
	}
	return unit.Weight(mass.Micrograms, materialWeighedIn(mass.Unit), 1)
}

func materialWeighedIn(unit custodyv1.Unit) custodyv1.Material {
	if unit == custodyv1.Unit_UNIT_CARAT {
		return custodyv1.Material_MATERIAL_GEM
	}
	return custodyv1.Material_MATERIAL_METAL
}

// microgramsIn returns 0 for a text that is no weight.
func microgramsIn(weight string) uint64 {
	mass, _ := typedgoods.Weighed(weight)
	return mass.GetMicrograms()
}

func isSameWeight(a, b string) bool {
	return microgramsIn(a) != 0 && microgramsIn(a) == microgramsIn(b)
}

// originShares are the parts of a mixed origin, which is typed as "unknown: 5.77 dwt, recycled: 2.31 dwt".
type originShares []originShare

type originShare struct{ place, weight string }

// sharesIn returns nil unless each part of an origin has a weight.
func sharesIn(origin string) (shares originShares) {
	for part := range strings.SplitSeq(origin, ",") {
		place, weight, _ := strings.Cut(part, ":")
		share := originShare{strings.TrimSpace(place), strings.TrimSpace(weight)}
		if microgramsIn(share.weight) == 0 {
			return nil
		}
		shares = append(shares, share)
	}
	return shares
}

func (shares originShares) String() string {
	texts := make([]string, len(shares))
	for i, share := range shares {
		texts[i] = share.place + ": " + share.weight
	}
	return strings.Join(texts, ", ")
}

func (shares originShares) micrograms() (sum uint64) {
	for _, share := range shares {
		sum += microgramsIn(share.weight)
	}
	return sum
}

// unrounded takes the rounding out of typed shares. shown and exact are the same shares, with and without rounding.
func (shares originShares) unrounded(shown, exact originShares) originShares {
	if len(shown) != len(exact) {
		return shares
	}

	// A weight that was left as shown gets its exact value back, even if its place was corrected.
	// Of several equal weights, the one with the same place is preferred.
	result, unused := slices.Clone(shares), slices.Clone(shown)
	isRestored := make([]bool, len(shares))
	for _, needsSamePlace := range []bool{true, false} {
		for i, share := range shares {
			at := slices.IndexFunc(unused, func(old originShare) bool {
				return isSameWeight(old.weight, share.weight) && (old.place == share.place || !needsSamePlace)
			})
			if at >= 0 && !isRestored[i] {
				result[i].weight = exact[at].weight
				unused[at] = originShare{}
				isRestored[i] = true
			}
		}
	}

	// Weights that add up to what was shown must add up to the exact total, so the first new weight takes the difference.
	// Each weight in another unit than grams may be off by a microgram.
	changed := slices.Index(isRestored, false)
	typedSum, shownSum := shares.micrograms(), shown.micrograms()
	keepsTotal := max(typedSum, shownSum)-min(typedSum, shownSum) <= uint64(len(shares)+len(shown))
	if changed < 0 || !keepsTotal {
		return result
	}
	if others := result.micrograms() - microgramsIn(result[changed].weight); others < exact.micrograms() {
		result[changed].weight = typedgoods.ExactWeight(exact.micrograms()-others, custodyv1.Material_MATERIAL_METAL)
	}
	return result
}
