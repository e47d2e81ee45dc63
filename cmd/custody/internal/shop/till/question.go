package till

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// The codes of the questions, and of the lines that wait for their answers.
const (
	AskRefunded    fault.Code = "order-refunded"
	AskBeforeEntry fault.Code = "order-before-entry"
	AskNumberUsed  fault.Code = "order-number-used"
)

// Answer settles a question for all lines of a file that have no answer yet.
type Answer string

// The answers. The private book stores them.
const (
	Returned    Answer = "refunded=returned"
	Kept        Answer = "refunded=kept"
	RecordEarly Answer = "early=record"
	SkipEarly   Answer = "early=skip"
	SameReceipt Answer = "receipt=same"
	NewReceipt  Answer = "receipt=new"
)

// Question is something that only the shop knows about some lines.
type Question struct {
	Code    fault.Code `json:"code"`
	Text    string     `json:"text"`
	Choices []Choice   `json:"choices"`
	Lines   int        `json:"lines"` // that wait for the answer

	reason string // for which a line waits
}

// Choice is an answer with its meaning.
type Choice struct {
	Answer Answer `json:"answer"`
	Label  string `json:"label"`
}

var (
	numberQuestion = &Question{
		Code: AskNumberUsed, Text: "Are these the receipts that your book has under the same numbers?",
		Choices: []Choice{{SameReceipt, "They are the same receipts"}, {NewReceipt, "They are other receipts"}},
		reason:  "your book has this receipt number and SKU, but with another customer, time or register",
	}
	refundedQuestion = &Question{
		Code: AskRefunded, Text: "Did the goods of the refunded orders come back?",
		Choices: []Choice{{Returned, "The goods came back"}, {Kept, "The goods did not come back"}},
		reason:  "it was refunded in full, and the file does not say whether the piece came back",
	}
	earlyQuestion = &Question{
		Code: AskBeforeEntry, Text: "Does your stock still include the goods that were sold before you entered or counted it?",
		Choices: []Choice{{RecordEarly, "It includes them, so record the sales"}, {SkipEarly, "It was counted without them, so skip the sales"}},
		reason:  "it is dated before you entered or counted these goods, so your stock may lack the piece already",
	}
	questions = []*Question{numberQuestion, refundedQuestion, earlyQuestion}
)

func (q *Question) offers(answer Answer) bool {
	return slices.ContainsFunc(q.Choices, func(c Choice) bool { return c.Answer == answer })
}

// checkAnswers returns an error for an unknown answer, and for two answers to one question.
func checkAnswers(answers []Answer) error {
	var offered []string
	for _, q := range questions {
		for _, c := range q.Choices {
			offered = append(offered, string(c.Answer))
		}
	}
	for _, answer := range answers {
		at := slices.IndexFunc(questions, func(q *Question) bool { return q.offers(answer) })
		if at < 0 {
			return fault.New(fault.Invalid, "answer", "%.40q: expected %s", answer, telling.List(offered, "or"))
		}
		if first := answers[slices.IndexFunc(answers, questions[at].offers)]; first != answer {
			return fault.New(fault.Invalid, "answer", "%s contradicts %s: expected one of them", answer, first)
		}
	}
	return nil
}

// openQuestions returns the questions for which some lines wait.
func openQuestions(lines []*OrderLine) (open []Question) {
	for _, q := range questions {
		asked := *q
		for _, l := range lines {
			if l.Code == q.Code {
				asked.Lines++
			}
		}
		if asked.Lines > 0 {
			open = append(open, asked)
		}
	}
	return open
}

// answered is the kind of an orderRecord that keeps an answer.
const answered orderfile.Kind = "answered"

// answer returns a line's answer to a question, or "". A line keeps its first answer, because the answer for a later
// export that overlaps is meant for the new lines.
func (m *orderMatcher) answer(l *OrderLine, q *Question) Answer {
	for _, r := range m.records[l.SKU] {
		if q.offers(r.Answer) && orderKey(r.Order) == orderKey(l.Order) && r.Day == l.Day && r.Receipt == l.from.Receipt {
			return r.Answer
		}
	}
	at := slices.IndexFunc(m.answers, q.offers)
	if at < 0 {
		return ""
	}
	r := l.record(answered, 0, 0)
	r.Answer = m.answers[at]
	if !m.noted[r.id()] {
		m.noted[r.id()], m.notes = true, append(m.notes, r.note())
	}
	return r.Answer
}

// ask holds a line back until a question is answered.
func (st *skuState) ask(l *OrderLine, q *Question) {
	l.set(OrderUnclear, "%s", q.reason)
	l.Code, st.waits = q.Code, true
}

// String returns the question with the number of its lines.
func (q Question) String() string {
	return fmt.Sprintf("%s (%s)", q.Text, telling.Count(q.Lines, "line"))
}
