package readout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Preview is all that was understood of a list, for one look before signing.
type Preview struct {
	Format  sheet.Format `json:"format"`
	Profile string       `json:"profile,omitempty"` // the shop software whose export it is
	Columns []Column     `json:"columns"`
	// Blocked says that no row can be imported until the header is put right or Questions are answered.
	Blocked   bool               `json:"blocked,omitempty"`
	Questions []*dialog.Question `json:"questions,omitempty"`
	Causes    []*Cause           `json:"causes,omitempty"`

	Lines      int    `json:"lines"` // good and bad ones
	BadCount   int    `json:"bad_count"`
	Jewelry    int    `json:"jewelry,omitempty"` // good lines of jewelry or metal
	Skipped    int    `json:"skipped"`           // totals, notes and sold goods
	Pieces     uint64 `json:"pieces"`
	Micrograms uint64 `json:"micrograms"`
	HasNumbers bool   `json:"-"` // a good line has a report number or inscription
	// Bad has every fault of every bad line.
	Bad      []*Problem `json:"bad_lines"`
	Warnings []*Warning `json:"warnings,omitempty"`
	// Assumptions are about the good lines.
	Assumptions []Assumption `json:"assumptions,omitempty"`
	Proposals   []*Proposal  `json:"proposals,omitempty"`
	// Unanswered counts the bad lines that lack only the answer to their proposal.
	Unanswered int `json:"unconfirmed,omitempty"`

	raised map[string]int // how many rows raised the question about a column, by its key
}

// Column says what a column was taken for.
type Column struct {
	Sheet    string   `json:"sheet,omitempty"`
	Header   string   `json:"header"`
	Meaning  string   `json:"meaning,omitempty"` // one of Columns, or LeftOut; empty if only the private book keeps it
	Label    string   `json:"label,omitempty"`
	Why      string   `json:"why,omitempty"`
	Examples []string `json:"examples,omitempty"`
}

// Warning is something odd that does not stop an import, with the first rows that have it;
// none if it is about the whole file.
type Warning struct {
	Code     fault.Code `json:"code,omitempty"` // only of those that the reader does not raise
	Text     string     `json:"text"`
	Count    int        `json:"count"`
	Examples []Example  `json:"examples,omitempty"`
	Remedy   *Remedy    `json:"-"`
}

// Example is a row that a warning is about.
type Example struct {
	Place
	Found string `json:"found,omitempty"`
}

const (
	examplesMax = 100
	// questionsMax keeps a shifted column from raising a question for every row.
	questionsMax = 20
)

// Warn counts a row in the warning with this text. A zero place stands for the whole file.
func (p *Preview) Warn(place Place, text, found string) *Warning {
	at := slices.IndexFunc(p.Warnings, func(w *Warning) bool { return w.Text == text })
	if at < 0 {
		at, p.Warnings = len(p.Warnings), append(p.Warnings, &Warning{Text: text})
	}
	w := p.Warnings[at]
	if w.Count++; w.Count <= examplesMax && place.Line > 0 {
		w.Examples = append(w.Examples, Example{place, found})
	}
	return w
}

// PutFirst puts warnings before all others, in place of the earlier warnings with a code.
func (p *Preview) PutFirst(code fault.Code, warnings ...*Warning) {
	others := slices.DeleteFunc(p.Warnings, func(w *Warning) bool { return w.Code == code })
	p.Warnings = slices.Insert(others, 0, warnings...)
}

// Ask adds a question, or its findings to the open question with the same key.
func (p *Preview) Ask(q *dialog.Question) {
	if q.Header != "" {
		if p.raised == nil {
			p.raised = map[string]int{}
		}
		p.raised[q.Key]++
	}
	aboutCell := strings.Contains(q.Key, ":") && q.Header == ""
	if at := slices.IndexFunc(p.Questions, func(other *dialog.Question) bool { return strings.EqualFold(other.Key, q.Key) }); at >= 0 {
		for _, f := range q.Findings {
			p.Questions[at].Add(f)
		}
	} else if !aboutCell || len(p.Questions) < questionsMax {
		p.Questions = append(p.Questions, q)
	}
}

// TimesRaised returns how many rows have raised the question about a column.
func (p *Preview) TimesRaised(key string) int { return p.raised[key] }

// Block asks a question without whose answer no row is imported.
func (p *Preview) Block(q *dialog.Question) {
	p.Blocked = true
	p.Ask(q)
}

// Cause is a question whose answer settles a doubt of several rows. The list can be imported without it.
type Cause struct {
	*dialog.Question
	Lines    int       `json:"lines"`
	Examples []Example `json:"examples"`
}

const CauseExamples = 3

func (c *Cause) Add(other *Cause) {
	c.Lines += other.Lines
	c.Examples = append(c.Examples, other.Examples[0])[:min(len(c.Examples)+1, CauseExamples)]
}

// Proposal is a group of rows whose names or descriptions suggest the same materials.
// Its rows are bad lines until the answer to Key confirms or replaces them.
type Proposal struct {
	Key       string `json:"key"`
	Materials string `json:"materials"`
	Lines     int    `json:"lines"`
	// Examples are the names of the first rows.
	Examples []Example `json:"examples"`
	Answer   string    `json:"answer,omitempty"`
	// Shown is Materials for a person.
	Shown string `json:"-"`
	// NeedsKind says that the rows are loose stones whose kind is only proposed, and so cannot stay unknown.
	NeedsKind bool `json:"-"`
}

const UnknownSetting = "a setting of unknown metal"

// AskProposals asks about each group that has no answer, the largest first.
func (p *Preview) AskProposals() {
	slices.SortStableFunc(p.Proposals, func(a, b *Proposal) int { return b.Lines - a.Lines })
	for _, group := range p.Proposals {
		if group.Answer != "" || p.Blocked {
			continue
		}
		var examples []string
		for _, e := range group.Examples {
			examples = append(examples, fmt.Sprintf("%q", e.Found))
		}
		choices := []string{dialog.Confirmed, dialog.ConfirmPart, dialog.ConfirmNone, dialog.Skip}
		if group.NeedsKind {
			choices = slices.DeleteFunc(choices, func(choice string) bool { return choice == dialog.ConfirmNone })
		}
		if strings.HasPrefix(group.Materials, UnknownSetting+",") {
			choices = append(choices, dialog.ConfirmLoose)
		}
		p.Questions = append(p.Questions, &dialog.Question{
			Key: group.Key, Open: true,
			Text:    fmt.Sprintf("%s, such as %s. Made of: %s?", telling.Count(group.Lines, "line"), telling.List(examples, "and"), group.Shown),
			Choices: choices,
			Labels: map[string]string{
				dialog.Confirmed: "yes, and of nothing else unless a line is in doubt", dialog.ConfirmPart: "yes, but there may be more",
				dialog.ConfirmNone: "not sure: record these materials as unknown", dialog.Skip: "leave these lines out", dialog.ConfirmLoose: "no, these stones are loose",
			},
		})
	}
}
