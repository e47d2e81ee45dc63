package stocklist

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// setting is what the caller knows beside a file's content and its answers.
type setting struct {
	Name string // of the file, for messages
	// RulesVersion is asked where a cell needs more than version 1, which is assumed unless the caller sets this.
	RulesVersion func() uint32
	// NeedVersion3, if set, is asked where a row needs rules version 3. Its error makes the row a bad line.
	NeedVersion3 func() error
	// InDollars, if set, reports whether the business's own currency is USD. Without an answer, $ then means USD.
	InDollars func() bool
	// Reviewed says that a person reviews the rows, so that the list keeps its entries.
	Reviewed bool
	Saved    Saved
}

// common is what all tables of one list share. It is not safe for concurrent use.
type common struct {
	*setting
	answers  Answers
	glossary parse.Glossary
	named    parse.Kind      // what the file's name mentions
	used     map[string]bool // keys of the answers that found a row
	Preview  *Preview

	hasRowAnswers bool
	definable     memo[bool]
	suggested     memo[[]string]
}

// newCommon begins one reading of a file.
func newCommon(file *setting, answers Answers) *common {
	l := &common{
		setting: file, answers: maps.Clone(answers), glossary: parse.Glossary{}, named: parse.Mentions(filepath.Base(file.Name)),
		used: map[string]bool{}, Preview: &Preview{Bad: []*Problem{}},
		hasRowAnswers: slices.ContainsFunc(slices.Collect(maps.Keys(answers)), IsRowKey),
	}
	maps.Copy(l.glossary, file.Saved.Words)
	maps.Copy(l.glossary, answers.Glossary())
	return l
}

// mayHaveRowAnswers reports whether any row may have an answer of its own.
func (l *common) mayHaveRowAnswers() bool { return l.hasRowAnswers || len(l.Saved.Rows) > 0 }

func (l *common) mayDefine(word string) bool {
	return l.definable.of(word, func(word string) bool { return l.glossary[word] == "" && parse.MayDefine(word) })
}

func (l *common) suggestions(word string) []string {
	return l.suggested.of(word, parse.Suggestions)
}

// use returns an answer, and notes that it has found a row.
func (l *common) use(key string) string {
	answer := l.answers[key]
	if answer != "" {
		l.used[key] = true
	}
	return answer
}
