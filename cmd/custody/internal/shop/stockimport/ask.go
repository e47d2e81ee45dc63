package stockimport

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// interview is the state of an import's questions.
type interview struct {
	queue  []*dialog.Question          // left in this round
	rounds [][]*dialog.Question        // that follow unless an answer changes the reading
	causes []*readout.Cause            // of one of the rounds
	asked  map[string]*dialog.Question // by key
	passed map[string]bool             // keys of questions left unanswered
	stale  bool                        // the answers have changed since the list was read

	listQuestions []ListQuestion
	expired       []string // keys of the answers that held only for the last list with these headers
	answered      []AnsweredCause
	causesEnded   bool           // a whole round of them was passed
	kept          parse.Glossary // by KeepWords
}

// ImportQuestion is something that a list leaves open.
type ImportQuestion struct {
	*dialog.Question
	Rejected string // the last answer, if it was not understood
	// Causes is set if the question is that of the first of them. The others come next, unless they are answered with it.
	Causes []*readout.Cause
}

// causesAtOnce is the most causes in one round.
const causesAtOnce = 8

// startRounds orders the questions of a reading: what columns mean, then the causes of doubts, then the rest.
func (i *Import) startRounds() {
	p := i.List.Preview
	i.causes = slices.DeleteFunc(slices.Clone(p.Causes), func(c *readout.Cause) bool { return i.passed[c.Key] || i.causesEnded })
	i.causes = i.causes[:min(len(i.causes), causesAtOnce)]
	var causes []*dialog.Question
	for _, c := range i.causes {
		causes = append(causes, c.Question)
	}
	columns := 0
	for columns < len(p.Questions) && p.Questions[columns].Header != "" {
		columns++
	}
	i.queue, i.rounds = p.Questions[:columns], [][]*dialog.Question{causes, p.Questions[columns:]}
}

// Question returns the next question, or nil once List reflects all answers. The list is read again
// after each round, since an answer may raise or settle other questions.
func (i *Import) Question() (*ImportQuestion, error) {
	for {
		if q := i.nextInRound(); q != nil {
			return q, nil
		}
		if i.stale {
			if err := i.read(); err != nil {
				return nil, err
			}
			continue
		}
		if len(i.rounds) > 0 {
			i.causesEnded = i.causesEnded || len(i.rounds) == 1 && len(i.causes) > 0
			i.queue, i.rounds = i.rounds[0], i.rounds[1:]
			continue
		}
		if i.Refusal() != nil {
			return nil, nil
		}
		if err := i.queueAssumptions(); err != nil || len(i.queue) == 0 {
			return nil, err
		}
	}
}

func (i *Import) nextInRound() *ImportQuestion {
	for len(i.queue) > 0 {
		q := &ImportQuestion{Question: i.queue[0]}
		i.queue = i.queue[1:]
		if i.passed[q.Key] {
			continue
		}
		if at := slices.IndexFunc(i.causes, func(c *readout.Cause) bool { return c.Question == q.Question }); at >= 0 {
			q.Causes = i.causes[at:]
			return q
		}
		if before := i.asked[q.Key]; before != nil {
			q = &ImportQuestion{Question: before, Rejected: i.Answers[q.Key]}
			delete(i.Answers, q.Key)
			i.stale = true
		}
		i.asked[q.Key] = q.Question
		return q
	}
	return nil
}

// queueAssumptions asks about what the list gives no evidence for, if it has anything to register.
func (i *Import) queueAssumptions() error {
	var questions []*dialog.Question
	for _, a := range i.List.Preview.Assumptions {
		if a.Question != nil && !i.passed[a.Question.Key] {
			questions = append(questions, a.Question)
		}
	}
	first := true
	if i.book != nil && len(questions) > 0 {
		plan, err := Compare(i.List, i.book, nil)
		if err != nil || !plan.MayRegister() {
			return err
		}
		first = plan.IsFirst()
	}
	if first && !i.List.HasPurchases() { // a member's first list is the stock that it joined with
		questions = slices.DeleteFunc(questions, func(q *dialog.Question) bool { return q.Key == dialog.KeyAcquired })
	}
	i.queue = questions
	return nil
}

// Answer records a choice, its label or, for an open question, other text. Empty text passes.
func (i *Import) Answer(q *dialog.Question, text string) error {
	if text == "" {
		i.noteCause(q, "", "")
		i.passed[q.Key] = true
		return nil
	}
	key, typed := q.Key, text
	at := slices.IndexFunc(q.Choices, func(choice string) bool {
		return strings.EqualFold(text, choice) || strings.EqualFold(text, q.Label(choice))
	})
	if at >= 0 {
		text = q.Choices[at]
	} else if _, err := strconv.Atoi(text); err == nil || !q.Open {
		return fault.New(fault.Invalid, "answer", "%.40q is not one of the choices", text)
	} else if all := dialog.WordsOf(key); len(all) > 1 {
		if key, text = withoutWords(all, text), parse.NoMaterial; key == "" {
			return fault.New(fault.Invalid, "answer", "expected some of the listed words, with commas between")
		}
	} else if err := (dialog.Answers{key: text}).Validate(); err != nil {
		return fault.At("answer", err)
	}
	i.noteCause(q, key, typed)
	i.Answers[key] = text
	i.stale = true
	i.queue = slices.DeleteFunc(slices.Clone(i.queue), func(other *dialog.Question) bool { return other == q })
	if q.Header != "" || q.Key == dialog.KeySpecies || q.Key == dialog.KeyWeighs { // the remaining questions may no longer apply
		i.queue = nil
	}
	return nil
}

// withoutWords returns the key of all words but those of a text. It is "" if the text has others, or all of them.
func withoutWords(all []string, text string) string {
	named := slices.DeleteFunc(parse.Words(text), func(word string) bool { return word == "and" })
	rest := slices.DeleteFunc(slices.Clone(all), func(word string) bool { return slices.Contains(named, word) })
	if len(named) == 0 || len(rest) == 0 || slices.ContainsFunc(named, func(word string) bool { return !slices.Contains(all, word) }) {
		return ""
	}
	return dialog.WordKey(rest...)
}

// AnsweredCause is a cause with what was last said to it. Text is "" if it was passed.
type AnsweredCause struct {
	*readout.Cause
	Text string

	key string // of the answer
}

// noteCause takes back the earlier answer to a question that is a cause, and notes the new one.
func (i *Import) noteCause(q *dialog.Question, key, text string) {
	if at := slices.IndexFunc(i.answered, func(c AnsweredCause) bool { return c.Question == q }); at >= 0 {
		delete(i.Answers, i.answered[at].key)
		i.answered[at].key, i.answered[at].Text = key, text
		i.stale = true
	} else if at := slices.IndexFunc(i.List.Preview.Causes, func(c *readout.Cause) bool { return c.Question == q }); at >= 0 {
		i.answered = append(i.answered, AnsweredCause{i.List.Preview.Causes[at], text, key})
	}
}

// Apply reads the list again with the answer that a problem or warning suggests.
func (i *Import) Apply(remedy readout.Remedy) error {
	i.Answers[remedy.Key] = remedy.Value
	return i.read()
}

var updateQuestions = map[Update]string{
	Correct:  "Record a correction on the ledger for %s?",
	Reweigh:  "Record the new weight on the ledger for %s?",
	Reprice:  "Change the price in your private book for %s?",
	Renumber: "Change the stock number in your private book for %s?",
}

// UpdateQuestion asks whether to apply an update. It returns "" if the plan does not offer it.
func (i *Import) UpdateQuestion(update Update) string {
	if count := i.Plan.Offered(update); count > 0 {
		return fmt.Sprintf(updateQuestions[update], telling.Count(count, "line"))
	}
	return ""
}
