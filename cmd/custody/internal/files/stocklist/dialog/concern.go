package dialog

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// Concern is something that an unread cell may say against what is assumed of its row.
type Concern struct {
	Topics   parse.Topics
	Text     string   // completes "Column X ..."
	Meanings []string // under which the column would be read
}

var (
	Concerns = []Concern{
		{parse.Jewelry | parse.Metal | parse.Grams, "speaks of metal or finished jewelry", []string{"mounting"}},
		notNatural,
		{parse.Stage, "may say that stones are rough", []string{"stage"}},
		{parse.Treatment, "may say that stones are treated", []string{"treatment"}},
		NotOwned,
	}
	NotOwned   = Concern{parse.Ownership, "may say that goods are not yours", []string{"owner"}}
	notNatural = Concern{parse.Growth, "may say that stones are not natural", []string{"is-lab-grown", "is-natural", "nature"}}
)

// Finding is a concern with a cell that raises it.
type Finding struct {
	Concern
	Example string
}

// Add makes a question about a column name one more concern, since the answer "note" dismisses them all.
func (q *Question) Add(f Finding) {
	if slices.ContainsFunc(q.Findings, func(have Finding) bool { return have.Text == f.Text }) {
		return
	}
	q.Findings = append(q.Findings, f)
	q.Choices = nil
	q.Labels = map[string]string{"note": FieldNamed("note").Label}
	var parts []string
	for _, f := range q.Findings {
		parts = append(parts, fmt.Sprintf("with %s, %s", terms.Quoted(f.Example), f.Text))
		for _, name := range f.Meanings {
			if q.Labels[name] == "" {
				q.Choices = append(q.Choices, name)
				q.Labels[name] = FieldNamed(name).Label
			}
		}
	}
	q.Choices = append(q.Choices, "note")
	q.Text = fmt.Sprintf("Column %q, %s. What does the column give?", q.Header, strings.Join(parts, "; "))
}

var MayBePart = Concern{
	Text: "may name or weigh a part of the pieces", Meanings: []string{"stones", "carat", "pieces", "metal", "metal-weight", "gross-weight"},
}
