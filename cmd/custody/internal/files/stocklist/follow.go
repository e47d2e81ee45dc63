package stocklist

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// This file lets a Mapping follow its headers to a list in which columns were added, removed or moved.

// headerNames returns a name for each position of a Mapping, which stays the same when the column moves.
// Columns with the same header are told apart by their order, as long as there are as many of them.
func (l *List) headerNames() map[int]string {
	numbers := map[string][]int{}
	for _, c := range l.mappedColumns {
		header := strings.ToLower(c.text)
		numbers[header] = append(numbers[header], c.number)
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
func (l *List) follow(m *Mapping) error {
	before := map[string]ColumnUse{}
	for number, name := range m.Names {
		before[name] = m.Columns[number]
	}
	m.Columns = map[int]ColumnUse{}
	names := l.headerNames()
	var added []*column
	for t, c := range l.mappedColumns {
		if use, isKnown := before[names[c.number]]; isKnown {
			m.Columns[c.number] = use
		} else if c.filled > 0 && t.stated(c) == "" {
			added = append(added, c)
		}
	}
	if !AreMostlyShared(len(m.Columns), len(before), len(m.Columns)+len(added)) {
		return fmt.Errorf("%s: %w", l.Name, ErrOtherHeaders)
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
		q.Key, q.Header = ColumnKey(c.name()), c.name()
		l.Preview.block(q)
	}
}

// AddedQuestions returns the same questions for a person, who answers by the column's position.
func (l *List) AddedQuestions() (all []*Question) {
	for _, c := range l.added {
		all = append(all, l.addedQuestion(c))
	}
	return all
}

func (l *List) addedQuestion(c *column) *Question {
	use := l.Mapping.Columns[c.number]
	return &Question{
		Key: MeaningKey(c.number), Column: c.number, Text: fmt.Sprintf("Column %q is new. What does it give?", c.name()),
		Choices: words.AppendOnce([]string{use.Meaning}, "note"),
		Labels:  map[string]string{use.Meaning: use.Label(), "note": ColumnUse{Meaning: "note"}.Label()},
	}
}

// NamesHeader reports whether an answer names a header, which another list may lack.
func NamesHeader(key string) bool {
	return strings.HasPrefix(key, columnPrefix) || key == KeyWeight || key == KeyCount
}
