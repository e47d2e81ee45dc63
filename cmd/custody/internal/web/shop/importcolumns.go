package shop

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// columnsPrompt is the first screen of an import: what the rows are, and what each column means.
type columnsPrompt struct {
	*readout.Preview
	File   string
	Error  string
	Notice string
	// EncodingNote comes before the columns, because a wrong encoding garbles them.
	EncodingNote string
	Known        bool // the list is an export of known software, whose columns are folded away

	Kinds     []kindChoice
	Rows      dialog.RowKind
	Questions []askedField  // about no single column
	Undecided []shownColumn // with questions
	Bands     []columnBand
	Unfilled  []shownColumn
	Facts     []askedField
	Due       int // questions that must be answered
	Counts    string

	Trials, MoreTrials []stockimport.TrialRow
	Outcome            string
	Problems           site.Excerpt[*readout.Problem]
}

type kindChoice struct {
	Kind          dialog.RowKind
	Title, Detail string
}

// askedField is a question with the answer that the form shows.
type askedField struct {
	*dialog.Question
	Answer string
}

// IsTyped reports whether the answer is none of the choices.
func (f askedField) IsTyped() bool { return f.Answer != "" && !slices.Contains(f.Choices, f.Answer) }

// columnBand is the columns under one heading.
type columnBand struct {
	Title   string
	Facts   []askedField // of a stone group
	Columns []shownColumn
}

type shownColumn struct {
	stocklist.MappedColumn
	Menu      []dialog.Section
	Questions []askedField
}

var kindTitles = map[dialog.RowKind]string{
	dialog.Pieces: "All finished pieces", dialog.Stones: "All single stones", dialog.Parcels: "All parcels",
	dialog.Metal: "All metal", dialog.Mixed: "Mixed",
}

// confirmColumns shows the first screen until the person goes on, and no question is due.
func (t *task) confirmColumns(i *stockimport.Import) error {
	for problem := ""; ; {
		p := newColumnsPrompt(i)
		p.Error, problem = problem, ""
		p.EncodingNote = sheet.EncodingNote(t.Upload, "")
		form, err := t.ask(t.Ctx, prompt{Columns: p})
		if err != nil {
			return err
		}
		shownHeaders := i.Answers[dialog.KeyHeaders]
		changes, invalid := changedAnswers(form)
		switch err := errors.Join(invalid, i.Change(changes)); {
		case err != nil:
			problem = site.Sentence(err.Error())
		case !form.Has("continue"), i.Answers[dialog.KeyHeaders] != shownHeaders: // the columns of another sheet are unseen
		case slices.ContainsFunc(i.ListQuestions(), stockimport.ListQuestion.IsDue):
			problem = "Answer the open questions under “Needs your decision” first."
		default:
			return nil
		}
	}
}

// changedAnswers returns the valid fields of a form that differ from what it showed. A field is named by a prefix and
// the key of its answer. Where several fields give one answer, a later prefix outranks an earlier one.
func changedAnswers(form url.Values) (changes dialog.Answers, invalid error) {
	changes = dialog.Answers{}
	for _, prefix := range []string{"use-", "set-", "choice-", "typed-"} {
		for _, name := range slices.Sorted(maps.Keys(form)) {
			key, ok := strings.CutPrefix(name, prefix)
			value := words.OneLine(form.Get(name))
			isUnchanged := form.Has("was-"+name) && value == form.Get("was-"+name)
			if !ok || isUnchanged || value == "" && changes[key] != "" {
				continue
			}
			if prefix == "use-" {
				number, _ := strconv.Atoi(key)
				meaning, group, _ := strings.Cut(value, "/")
				changes[dialog.MeaningKey(number)], changes[dialog.GroupKey(number)] = meaning, group
			} else if err := (dialog.Answers{key: value}).Validate(); err != nil && value != "" {
				invalid = errors.Join(invalid, err)
			} else {
				changes[key] = value
			}
		}
	}
	return changes, invalid
}

func newColumnsPrompt(i *stockimport.Import) *columnsPrompt {
	l := i.List
	p := &columnsPrompt{Preview: l.Preview, File: l.Name, Known: l.IsKnownExport(), Problems: site.FirstOf(l.Preview.Bad, rowsUnfolded)}
	if i.WasUndone {
		p.Notice = stockimport.UndoneNotice
	}
	ofColumn, isAsked := map[int][]askedField{}, map[string]bool{}
	for _, q := range i.ListQuestions() {
		if isAsked[q.Key] = true; q.IsDue() {
			p.Due++
		}
		if l.Mapping == nil || q.Column == 0 {
			p.Questions = append(p.Questions, askedField{q.Question, q.Answer})
		} else {
			ofColumn[q.Column] = append(ofColumn[q.Column], askedField{q.Question, q.Answer})
		}
	}
	if l.Mapping == nil {
		return p
	}
	fieldsOf := func(facts []*dialog.Question) (fields []askedField) {
		for _, q := range facts {
			if !isAsked[q.Key] {
				fields = append(fields, askedField{q, i.Answers[q.Key]})
			}
		}
		return fields
	}
	p.addKinds(l)
	p.addColumns(l, ofColumn, fieldsOf)
	p.Facts = fieldsOf(l.FactsOfList())
	p.Trials, p.MoreTrials = i.Trials()
	p.Outcome = fmt.Sprintf("%d sure, %d doubtful, %d not readable", p.Lines-p.BadCount-l.Tally.Doubtful, l.Tally.Doubtful, p.BadCount)
	return p
}

func (p *columnsPrompt) addKinds(l *stocklist.List) {
	p.Rows = l.Mapping.Rows
	for _, kind := range dialog.RowKinds {
		detail := "Fits " + telling.Count(l.Tally.Looks[kind], "row")
		if kind == dialog.Mixed {
			detail = "Decided row by row"
		}
		p.Kinds = append(p.Kinds, kindChoice{Kind: kind, Title: kindTitles[kind], Detail: detail})
	}
}

// menuGroupsMax keeps the page small if a list has very many stone groups. Each column then offers those near its own.
const menuGroupsMax = 24

// addColumns sorts the columns by their section of the menu. Those with a question or without cells stand apart.
func (p *columnsPrompt) addColumns(l *stocklist.List, questions map[int][]askedField, fieldsOf func([]*dialog.Question) []askedField) {
	menu := l.Mapping.Menu()

	bands := make([]columnBand, len(menu))
	counts := map[string]int{}
	for _, c := range l.MappedColumns() {
		shown := shownColumn{MappedColumn: c, Questions: questions[c.Number]}
		own := slices.IndexFunc(menu, func(s dialog.Section) bool { return s.Has(c.ColumnUse) })
		for at, s := range menu {
			if s.Group == "" || max(at-own, own-at) <= menuGroupsMax/2 || len(menu) <= menuGroupsMax {
				shown.Menu = append(shown.Menu, s)
			}
		}
		switch {
		case shown.Questions != nil:
			p.Undecided = append(p.Undecided, shown)
		case c.Samples == nil:
			p.Unfilled = append(p.Unfilled, shown)
			continue
		default:
			bands[own].Columns = append(bands[own].Columns, shown)
		}
		counts[c.Meaning]++
		counts[""]++
	}
	notes, ignored := counts["note"], counts[dialog.LeftOut]
	p.Counts = fmt.Sprintf("%s: %d read, %d kept as notes, %d ignored", telling.Count(counts[""], "column"), counts[""]-notes-ignored, notes, ignored)

	for at, band := range bands {
		if band.Title = menu[at].Title; menu[at].Group != "" {
			band.Facts = fieldsOf(dialog.FactsOfGroup(menu[at].Group))
		}
		if band.Columns != nil {
			p.Bands = append(p.Bands, band)
		}
	}
}

// columnsPage is the first screen with the prompt that it answers.
type columnsPage struct {
	*columnsPrompt
	Job, PromptID string
}
