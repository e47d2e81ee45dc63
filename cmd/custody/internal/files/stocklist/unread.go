package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// These match the words of a header, with spaces between.
var (
	countHeader = lazyregexp.New(`\b(pcs?|pieces?|qty|quantity|count|units|pairs|nos|on hand|in stock|stock level|balance|left|remaining)\b`)
	// notOfStock matches a header that counts something else.
	notOfStock = lazyregexp.New(`\b(variants?|images?|photos?|videos?|pictures?|reviews?|ratings?|views?|likes?|facets?|prongs?|order(ed)?|reorder|min(imum)?|max(imum)?|` +
		`moq|sold|sales|price|cost|incoming|committed|alert|threshold|days|size|length|width|mm|id|code|rank|position|sort)\b`)
	stateHeader  = lazyregexp.New(`\b(active|inactive|live|listed|for sale|sellable|salable|gone|archived|deleted|discontinued|retired|present|here|stocked|inventory|avail\w*)\b`)
	weightHeader = lazyregexp.New(`\b(w(ei)?g?h?ts?|grams?|dwt|carats?|cts?|ctw|tcw)\b`)
)

var (
	holdsCount     = concern{text: "may count the goods", meanings: []string{"in-stock", "pieces"}}
	holdsState     = concern{text: "may say whether you still have the goods", meanings: []string{"available", "sold"}}
	holdsWeight    = concern{text: "may be a weight", meanings: []string{"gross-weight", "metal-weight", "carat"}}
	holdsTreatment = concern{text: "may say that stones are treated", meanings: []string{"treatment"}}
	holdsNature    = concern{text: "may say whether stones are natural", meanings: []string{"nature", "is-lab-grown", "is-natural"}}
)

// checkUnreadColumns asks about each column that nothing reads, and that could change what is signed.
// Where nobody is asked, a warning names the column.
func (t *table) checkUnreadColumns() {
	p := t.list.Preview
	for _, c := range t.columns {
		key := ColumnKey(c.name())
		isAsked := slices.ContainsFunc(p.Questions, func(q *Question) bool { return q.Key == key })
		isRead := c.role.meaning != "" && t.goodsCount > 0 || c.field != nil || c.plays(sourceMeanings...) || c.saysAvailable || c.saysUnavailable
		needsNoQuestion := isRead || isAsked || c.ignored || c.preset != "" || c.filled == 0 || c.why != "" && c.isAside() || t.isExport()
		if needsNoQuestion {
			continue
		}
		k, example := t.mayHold(c)
		if example == "" {
			continue
		}
		q := &Question{Key: key, Header: c.name(), Optional: true}
		q.add(finding{k, example})
		p.Causes = append(p.Causes, &Cause{Question: q, Lines: c.filled, Examples: []Example{}})
		p.warn(Place{}, fmt.Sprintf("column %s is not read, and %s", quoted(c.name()), k.text), "")
	}
}

func (t *table) isExport() bool {
	return slices.ContainsFunc(t.columns, func(c *column) bool { return c.key == "ledgeritem" })
}

// mayHold returns what an unread column may give, and a cell that suggests it. The cell is "" if there is no such thing.
func (t *table) mayHold(c *column) (_ concern, example string) {
	header := strings.Join(roleHeaderWords(c.text), " ")
	first := func(fits func(string) bool) string {
		if at := slices.IndexFunc(c.samples, fits); at >= 0 {
			return c.samples[at]
		}
		return ""
	}
	isSeveral := func(text string) bool {
		count, err := parse.Count(text)
		return err == nil && count > 1
	}
	hasUnit := func(text string) bool {
		return len(text) < 20 && isMass(text) && strings.ContainsFunc(text, func(r rune) bool { return r > '9' })
	}
	isOther := c.isAboutOtherThings() || notOfStock.MatchString(header)
	isFlag := c.share(isYesNo) == 100
	hasCounts := t.byRole["quantity"] != nil || t.goodsCount == 0 && t.column("pieces") != nil
	mayHoldStates := func() bool {
		return stateHeader.MatchString(header) && c.share(isCount) < 100 && (!isFlag || c.filled < t.rowsCount || c.distinct() > 1)
	}
	mayHoldCounts := func() bool {
		return !hasCounts && c.hasUnknownWord(c.text) && c.share(isSmallCount) == 100 && slices.Contains(c.samples, "1") && !c.countsRows()
	}
	mayHoldOnlyWeights := func() bool {
		return t.goodsCount > 0 && c.share(mayBeGrams) >= 80 && t.byRole["gross-weight"] == nil &&
			t.byRole["metal-weight"] == nil && t.byRole["weight"] == nil
	}
	switch {
	case c.topics.Has(parse.Treatment) && !c.topics.Has(parse.Affirms) && t.goodsCount > 0:
		return holdsTreatment, first(func(text string) bool { return isYes(text) || !isYesNo(text) })
	case c.topics.Has(parse.Growth) && t.goodsCount > 0:
		return holdsNature, c.samples[0]
	case isOther:
	case mayHoldStates():
		return holdsState, cmp.Or(first(func(text string) bool { return text != c.samples[0] }), c.samples[0])
	case countHeader.MatchString(header) && c.share(isCount) >= 80,
		mayHoldCounts():
		return holdsCount, first(isSeveral)
	case mayHoldOnlyWeights(),
		c.share(hasUnit) >= 50 && t.goodsCount > 0, weightHeader.MatchString(header) && c.share(isMass) >= 50 && t.goodsCount > 0:
		return holdsWeight, c.samples[0]
	}
	return concern{}, ""
}

var mayBeGrams = lazyregexp.New(`^\d{0,2}[.,]\d{1,3}$`).MatchString

var isCount = readBy(parse.Count)

func isSmallCount(text string) bool { return len(text) < 3 && isCount(text) }
