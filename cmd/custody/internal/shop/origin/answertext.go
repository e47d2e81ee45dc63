package origin

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// labelsShown is how many stock numbers a group names.
const labelsShown = 5

// AnswerGroup is materials of which an answer says the same.
type AnswerGroup struct {
	Code      fault.Code // of a group that is withheld
	Text      string
	Materials []*Material
}

// String describes the group: "gold in 3 items: recycled".
func (g AnswerGroup) String() string {
	own, gone := g, g
	own.Materials = slices.DeleteFunc(slices.Clone(g.Materials), func(m *Material) bool { return m.Gone })
	gone.Materials = slices.DeleteFunc(slices.Clone(g.Materials), func(m *Material) bool { return !m.Gone })
	var here string
	if len(own.Materials) > 0 {
		here = fmt.Sprintf("%s (%s)", telling.Count(CountItems(own.Materials), "item"), words.Some(own.labels(), labelsShown, "and"))
	}
	where := words.Join(" and in ", here, words.After("what was sold or made of ", words.Some(gone.labels(), labelsShown, "and")))
	return g.Materials[0].Name + " in " + where + ": " + g.Text
}

func (g AnswerGroup) labels() (labels []string) {
	for _, m := range g.Materials {
		labels = append(labels, m.Stock)
	}
	return slices.Compact(labels)
}

// Verdict says what becomes of a group that is withheld.
func (g AnswerGroup) Verdict() string {
	if g.Code == SaysOwnName || g.Code == NameUnfit {
		return "Name withheld"
	}
	return "Not recorded"
}

type answerGroups struct {
	list  []AnswerGroup
	index map[[2]string]int
}

func (g *answerGroups) add(m *Material, code fault.Code, text string) {
	if g.index == nil {
		g.index = map[[2]string]int{}
	}
	key := [2]string{m.Name, text}
	if _, ok := g.index[key]; !ok {
		g.index[key] = len(g.list)
		g.list = append(g.list, AnswerGroup{Code: code, Text: text})
	}
	group := &g.list[g.index[key]]
	group.Materials = append(group.Materials, m)
}

// ChangeGroups returns the changes, by material and origin.
func (a *Answer) ChangeGroups() []AnswerGroup {
	var groups answerGroups
	for _, st := range a.Changes {
		groups.add(st.Material, "", st.Origin)
	}
	return groups.list
}

// WarningGroups returns the changes that differ from earlier documents, by material and warning.
func (a *Answer) WarningGroups() []AnswerGroup {
	var groups answerGroups
	for _, st := range a.Changes {
		for _, c := range st.Raises {
			groups.add(st.Material, ContraryFinding,
				telling.Clause(c.Concern)+". Once this is recorded, every buyer sees that warning")
		}
	}
	return groups.list
}

// Doubts returns what a person or a script must accept before CommitAnswer. After a refusal, call KeepRefused.
func (a *Answer) Doubts() (all []business.Warning) {
	if doubt := a.CuttingDoubt(); doubt != "" {
		all = append(all, business.Warning{Code: CuttingCountry, Message: doubt + " Ask the supplier which it means."})
	}
	for _, g := range a.WarningGroups() {
		all = append(all, business.Warning{Code: g.Code, Message: "Warning for " + g.String() + "."})
	}
	for _, unread := range a.Unread {
		all = append(all, unreadWarning(unread))
	}
	return all
}

// NatureUnknown reports whether the record leaves open what the group's stones are.
func (g AnswerGroup) NatureUnknown() bool { return g.Materials[0].nature == 0 }

// WithheldGroups returns what is withheld, by material and reason.
func (a *Answer) WithheldGroups() []AnswerGroup {
	var groups answerGroups
	for _, w := range a.Withheld {
		groups.add(w.Material, w.Code, w.Message)
	}
	return groups.list
}

// Sum adds up the results of one supplier's answers, which are in the order in which they were recorded.
func Sum(answers []*Answer) *Answer {
	sum := newAnswer(answers[0].Supplier)
	sum.Changes, sum.Withheld, sum.GoneItems = []*Statement{}, []Withheld{}, []string{}
	for _, a := range answers {
		sum.names = append(sum.names, a.names...)
		sum.Changes = append(sum.Changes, a.Changes...)
		sum.Withheld = append(sum.Withheld, a.Withheld...)
		sum.Errors = append(sum.Errors, a.Errors...)
		sum.Remarks = append(sum.Remarks, a.Remarks...)
		sum.Standing = append(sum.Standing, a.Standing...)
		sum.Unread = append(sum.Unread, a.Unread...)
		sum.Cutting = append(sum.Cutting, a.Cutting...)
		sum.GoneItems = append(sum.GoneItems, a.GoneItems...)
		sum.Unchanged += a.Unchanged
		sum.Unknown += a.Unknown
		sum.Gone += a.Gone
		sum.Recorded += a.Recorded
		sum.Sold += a.Sold
		sum.Contrary += a.Contrary
		sum.Open = a.Open // each answer counts all gaps that remain after it
	}
	return sum
}

// Counts sums the answer up, in materials.
func (a *Answer) Counts() string {
	gone := ""
	if a.Gone > 0 {
		gone = fmt.Sprintf("no longer in your stock from this supplier %d (%s)", a.Gone, words.Some(a.GoneItems, labelsShown, "and"))
	}
	return words.Join(", ", fmt.Sprintf("new %d, already recorded %d, supplier does not know %d", len(a.Changes), a.Unchanged, a.Unknown),
		gone, fmt.Sprintf("still open %d", a.Open))
}

// Reach says how many sold items the changes count for; "" if none.
func (a *Answer) Reach() string {
	if a.Sold == 0 {
		return a.LotReach()
	}
	return words.Join(" ", "This also counts for "+telling.Count(a.Sold, "item")+" that you sold.", a.LotReach())
}

// LotReach says how many sold items get no origin from the changes, but their countries and names; "" if none.
func (a *Answer) LotReach() string {
	if a.screened == 0 {
		return ""
	}
	return "What it names can also count in the screening of " + telling.Count(a.screened, "item") + " that you sold of the same lot."
}

// FindingNote says what it means to file a contrary answer as a finding.
const FindingNote = "A finding stays with the goods for good. Every later owner sees it, and so does whoever has a link."

// Outcome says what CommitAnswer did.
func (a *Answer) Outcome() string {
	if a.AsFindings && a.Recorded > 0 {
		return fmt.Sprintf("Filed %s. The supplier's name and its answer stay in your private book.", telling.Count(a.Recorded, "finding"))
	}
	if a.Recorded == 0 && len(a.names) > 0 {
		return "Nothing was signed. The answer is in your private book, and screening compares the names in it."
	}
	if a.Recorded == 0 {
		return "Nothing new to record, so nothing was signed. The answer is in your private book."
	}
	return fmt.Sprintf("Recorded %s as reported by your supplier. Its name and its answer stay in your private book.",
		telling.Count(a.Recorded, "origin"))
}
