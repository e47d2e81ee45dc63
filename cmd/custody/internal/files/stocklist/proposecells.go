package stocklist

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// This file corrects the uses that headers suggest by what the cells hold.

// headerSays reports whether any word of the header has one of the meanings in roles.txt, such as "+carat".
func (c *column) headerSays(meanings ...string) bool {
	_, parts := roleWords()
	return slices.ContainsFunc(roleHeaderWords(c.text), func(word string) bool { return slices.Contains(meanings, parts[word]) })
}

var moneyHeader = lazyregexp.New(`price|cost|rate|amount|amt|value|perct`)

func (c *column) holdsCarats() bool {
	isKarat := func(text string) bool { return isGoldKarat(strings.TrimSuffix(text, ".0")) }
	return c.headerSays("+carat") && c.currency == "" && !moneyHeader.MatchString(c.key) && c.share(isWeight) >= 80 && c.share(isKarat) < 100
}

// isCountryName leaves out codes, which look like grades.
func isCountryName(text string) bool {
	countries, err := parse.Countries(text)
	return len(text) > 3 && err == nil && len(countries) > 0
}

// hasUnreadCountries reports whether a column without a known header has countries that may be origins.
func (c *column) hasUnreadCountries() bool {
	return c.field == nil && c.role.meaning == "" && (!c.isAside() || c.headerSays("+origin")) && c.share(isCountryName) >= 60
}

// checkProposal returns the use, or another one if the column's cells speak against it.
func (t *guess) checkProposal(c *column, use ColumnUse) ColumnUse {
	isAddress := func(text string) bool { return parse.Link(text) && !strings.Contains(text, " ") }
	hasBetterRival := func() bool {
		return use.Meaning == "origin" && c.share(readBy(parse.Countries)) == 0 && c.share(isNature) == 0 &&
			slices.ContainsFunc(t.columns, (*column).hasUnreadCountries)
	}
	isOnlyWeight := func() bool {
		return t.column("carat") == nil && t.byRole["carat"] == nil && !hasDigit(c.text) && c.holdsCarats()
	}
	switch {
	case t.stated(c) != "" || c.preset != "":
	case use.Meaning != "report" && c.share(isAddress) > 50:
		return ColumnUse{Meaning: "note"}
	case hasBetterRival():
		return ColumnUse{Meaning: "note"}
	case use.Meaning != "note":
	case c.headerSays("+origin") && c.hasUnreadCountries():
		return ColumnUse{Meaning: "origin"}
	case isOnlyWeight():
		return ColumnUse{Meaning: "carat"}
	}
	return use
}

var numberedHeader = lazyregexp.New(`^(\D*)(\d{1,2})(\D*)$`)

// proposeNumberedGroups makes stone groups of unread columns whose headers differ only in a number, such as
// "part.0.type" and "part.1.type". Some of these columns must name stones, and some must have carats.
func (t *guess) proposeNumberedGroups(uses map[int]ColumnUse) {
	// Collect each series of columns, and name the groups in the order of their numbers' appearance.
	series := map[string][]*column{}
	groups := map[*column]string{}
	var numbers []string
	for _, c := range t.columns {
		match := numberedHeader.FindStringSubmatch(c.text)
		meaning := uses[c.number].Meaning
		isTaken := match == nil || t.stated(c) != "" || c.preset != "" || meaning != "note" && meaning != "" && meaning != "materials"
		if isTaken {
			continue
		}
		if !slices.Contains(numbers, match[2]) {
			numbers = append(numbers, match[2])
		}
		key := match[1] + "#" + match[3]
		series[key], groups[c] = append(series[key], c), strconv.Itoa(slices.Index(numbers, match[2])+1)
	}

	// A meaning is proposed only if exactly one series fits it.
	fitting := map[string][][]*column{}
	for _, columns := range series {
		if meaning := meaningOfSeries(columns); meaning != "" && len(columns) > 1 {
			fitting[meaning] = append(fitting[meaning], columns)
		}
	}
	if len(fitting["stones"]) != 1 || len(fitting["carat"]) != 1 {
		return
	}
	for meaning, found := range fitting {
		if len(found) > 1 {
			continue
		}
		for _, c := range found[0] {
			uses[c.number] = ColumnUse{Meaning: meaning, Group: groups[c]}
		}
	}
}

// meaningOfSeries returns what columns with like headers say of stones, judged by all their cells together, or "".
func meaningOfSeries(columns []*column) string {
	all := &column{header: columns[0].header, text: columns[0].text}
	for _, c := range columns {
		all.samples = append(all.samples, c.samples...)
	}
	switch {
	case all.holdsCarats():
		return "carat"
	case all.headerSays("+count") && !moneyHeader.MatchString(all.key) && all.share(isCount) >= 80:
		return "pieces"
	case all.headerSays("+shape"):
		return "shape"
	case all.headerSays("+origin") && all.share(isCountryName) >= 60:
		return "origin"
	case all.share(func(text string) bool { return parse.Stones(text) != nil }) >= 20:
		return "stones"
	}
	return ""
}

// listsMaterials reports whether the cells of a column without a known header are nothing but materials.
func (c *column) listsMaterials() bool {
	isListing := func(sentence string) bool {
		st := parse.ReadStatement(sentence)
		return st.Listing && st.Hedged == nil
	}
	mayList := c.role.meaning == "" && !c.isCommon() && !ofLooks.MatchString(c.key) && len(c.samples) > 2
	return mayList && c.share(func(text string) bool {
		return strings.ContainsFunc(text, unicode.IsLetter) && !parse.Link(text) && slices.ContainsFunc(parse.Sentences(plainText(text)), isListing)
	}) >= 80
}
