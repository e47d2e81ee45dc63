package telling

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// Route words a route: "processed in India; exported from India; passed through businesses in Belgium and India".
// It tells of a correction only if that took a country off the route.
func Route(r summary.Route) string {
	var list []string
	add := func(lead string, countries []string) {
		if len(countries) > 0 {
			list = append(list, lead+" "+Names{InWords: true}.Countries(joinWords(countries...), "and"))
		}
	}
	add("processed in", r.ProcessedIn)
	add("customs origin", r.CustomsOrigin)
	add("exported from", r.ExportedFrom)
	add("imported to", r.ImportedTo)
	add("passed through businesses in", r.Businesses)
	add("before a correction, the route named", formerRoute(r))
	return strings.Join(list, "; ")
}

// RouteWithoutBusinesses is like Route, but leaves out where the businesses were.
func RouteWithoutBusinesses(r summary.Route) string {
	r.Replaced = formerRoute(r)
	r.Businesses = nil
	return Route(r)
}

// formerRoute returns the replaced countries, or nil if the route still names them all.
func formerRoute(r summary.Route) []string {
	named := slices.Concat(r.ProcessedIn, r.CustomsOrigin, r.ExportedFrom, r.ImportedTo, r.Businesses)
	if slices.ContainsFunc(r.Replaced, func(country string) bool { return !slices.Contains(named, country) }) {
		return r.Replaced
	}
	return nil
}

// Month writes the month of a time in UTC: March 2026.
func Month(ms uint64) string { return time.UnixMilli(int64(ms)).UTC().Format("January 2006") }

// Gap words one of summary.Part.Gaps as a sentence.
func Gap(code string) string {
	switch code {
	case summary.GapOutside:
		return "For a time, the goods or what they were made of were outside the ledger."
	case summary.GapMissing:
		return "For a time, the goods or what they were made of were lost or stolen."
	}
	return "For a time, the record does not show who had the goods."
}

// Chain words the owners of a lot: earlier owners not recorded → a cutter in India → a retailer in Belgium.
func Chain(c summary.Chain) string {
	var steps []string
	if c.Gap {
		steps = append(steps, "earlier owners not recorded")
	}
	if len(c.Earlier.Owners) > 0 {
		steps = append(steps, EarlierOwners(c.Earlier))
	}
	if len(c.Pooled) > 0 {
		steps = append(steps, "before it was mixed: "+List(ownerNames(c.Pooled), "and"))
	}
	return strings.Join(append(steps, ownerNames(c.Owners)...), " → ")
}

// EarlierOwners words the owners before the first record: a miner in Botswana, then a cutter (according to a supplier).
func EarlierOwners(e summary.Earlier) string {
	if e.Unordered {
		return List(ownerNames(e.Owners), "and") + " (according to a supplier; order not known)"
	}
	return strings.Join(ownerNames(e.Owners), ", then ") + " (according to a supplier)"
}

func ownerNames(list []summary.Owner) (names []string) {
	for _, o := range list {
		name := vocabulary.WithArticle(cmp.Or(o.Role, "owner"))
		if o.Country != "" {
			name += " in " + inSentence(o.Country)
		}
		names = append(names, name)
	}
	return names
}

// What an output says if summary.Summary.EndsAtSale is set.
const (
	// EndsAtSale is for outputs that may rest on the proof alone.
	EndsAtSale = "The record ends at the change of owner. It does not show later thefts, holds, disputes or findings on treatments."
	// LaterTreatments is for outputs that have a node's later news.
	LaterTreatments = "Laboratory findings on treatments after the sale are not checked."
)

// NatureMark returns what follows a name that calls parts natural: " (nature disputed)" or "".
func NatureMark(parts ...summary.Part) string {
	if slices.ContainsFunc(parts, func(p summary.Part) bool { return p.NatureDisputed }) {
		return " (nature disputed)"
	}
	return ""
}
