package format

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const clarityPattern = `(?:FL|IF|VVS[12]?|VS[12]?|SI[123]?|I[123])`

var (
	namedCarats  = lazyregexp.New(`(?i)(?:(\d+)[ -])??(?:(\d+)/(\d+)|(\d*[.,]\d+|\d+)) ?-?(ct ?t?w|cts?|ctdw|tcw|[td]?[td]w|carats?)\b`)
	namedGrades  = lazyregexp.New(`(?:\b([D-Z](?:[-/]?[D-Z])?)[ ,/-]{0,2}|\b)(` + clarityPattern + `(?:[-/]` + clarityPattern + `)?)\b`)
	namedColor   = lazyregexp.New(`\b([D-Z](?:[-/][D-Z])?) (?i:colou?r)\b|\b(?i:colou?r):? ([D-Z](?:[-/][D-Z])?)\b`)
	namedReport  = lazyregexp.New(`(?i)\b(?:GIA|IGI|HRD|AGS|GCAL|EGL)[ #:.-]*(?:no\.? ?)?((?:LG)?\d{6,})\b`)
	britishKarat = lazyregexp.New(`(?i)^(9|10|14|15|18|22|24) ?-?(ct|carat)$`)
)

// figuresHold checks the carats, grades and report numbers in the name of one piece. Where the record is silent they
// are the shop's word, unless a stone was put in later: the name may then be that of the stone that came out.
func figuresHold(name string, s *summary.Summary) bool {
	stones := telling.StonesOf(s)
	isPiece := s.Matter.Form == custodyv1.Form_FORM_PIECE
	reset := isPiece && slices.ContainsFunc(stones, func(p summary.Part) bool {
		return p.Line == 0 || slices.ContainsFunc(p.Chains, func(c summary.Chain) bool { return slices.Contains(c.Acquired, summary.Added) })
	})
	// holds reports whether a stone has one of the named values, or may have it.
	holds := func(named string, recorded func(summary.Part) string) bool {
		return named == "" || slices.ContainsFunc(stones, func(p summary.Part) bool {
			values := strings.Fields(recorded(p))
			return len(values) == 0 && !reset && p.Matter.Count <= largestCount(stones, recorded) ||
				slices.ContainsFunc(strings.Fields(named), func(v string) bool { return slices.Contains(values, v) })
		})
	}
	color := func(p summary.Part) string { return p.Description.GetColour() }
	clarity := func(p summary.Part) string { return p.Description.GetClarity() }
	for _, m := range namedGrades.FindAllStringSubmatch(name, -1) {
		namedColor, _ := parse.Colour(m[1]) // what is no grade claims nothing
		namedClarity, _ := parse.Clarity(m[2])
		if len(stones) > 0 && (!holds(namedColor, color) || !holds(namedClarity, clarity)) {
			return false
		}
	}
	for _, m := range namedColor.FindAllStringSubmatch(name, -1) {
		if named, _ := parse.Colour(m[1] + m[2]); len(stones) > 0 && !holds(named, color) {
			return false
		}
	}
	for _, m := range namedReport.FindAllStringSubmatch(name, -1) {
		if !holds(strings.ToUpper(m[1]), func(p summary.Part) string { return numbersOf(slices.Concat(p.Numbers, s.Numbers)) }) {
			return false
		}
	}
	unweighed := s.Matter.Incomplete || slices.ContainsFunc(stones, func(p summary.Part) bool { return p.Matter.Mass == 0 })
	for _, m := range namedCarats.FindAllStringSubmatch(name, -1) {
		if britishKarat.MatchString(m[0]) && len(telling.MetalsOf(s)) > 0 || unweighed && !reset {
			continue
		}
		carats, tolerance := caratsOf(m)
		if !slices.ContainsFunc(stoneWeights(stones), func(w float64) bool { return math.Abs(w-carats) <= tolerance }) {
			return false
		}
	}
	return true
}

// largestCount returns the most stones that a line without a value may have and still be the one that a name grades.
// Beside a graded center stone, ungraded accents do not excuse other grades.
func largestCount(stones []summary.Part, recorded func(summary.Part) string) uint32 {
	if slices.ContainsFunc(stones, func(p summary.Part) bool { return recorded(p) != "" }) {
		return 1
	}
	return math.MaxUint32
}

func numbersOf(ids []rules.OutsideID) (text string) {
	for _, id := range ids {
		text += strings.ToUpper(id.Number) + " "
	}
	return text
}

// caratsOf returns the weight in a match of namedCarats. Two decimals are exact. The trade rounds other figures: half
// a carat is 0.47 to 0.54 ct.
func caratsOf(m []string) (carats, tolerance float64) {
	number := func(text string) float64 {
		n, _ := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64) // 0 for ""
		return n
	}
	if m[4] == "" {
		carats = number(m[1]) + number(m[2])/max(number(m[3]), 1)
	} else if carats = number(m[4]); len(m[4])-strings.IndexAny(m[4]+".", ".,") > 2 {
		return carats, 0.0051
	}
	return carats, max(carats/10, 0.0051)
}

// stoneWeights returns what a name may mean, in carats: one stone, a line, all stones of a kind, or all stones.
func stoneWeights(stones []summary.Part) (weights []float64) {
	var total float64
	byKind := map[string]float64{}
	for _, p := range stones {
		carats := float64(p.Matter.Mass) / 200_000
		weights = append(weights, carats, carats/float64(max(p.Matter.Count, 1)))
		byKind[telling.Noun(rules.Matter{Material: p.Matter.Material, Species: p.Matter.Species})] += carats
		total += carats
	}
	for _, carats := range byKind {
		weights = append(weights, carats)
	}
	return append(weights, total)
}
