package table

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// Setting is what the caller knows beside a file's content and its answers.
type Setting struct {
	Name string // of the file, for messages
	// InDollars, if set, reports whether the business's own currency is USD. Without an answer, $ then means USD.
	InDollars func() bool
	// Reviewed says that a person reviews the rows, so that the list keeps its entries.
	Reviewed bool
	Saved    dialog.Saved
}

// Common is what all tables of one list share. It is not safe for concurrent use.
type Common struct {
	*Setting
	Answers  dialog.Answers
	Glossary parse.Glossary
	Named    parse.Kind      // what the file's name mentions
	Used     map[string]bool // keys of the answers that found a row
	Preview  *readout.Preview

	hasRowAnswers bool
	definable     Memo[bool]
	suggested     Memo[[]string]
}

// NewCommon begins one reading of a file.
func NewCommon(file *Setting, answers dialog.Answers) *Common {
	l := &Common{
		Setting: file, Answers: maps.Clone(answers), Glossary: parse.Glossary{}, Named: parse.Mentions(filepath.Base(file.Name)),
		Used: map[string]bool{}, Preview: &readout.Preview{Bad: []*readout.Problem{}},
		hasRowAnswers: slices.ContainsFunc(slices.Collect(maps.Keys(answers)), dialog.IsRowKey),
	}
	maps.Copy(l.Glossary, file.Saved.Words)
	maps.Copy(l.Glossary, answers.Glossary())
	return l
}

// MayHaveRowAnswers reports whether any row may have an answer of its own.
func (l *Common) MayHaveRowAnswers() bool { return l.hasRowAnswers || len(l.Saved.Rows) > 0 }

// MayDefine reports whether the shop can still give a word a meaning.
func (l *Common) MayDefine(word string) bool {
	return l.definable.Of(word, func(word string) bool { return l.Glossary[word] == "" && parse.MayDefine(word) })
}

// Suggestions returns what the trade usually means by an abbreviation.
func (l *Common) Suggestions(word string) []string {
	return l.suggested.Of(word, parse.Suggestions)
}

// Use returns an answer, and notes that it has found a row.
func (l *Common) Use(key string) string {
	answer := l.Answers[key]
	if answer != "" {
		l.Used[key] = true
	}
	return answer
}
