package stockimport

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// interview is the state of an import's questions.
type interview struct {
	queue  []*stocklist.Question          // left in this round
	asked  map[string]*stocklist.Question // by key
	passed map[string]bool                // keys of questions left unanswered
	stale  bool                           // the answers have changed since the list was read
}

// ImportQuestion is something that a list leaves open.
type ImportQuestion struct {
	*stocklist.Question
	Rejected string // the last answer, if it was not understood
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
	var questions []*stocklist.Question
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
		questions = slices.DeleteFunc(questions, func(q *stocklist.Question) bool { return q.Key == stocklist.KeyAcquired })
	}
	i.queue = questions
	return nil
}

// Answer records a choice, its label or, for an open question, other text. Empty text passes.
func (i *Import) Answer(q *stocklist.Question, text string) error {
	if text == "" {
		i.passed[q.Key] = true
		return nil
	}
	at := slices.IndexFunc(q.Choices, func(choice string) bool {
		return strings.EqualFold(text, choice) || strings.EqualFold(text, q.Label(choice))
	})
	if at >= 0 {
		text = q.Choices[at]
	} else if _, err := strconv.Atoi(text); err == nil || !q.Open {
		return fault.New(fault.Invalid, "answer", "%.40q is not one of the choices", text)
	} else if err := (stocklist.Answers{q.Key: text}).Validate(); err != nil {
		return fault.At("answer", err)
	}
	i.Answers[q.Key] = text
	i.stale = true
	if q.Header != "" || q.Key == stocklist.KeySpecies { // the remaining questions may no longer apply
		i.queue = nil
	}
	return nil
}

// Apply reads the list again with the answer that a problem or warning suggests.
func (i *Import) Apply(remedy stocklist.Remedy) error {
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
