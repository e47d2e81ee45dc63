package shop

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// askedCause is a question that stands above the rows that its answer settles.
type askedCause struct {
	*readout.Cause
	OfSeveralWords bool
	Chosen, Typed  string // the last answer
	Error          string // why that was not understood
}

// addQuestions gives the grid its questions. rejected has the answers that were not understood, by key. seen has the
// keys of the questions about the whole list that the first screen has shown.
func (g *gridPrompt) addQuestions(i *stockimport.Import, rejected map[string]askedCause, seen []string) {
	for _, q := range i.ListQuestions() {
		if q.IsDue() || !slices.Contains(seen, q.Key) { // the meaning of "FWP" raises the question about pearls
			g.Asked = append(g.Asked, askedField{q.Question, q.Answer})
		}
	}
	for _, c := range i.RowQuestions() {
		asked := askedCause{Cause: c.Cause, OfSeveralWords: len(dialog.WordsOf(c.Key)) > 1, Typed: c.Text}
		if slices.Contains(c.Choices, c.Text) {
			asked.Chosen, asked.Typed = c.Text, ""
		}
		if r, ok := rejected[c.Key]; ok {
			g.Open = append(g.Open, r)
		} else if c.Text == "" {
			g.Open = append(g.Open, asked)
		} else {
			g.Answered = append(g.Answered, asked)
		}
	}
}

// answerIn returns the answer that a form gives, and whether that differs from what the form showed.
func (c askedCause) answerIn(form url.Values) (text string, isChanged bool) {
	chosen, typed := form.Get("cause-"+c.Key), words.OneLine(form.Get("own-"+c.Key))
	isChosen := form.Has("cause-" + c.Key)
	if !isChosen && !form.Has("own-"+c.Key) { // the form saves a single row
		return "", false
	}
	if typed == c.Typed && isChosen { // a new choice outranks the text that was shown
		typed = ""
	}
	text = cmp.Or(typed, chosen)
	return text, text != cmp.Or(c.Typed, c.Chosen) || c.Error != ""
}

// hasAnswers reports whether a form changes the answer to any question.
func (g *gridPrompt) hasAnswers(form url.Values) bool {
	changes, invalid := changedAnswers(form)
	return len(changes) > 0 || invalid != nil || slices.ContainsFunc(slices.Concat(g.Open, g.Answered), func(c askedCause) bool {
		_, isChanged := c.answerIn(form)
		return isChanged
	})
}

// applyAnswers answers the causes, and returns those whose answer was not understood.
func (g *gridPrompt) applyAnswers(i *stockimport.Import, form url.Values) (rejected map[string]askedCause) {
	rejected = map[string]askedCause{}
	for _, c := range slices.Concat(g.Open, g.Answered) {
		if text, isChanged := c.answerIn(form); isChanged {
			if err := i.Answer(c.Question, text); err != nil {
				c.Chosen, c.Typed, c.Error = "", text, site.Sentence(err.Error())
				rejected[c.Key] = c
			}
		}
	}
	return rejected
}

// asksMoreThan reports whether the answers to an earlier grid have raised a question, or left one that is due.
func (g *gridPrompt) asksMoreThan(earlier *gridPrompt) bool {
	for _, f := range g.Asked {
		isNew := !slices.ContainsFunc(earlier.Asked, func(old askedField) bool { return old.Key == f.Key })
		if f.Answer == "" && (isNew || !f.Optional) {
			return true
		}
	}
	shown := slices.Concat(earlier.Open, earlier.Answered)
	return g.Error != "" || slices.ContainsFunc(g.Open, func(c askedCause) bool {
		return c.Error != "" || !slices.ContainsFunc(shown, func(old askedCause) bool { return old.Key == c.Key })
	})
}

var wordsForm = &form{
	Name: "words", Title: "Your own words", Button: "Save", fit: fitWords, run: saveWords,
	Note: "Your lists are read with these words. Empty a field to forget its word. Goods that are registered stay as they are.",
}

// wordField begins the name of the field with a word's meaning.
const wordField = "word-"

// wordFieldsMax keeps the form within what a browser may send. Further words are changed by entering them anew.
const wordFieldsMax = 500

func fitWords(v *visit, f *filled) error {
	all, err := v.Shop.Intake.Glossary().Words()
	f.Fields = []site.Field{{Name: "word", Label: "New word", Example: "SS"}, {Name: "meaning", Label: "It stands for", Example: "amethyst"}}
	f.Values = map[string]string{}
	var names []string
	for _, w := range all {
		if w.Meaning == parse.NoMaterial {
			names = append(names, w.Word)
		} else if len(f.Fields) < wordFieldsMax {
			f.Fields = append(f.Fields, site.Field{Name: wordField + w.Word, Label: strings.ToUpper(w.Word)})
			f.Values[wordField+w.Word] = w.Meaning
		}
	}
	f.Fields = append(f.Fields, site.Field{Name: "names", Label: "Words that name no material, with commas between", Wide: true, Long: true})
	f.Values["names"] = strings.Join(names, ", ")
	return err
}

func saveWords(t *task) error {
	var changes []stockimport.Word
	before, err := t.Shop.Intake.Glossary().Words()
	for _, w := range before {
		if w.Meaning == parse.NoMaterial {
			changes = append(changes, stockimport.Word{Word: w.Word})
		} else if slices.ContainsFunc(t.Fields, func(f site.Field) bool { return f.Name == wordField+w.Word }) {
			changes = append(changes, stockimport.Word{Word: w.Word, Meaning: t.Values[wordField+w.Word]})
		}
	}
	for word := range strings.SplitSeq(t.Values["names"], ",") {
		if strings.TrimSpace(word) != "" {
			changes = append(changes, stockimport.Word{Word: word, Meaning: parse.NoMaterial})
		}
	}
	if w := (stockimport.Word{Word: t.Values["word"], Meaning: t.Values["meaning"]}); w != (stockimport.Word{}) {
		changes = append(changes, w)
	}
	if err != nil {
		return err
	}
	t.Text = "Your words are saved."
	return t.Shop.Intake.Glossary().Set(changes...)
}
