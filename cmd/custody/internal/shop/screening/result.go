package screening

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Screening is the result for several items.
type Screening struct {
	Rules    string               `json:"policy"`
	Lists    []string             `json:"lists"` // each with its date
	Totals   ScreeningTotals      `json:"totals"`
	Caveat   string               `json:"caveat,omitempty"` // about incomplete lists
	Concerns []stock.ConcernGroup `json:"concerns"`         // stops and warnings
	Causes   []*ScreenCause       `json:"causes"`           // the worst first, then the largest
	// Matches are those of the partners and of the goods' names. Partners' decided matches are among them.
	Matches []screen.Match `json:"matches"`
	Items   []ScreenedItem `json:"items"`
	Note    string         `json:"note"`
	// Omitted has the items that were not screened. They are in no total.
	Omitted records.Omissions `json:"omitted,omitempty"`
	// Reviewed is the rule file's review date, if it has one.
	Reviewed string `json:"reviewed,omitempty"`
	// RulesOmit is what the rule file says that it does not cover.
	RulesOmit string `json:"rules_omit,omitempty"`
	// NotCovered names the materials that no rule covers.
	NotCovered []string `json:"not_covered,omitempty"`
	// Unconfirmed has a clause for each rule behind Causes that could not be confirmed at a source.
	Unconfirmed []string `json:"unconfirmed,omitempty"`
	// LacksLateNews means that the record of an item does.
	LacksLateNews bool `json:"lacks_late_news,omitempty"`
}

// ScreeningTotals counts items by verdict.
type ScreeningTotals struct {
	Items        int `json:"items"`
	Clear        int `json:"clear"`
	Undetermined int `json:"undetermined"`
	Flagged      int `json:"flagged"`
	// WorseLoose counts the pieces with a stone whose verdict would be worse if it were loose.
	WorseLoose int `json:"worse_while_loose,omitzero"`
	// ClearWithWarning counts the clear items that have a warning, such as a corrected origin.
	ClearWithWarning int `json:"clear_with_warning,omitzero"`
}

func (t ScreeningTotals) String() string {
	text := fmt.Sprintf("%s: %d flagged, %d undetermined, %d clear.", telling.Count(t.Items, "item"), t.Flagged, t.Undetermined, t.Clear)
	if t.ClearWithWarning > 0 {
		text += fmt.Sprintf(" Clear, but with a warning: %d.", t.ClearWithWarning)
	}
	if t.WorseLoose > 0 {
		text += " That is as jewelry: " + telling.Count(t.WorseLoose, "piece") + " would be flagged or undetermined if a stone was imported loose, so find that out."
	}
	return text
}

// ScreenedItem is the result for one item.
type ScreenedItem struct {
	Label string `json:"label"`
	// Offered is the part of a parcel that is offered to the business. Its verdict is that of the parcel.
	Offered string `json:"offered,omitempty"`
	*screen.Report

	position int // among the chosen items, omitted ones included
}

// IfLoose returns the caveat on the verdict of a piece whose stones would have a worse one by themselves.
func (i ScreenedItem) IfLoose() string {
	if i.Loose <= i.Verdict {
		return ""
	}
	return "That is as jewelry; it is " + i.Loose.String() + " if a stone was imported loose."
}

// Origin says where each material came from, and who says so.
func (i ScreenedItem) Origin() []string {
	return i.origin(func(c screen.ReportComponent) string { return c.What })
}

// OriginForPeople is Origin with grams as on a price tag.
func (i ScreenedItem) OriginForPeople() []string { return i.origin(withTagWeight) }

// withTagWeight names a component as its What does, with the grams of a metal rounded.
func withTagWeight(c screen.ReportComponent) string {
	if c.MetalMicrograms == 0 {
		return c.What
	}
	return c.Material + ", " + format.Weight(c.MetalMicrograms, custodyv1.Material_MATERIAL_METAL)
}

func (i ScreenedItem) origin(what func(screen.ReportComponent) string) (origins []string) {
	for _, c := range i.Components {
		origin := ": " + c.OriginText()
		if c.Unknown || c.OfAlloy {
			origin = ": origin " + c.OriginText()
		}
		if i.Offered != "" { // What has the recorded weight of the whole item
			origins = words.AppendOnce(origins, c.Material+origin)
		} else {
			origins = append(origins, what(c)+origin)
		}
	}
	if i.Offered != "" && len(origins) > 0 {
		origins[0] = "the " + i.Offered + " offered, out of a parcel of " + origins[0]
	}
	return origins
}

// ScreenCause is one reason why items are not clear.
type ScreenCause struct {
	Verdict screen.Verdict `json:"verdict"`
	Text    string         `json:"text"`
	Rules   []string       `json:"rules,omitempty"` // their ids
	Items   []string       `json:"items"`           // their labels

	// Because is the reason that the first of Rules gives.
	Because string `json:"-"`
	// Lead and Loose are those of a screen.ReportReason.
	Lead  string `json:"-"`
	Loose bool   `json:"-"`
	// Materials names the parts of Items that have the cause.
	Materials []string `json:"-"`

	isConcern bool
}

// RuleCauses returns the causes that are not among Concerns.
func (r *Screening) RuleCauses() []*ScreenCause {
	return slices.DeleteFunc(slices.Clone(r.Causes), func(c *ScreenCause) bool { return c.isConcern })
}

func (c *ScreenCause) String() string {
	if len(c.Rules) == 0 {
		return c.Text
	}
	return c.Text + " (" + strings.Join(c.Rules, ", ") + ")"
}

// Some names the first items.
func (c *ScreenCause) Some() string { return words.Some(c.Items, 12, "and") }

// Title returns the name of the rule file with its review date.
func (r *Screening) Title() string { return r.TitleWith(r.Reviewed) }

// TitleWith is Title with another wording of the review date.
func (r *Screening) TitleWith(reviewed string) string { return screen.Title(r.Rules, reviewed) }

// Limits returns RulesOmit, NotCovered and Unconfirmed as sentences.
func (r *Screening) Limits() (sentences []string) {
	if r.RulesOmit != "" {
		sentences = append(sentences, screen.Omitted(r.RulesOmit))
	}
	if len(r.NotCovered) > 0 {
		sentences = append(sentences, "No rule covers this: "+telling.List(r.NotCovered, "and")+".")
	}
	for _, text := range r.Unconfirmed {
		sentences = append(sentences, "Unconfirmed: "+text+".")
	}
	if r.LacksLateNews {
		sentences = append(sentences, "The record of some goods is not complete. "+telling.LacksLateNews)
	}
	return sentences
}

// Summarize adds up the results of items, and compares further names with the lists.
func Summarize(with *Screener, items []ScreenedItem, names []string) *Screening {
	t := newTally(with, names)
	for _, item := range items {
		t.add(item)
	}
	return t.result(items)
}

// tally builds a Screening without keeping the items' reports.
type tally struct {
	byRule bool // items share a cause only if the same rule finds it first
	*Screening
	lists   *screen.Watchlist
	names   []string
	causes  map[causeKey]*ScreenCause
	adverse []labeledConcerns
}

type causeKey struct {
	verdict    screen.Verdict
	text, rule string
}

type labeledConcerns struct {
	label    string
	concerns []telling.Concern
}

func newTally(with *Screener, names []string) *tally {
	return &tally{lists: with.Lists, names: names, causes: map[causeKey]*ScreenCause{}, Screening: &Screening{
		Rules: with.Policy.Name, Reviewed: with.Policy.Reviewed, Lists: append([]string{}, with.Lists.Lists()...),
		Note: with.Note(), Causes: []*ScreenCause{}, Caveat: with.Lists.Caveat(), RulesOmit: with.Policy.NotCovered,
	}}
}

func (t *tally) add(item ScreenedItem) {
	t.Totals.add(item.Report)
	t.LacksLateNews = t.LacksLateNews || item.LacksLateNews
	firstRule := map[causeKey]string{}
	for _, reason := range item.mainReasons() {
		key := causeKey{verdict: reason.Verdict, text: reason.Cause()}
		if t.byRule {
			firstRule[key] = cmp.Or(firstRule[key], reason.Rule)
			key.rule = firstRule[key]
		}
		if t.causes[key] == nil {
			t.causes[key] = &ScreenCause{
				Verdict: key.verdict, Text: key.text, Because: reason.Because, Lead: reason.Lead, Loose: reason.Loose, isConcern: reason.BadNews,
			}
			t.Causes = append(t.Causes, t.causes[key])
		}
		t.causes[key].add(item.Label, reason.Rule)
		for _, c := range item.Components {
			if slices.ContainsFunc(c.Reasons, func(r screen.ReportReason) bool { return r.Cause() == key.text }) {
				t.causes[key].Materials = words.AppendOnce(t.causes[key].Materials, c.Material)
			}
		}
		if reason.Unconfirmed != "" {
			t.Unconfirmed = words.AppendOnce(t.Unconfirmed, reason.Unconfirmed+" ("+reason.Rule+")")
		}
	}
	for _, c := range item.Components {
		if c.NoRule {
			t.NotCovered = words.AppendOnce(t.NotCovered, c.Material)
		}
	}
	t.names = append(t.names, item.MatchedNames()...)
	t.adverse = append(t.adverse, labeledConcerns{item.Label, item.Adverse()})
}

func (t *tally) result(items []ScreenedItem) *Screening {
	t.Items = items
	slices.Sort(t.NotCovered)
	slices.SortStableFunc(t.Causes, func(a, b *ScreenCause) int {
		return cmp.Or(cmp.Compare(b.Verdict, a.Verdict), len(b.Items)-len(a.Items))
	})
	t.Concerns = stock.GroupConcerns(t.adverse, func(l labeledConcerns) (string, []telling.Concern) { return l.label, l.concerns })
	t.Matches = t.lists.CheckAll(t.names)
	return t.Screening
}

func (t *ScreeningTotals) add(r *screen.Report) {
	t.Items++
	switch r.Verdict {
	case screen.Clear:
		t.Clear++
		t.ClearWithWarning += min(len(r.Adverse()), 1)
	case screen.Undetermined:
		t.Undetermined++
	case screen.Flagged:
		t.Flagged++
	}
	if r.Loose > r.Verdict {
		t.WorseLoose++
	}
}

func (c *ScreenCause) add(label, rule string) {
	if len(c.Items) == 0 || c.Items[len(c.Items)-1] != label {
		c.Items = append(c.Items, label)
	}
	if rule != "" && !slices.Contains(c.Rules, rule) {
		c.Rules = append(c.Rules, rule)
	}
}

// mainReasons leaves out what is merely unknown about an item that is flagged anyway.
func (i ScreenedItem) mainReasons() (reasons []screen.ReportReason) {
	for _, c := range i.Components {
		reasons = append(reasons, c.Reasons...)
	}
	flags := func(r screen.ReportReason) bool { return r.Verdict == screen.Flagged }
	if i.Verdict == screen.Flagged && slices.ContainsFunc(reasons, flags) {
		return slices.DeleteFunc(reasons, func(r screen.ReportReason) bool { return !flags(r) && !r.BadNews })
	}
	// A gap that the piece has anyway is not repeated for its stones.
	causes := map[string]bool{}
	for _, r := range reasons {
		causes[r.Cause()] = true
	}
	return slices.DeleteFunc(reasons, func(r screen.ReportReason) bool { return r.Loose && r.Rule == "" && causes[r.Why[len(r.Why)-1]] })
}
