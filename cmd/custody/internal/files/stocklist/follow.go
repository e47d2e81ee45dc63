package stocklist

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// This file lets a Mapping follow its headers to a list in which columns were added, removed or moved.

// headerNames returns a name for each position of a Mapping, which stays the same when the column moves.
// Columns with the same header are told apart by their order, as long as there are as many of them.
func (l *List) headerNames() map[int]string {
	numbers := map[string][]int{}
	for _, c := range l.mappedColumns {
		header := strings.ToLower(c.Text)
		numbers[header] = append(numbers[header], c.Number)
	}
	names := map[int]string{}
	for header, all := range numbers {
		for n, number := range all {
			if names[number] = header; len(all) > 1 {
				names[number] = fmt.Sprintf("%s (%d of %d)", header, n+1, len(all))
			}
		}
	}
	return names
}

// follow moves the uses of a Mapping for other headers to the columns that have the same headers now.
// A column that is new gets no meaning, and the list is blocked until it has one.
func (l *List) follow(m *dialog.Mapping) error {
	before := map[string]dialog.ColumnUse{}
	for number, name := range m.Names {
		before[name] = m.Columns[number]
	}
	m.Columns = map[int]dialog.ColumnUse{}
	names := l.headerNames()
	var added []*table.Column
	for t, c := range l.mappedColumns {
		if use, isKnown := before[names[c.Number]]; isKnown {
			m.Columns[c.Number] = use
		} else if c.Filled > 0 && t.Stated(c) == "" {
			added = append(added, c)
		}
	}
	if !AreMostlyShared(len(m.Columns), len(before), len(m.Columns)+len(added)) {
		return fmt.Errorf("%s: %w", l.Name, dialog.ErrOtherHeaders)
	}
	l.HasFollowed, l.added = true, added
	return nil
}

// AreMostlyShared reports whether two lists have so many headers in common that one is the other with some changes.
func AreMostlyShared(shared, ofOne, ofOther int) bool {
	return shared > 1 && shared*3 >= max(ofOne, ofOther)*2
}

// askAboutAdded blocks the list with a question for each column that a followed Mapping lacks.
func (l *List) askAboutAdded() {
	for _, c := range l.added {
		q := l.addedQuestion(c)
		q.Key, q.Header = dialog.ColumnKey(c.Name()), c.Name()
		l.Preview.Block(q)
	}
}

// AddedQuestions returns the same questions for a person, who answers by the column's position.
func (l *List) AddedQuestions() (all []*dialog.Question) {
	for _, c := range l.added {
		all = append(all, l.addedQuestion(c))
	}
	return all
}

func (l *List) addedQuestion(c *table.Column) *dialog.Question {
	use := l.Mapping.Columns[c.Number]
	return &dialog.Question{
		Key: dialog.MeaningKey(c.Number), Column: c.Number, Text: fmt.Sprintf("Column %q is new. What does it give?", c.Name()),
		Choices: words.AppendOnce([]string{use.Meaning}, "note"),
		Labels:  map[string]string{use.Meaning: use.Label(), "note": dialog.ColumnUse{Meaning: "note"}.Label()},
	}
}

// NamesHeader reports whether an answer names a header, which another list may lack.
func NamesHeader(key string) bool {
	return strings.HasPrefix(key, dialog.ColumnPrefix) || key == dialog.KeyWeight || key == dialog.KeyCount
}
