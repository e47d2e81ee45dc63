package declaration

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Line is an item, or several equal ones.
type Line struct {
	Numbers   []int    `json:"numbers"` // of the invoice's lines, or else the line's own
	Items     []string `json:"items"`   // labels
	Name      string   `json:"name,omitempty"`
	What      string   `json:"what"` // each item
	HSCode    Given    `json:"hs_code,omitzero"`
	MadeIn    Given    `json:"made_in,omitzero"`
	Count     uint64   `json:"count,omitempty"` // absent for bulk
	Estimated bool     `json:"count_estimated,omitempty"`
	Mass      Mass     `json:"mass"`

	matter rules.Matter // of the first item
	first  *Item
	names  []string // of each part, and then the numbers of a piece
	terse  []string // of each part, without saying that a weight is unknown
}

// Given is a value that the record, the declarant or both give.
type Given struct {
	Recorded string `json:"recorded,omitempty"`
	Own      string `json:"own_word,omitempty"`
}

// Value prefers the declarant's word.
func (s Given) Value() string { return cmp.Or(s.Own, s.Recorded) }

// Differs reports whether the declarant contradicts the record. More digits of a tariff code do not.
func (s Given) Differs() bool { return s.Own != "" && !strings.HasPrefix(s.Own, s.Recorded) }

// text marks the declarant's word, and never hides a recorded value behind it.
func (s Given) text(format func(string) string) string {
	switch {
	case s.Value() == "":
		return "Not given"
	case s.Differs():
		return format(s.Own) + ownMark + "; recorded: " + format(s.Recorded)
	case s.Value() != s.Recorded:
		return format(s.Own) + ownMark
	}
	return format(s.Recorded)
}

// groupLines joins equal items, and gives each item the number of its line.
func groupLines(items []*Item, to Destination) (lines []*Line) {
	numbered := !slices.ContainsFunc(items, func(i *Item) bool { return i.Own.Line <= 0 })
	if numbered {
		items = slices.SortedStableFunc(slices.Values(items), func(a, b *Item) int { return cmp.Compare(a.Own.Line, b.Own.Line) })
	}
	type candidate struct {
		position int
		masses   []uint64
	}
	alike := map[[sha256.Size]byte][]candidate{}
	namesakes := map[[2]string]int{}
	for _, item := range items {
		namesakes[[2]string{item.asLine.Name, item.asLine.What}]++
	}
	place := func(l *Line) (position int) {
		if namesakes[[2]string{l.Name, l.What}] > 1 { // else it needs no key, which is slow
			key, masses := l.key(to)
			for _, c := range alike[key] {
				if slices.EqualFunc(c.masses, masses, weighAlike) {
					return c.position
				}
			}
			alike[key] = append(alike[key], candidate{len(lines) + 1, masses})
		}
		lines = append(lines, l)
		return len(lines)
	}
	for _, item := range items {
		position := place(item.asLine)
		if item.line = position; numbered {
			item.line = item.Own.Line
		}
		item.numbered = to != ""
		lines[position-1].add(item)
	}
	return lines
}

// weighAlike ignores what dividing a lot leaves over. Rounding first would part masses on both sides of a step.
func weighAlike(a, b uint64) bool {
	const slack = 10 // micrograms
	return max(a, b)-min(a, b) <= slack && (a == 0) == (b == 0)
}

func newLine(item *Item) *Line {
	s := item.goods
	parts, terse := make([]string, len(s.Parts)), make([]string, len(s.Parts))
	for _, m := range item.Materials { // every part has at least one
		parts[m.part] = m.Part
	}
	for n, p := range s.Parts {
		parts[n] += telling.NatureMark(p)
		terse[n] = parts[n]
		if p.Matter.Mass == 0 {
			terse[n] = unweighedName(s, p) + telling.NatureMark(p)
		}
	}
	if s.Matter.Form == custodyv1.Form_FORM_PIECE {
		parts = append(parts, telling.NumbersOf(s.Numbers)...)
	}
	return &Line{
		Name: item.Own.Name, What: strings.Join(parts, "; "), matter: s.Matter, first: item, names: parts, terse: terse,
		HSCode: Given{s.HSCode, item.Own.HSCode}, MadeIn: Given{s.MadeIn, item.Own.MadeIn},
		Estimated: s.Matter.CountBasis == custodyv1.CountBasis_COUNT_BASIS_ESTIMATED,
	}
}

// key covers all that the document says of a line of one item, so that it holds for each item with that key and
// like masses.
func (l *Line) key(to Destination) (key [sha256.Size]byte, masses []uint64) {
	item := l.first
	text := fmt.Appendln(nil, l.Name, l.What, l.HSCode, l.MadeIn, item.Count, item.Portion, item.route, item.printedCauses(to), item.gaps)
	type share struct {
		text string
		mass uint64
	}
	shares := make([]share, len(item.Materials))
	for i, m := range item.Materials {
		shares[i] = share{fmt.Sprintln(m.part, sourceOf(m), m.owners, m.route.Own), m.Mass.Micrograms}
	}
	slices.SortStableFunc(shares, func(a, b share) int { return strings.Compare(a.text, b.text) })
	masses = append(masses, item.Mass.Micrograms)
	for _, s := range shares {
		text, masses = append(text, s.text...), append(masses, s.mass)
	}
	if l.matter.Form != custodyv1.Form_FORM_PIECE && l.matter.Form != custodyv1.Form_FORM_SINGLE || item.Count > 1 {
		text = append(text, item.ID...) // a lot has a line of its own
	}
	return sha256.Sum256(text), masses
}

func (l *Line) add(item *Item) {
	if n := len(l.Numbers); n == 0 || l.Numbers[n-1] != item.line {
		l.Numbers = append(l.Numbers, item.line)
	}
	l.Items = append(l.Items, item.Label)
	l.Mass.add(item.Mass, l.matter.Material)
	if l.matter.Form != custodyv1.Form_FORM_BULK {
		l.Count += uint64(max(item.Count, 1))
	}
}

// NumbersText returns the line's numbers as ranges.
func (l *Line) NumbersText() string { return numberRanges(l.Numbers) }

// ItemsText returns the labels as ranges.
func (l *Line) ItemsText() string {
	if l.first.Own.Stock == "" && len(l.Items) > 1 {
		return words.Some(l.Items, 2, "and") + "; the workbook lists all" // they are ids
	}
	return labelRanges(l.Items)
}

// TariffText returns the tariff code with its dots, such as 7113.19.
func (l *Line) TariffText() string {
	return l.HSCode.text(func(code string) string {
		if len(code) < 6 || strings.Trim(code, "0123456789") != "" {
			return code
		}
		return words.Join(".", code[:4], code[4:6], code[6:])
	})
}

// MadeInText returns the country of manufacture. Without one, it names the countries of any recorded work: that may
// have been the manufacture, but also the cutting of a stone or a repair.
func (l *Line) MadeInText() string {
	if worked := l.first.Route.ProcessedIn; l.MadeIn.Value() == "" && len(worked) > 0 {
		return "Not declared; some work was done in " + inWords.Countries(strings.Join(worked, " "), "and")
	}
	return l.MadeIn.text(telling.Country)
}

// Quantity returns the count, or "Bulk".
func (l *Line) Quantity() string {
	switch {
	case l.Count == 0:
		return "Bulk"
	case l.Estimated:
		return fmt.Sprint("About ", l.Count)
	}
	return fmt.Sprint(l.Count)
}

// Manufactured is false for rough stones, which have no country of manufacture.
func (l *Line) Manufactured() bool { return l.matter.Stage != custodyv1.Stage_STAGE_ROUGH }

// TariffMisfits reports whether the declarant's code is plainly for other goods: jewelry for loose stones, loose
// materials for jewelry, silver for gold, or industrial stones for gems.
func (l *Line) TariffMisfits() bool { return l.first.tariffMisfits() }

func (item *Item) tariffMisfits() bool {
	code := item.Own.HSCode
	has := func(metals ...string) bool {
		return slices.ContainsFunc(item.Materials, func(m *Material) bool {
			return !m.Alloying && slices.Contains(metals, strings.TrimPrefix(m.Code, "metal/"))
		})
	}
	silver, other := has("silver"), has("gold", "platinum", "palladium")
	switch {
	case code == "":
		return false
	case strings.HasPrefix(code, "711311") && other && !silver, strings.HasPrefix(code, "711319") && silver && !other:
		return true
	case item.summary().Matter.Form == custodyv1.Form_FORM_PIECE:
		return code >= "7102" && code < "7112" // strung pearls and scrap have codes outside this range
	}
	return item.summary().Parts[0].ContradictsTariff(code)
}

// TariffWaivesStatement reports whether the line would need a statement at a destination, but for its tariff code.
func (l *Line) TariffWaivesStatement(to Destination) bool {
	if len(l.first.statements) > 0 || l.HSCode.Value() == "" {
		return false
	}
	uncoded := *l.first.summary()
	uncoded.HSCode = ""
	return len(tradeform.KindsFor(string(to), &uncoded, "")) > 0
}
