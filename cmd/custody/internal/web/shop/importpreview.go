package shop

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// Limits of what a preview lists.
const (
	rowsUnfolded = 5
	listedMax    = 200
	remediesMax  = 5
)

// importPreview is what a person reads before a list is signed. It does not change once it is shown.
type importPreview struct {
	*stocklist.Preview
	File                string
	Good                int
	Rows, MoreRows      []stockimport.ImportRow
	Private             []string // headers of the columns that stay off the ledger
	Remembered, Dropped []string
	Problems            site.Excerpt[*stocklist.Problem]
	Remedies            []stocklist.Remedy

	Refusal string // if set, there is no plan
	MaySkip bool
	MayEdit bool

	ToRegister, Unchanged int
	BookOnly              bool
	Changes               site.Excerpt[stockimport.Change]
	Gone, Left            site.Excerpt[stockimport.Entry]
	Updates               map[stockimport.Update]string // the question for each that is offered
	Thefts                stockimport.NumberCheck
}

func newImportPreview(i *stockimport.Import) *importPreview {
	p := &importPreview{Preview: i.List.Preview, File: i.File.Name, Dropped: i.Dropped}
	p.MayEdit = !p.Blocked && len(i.List.Entries) > 0
	p.Good = p.Lines - p.BadCount
	p.Problems = site.FirstOf(p.Bad, listedMax)
	rows := i.Rows(listedMax)
	p.Rows = site.FirstOf(rows, rowsUnfolded).Shown
	p.MoreRows = rows[len(p.Rows):]
	for _, c := range p.Columns {
		if c.Meaning == "" && c.Examples != nil {
			p.Private = append(p.Private, c.Header)
		}
	}
	for _, key := range i.Remembered {
		p.Remembered = append(p.Remembered, key+" = "+i.Answers[key])
	}
	for _, problem := range p.Bad {
		p.offer(problem.Remedy)
	}
	for _, warning := range p.Warnings {
		p.offer(warning.Remedy)
	}
	if err := i.Refusal(); err != nil {
		p.Refusal = site.Advised(dealer.Warning{Code: fault.CodeOf(err), Message: err.Error()})
		p.MaySkip = !p.Blocked && p.Good > 0
	} else {
		p.addPlan(i)
	}
	return p
}

func (p *importPreview) offer(r *stocklist.Remedy) {
	if r != nil && len(p.Remedies) < remediesMax && !slices.Contains(p.Remedies, *r) {
		p.Remedies = append(p.Remedies, *r)
	}
}

func (p *importPreview) addPlan(i *stockimport.Import) {
	p.ToRegister = i.Plan.ToRegister()
	p.Unchanged = i.Plan.Unchanged
	p.BookOnly = i.BookOnly
	p.Gone = site.FirstOf(i.Plan.Gone, listedMax)
	p.Left = site.FirstOf(i.Plan.Left, listedMax)
	var changes []stockimport.Change
	for _, c := range slices.Concat(i.Plan.Changes(), i.Plan.Outdated) {
		if c.Decision != stockimport.Another {
			changes = append(changes, *c)
		}
	}
	p.Changes = site.FirstOf(changes, listedMax)
	p.Updates = map[stockimport.Update]string{}
	for _, update := range stockimport.Updates {
		if question := i.UpdateQuestion(update); question != "" {
			p.Updates[update] = question
		}
	}
}
