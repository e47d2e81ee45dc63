package stockimport

import (
	"maps"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// appliedSuffix follows a layout to name the book's record of the corrections of groups that were imported.
const appliedSuffix = " applied"

// recallRows gives the file the saved answers for rows, and takes those for groups out of last.
func (i *Import) recallRows(last map[string]string) error {
	saved := dialog.Saved{Groups: dialog.Answers{}, Imported: map[[2]string]bool{}}
	applied, err := i.book.Answers(i.File.Layout + appliedSuffix)
	if err != nil {
		return err
	}
	for key, answer := range i.Mapped {
		if dialog.IsRowKey(key) && dialog.IsTyped(answer) && (last[key] == answer || applied[key] == answer) {
			delete(i.Answers, key) // it has its rows
		}
	}
	for key, answer := range last {
		if dialog.IsRowKey(key) {
			saved.Groups[key] = answer
			delete(last, key)
		}
	}
	saved.Stated = maps.Clone(i.Answers)
	if !i.IgnoreEdits {
		saved.Rows, err = i.book.RowAnswers()
	}
	if err == nil && !i.IgnoreEdits && len(saved.Groups) > 0 {
		err = i.book.Items(func(item book.Item) error {
			if item.Layout == i.File.Layout {
				saved.Imported[[2]string{item.Stock, item.Name}] = true
			}
			return nil
		})
	}
	if i.File.Saved = saved; err == nil && !i.IgnoreEdits {
		err = i.recallWords()
	}
	return err
}

// rememberRows saves the answers about materials for the rows that they were given for.
func (i *Import) rememberRows() error {
	l := i.List
	applied, err := i.book.Answers(l.Layout + appliedSuffix)
	if err != nil {
		return err
	}
	corrections := map[string]string{}
	for _, answers := range []map[string]string{applied, l.Saved.Groups, i.Answers} {
		for key, answer := range answers {
			if dialog.IsRowKey(key) && dialog.IsTyped(answer) {
				corrections[key] = answer
			}
		}
	}
	if !maps.Equal(applied, corrections) {
		err = i.book.Remember(l.Layout+appliedSuffix, corrections, l.Preview.Format)
	}
	rows := maps.Clone(l.RowAnswers)
	for _, id := range l.Accepted {
		rows[id] = dialog.Confirmed
	}
	maps.DeleteFunc(rows, func(id, answer string) bool { return l.Saved.Rows[id] == answer })
	if err != nil {
		return err
	}
	return i.book.SaveRowAnswers(rows)
}

// generalAnswers returns the answers that are about no particular rows.
func (i *Import) generalAnswers() dialog.Answers {
	answers := maps.Clone(i.Answers)
	maps.DeleteFunc(answers, func(key, _ string) bool { return dialog.IsRowKey(key) })
	return answers
}

// Mapping returns the answers for later use, with those about materials tied to their rows.
func (i *Import) Mapping() dialog.Answers {
	if i.List.Preview.Blocked { // no row has been answered
		return i.Answers
	}
	answers := i.generalAnswers()
	for id, answer := range i.List.RowAnswers {
		answers[dialog.RowPrefix+id] = answer
	}
	return answers
}

// SaveEdits stores answers by row id in the book, which the import must have. Reread reads the list with them.
func (i *Import) SaveEdits(answers map[string]string) error {
	err := i.book.SaveRowAnswers(answers)
	if err == nil && len(answers) > 0 {
		maps.Copy(i.File.Saved.Rows, answers)
		i.stale = true
	}
	return err
}
