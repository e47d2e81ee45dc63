package till

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// The codes of the questions, and of the lines that wait for their answers.
const (
	AskRefunded    fault.Code = "order-refunded"
	AskBeforeEntry fault.Code = "order-before-entry"
	AskNumberUsed  fault.Code = "order-number-used"
	AskDecimal     fault.Code = "order-decimal-mark"
	AskAmount      fault.Code = "order-total-disagrees"
	AskTotals      fault.Code = "order-shared-total"
	AskPayment     fault.Code = "order-unknown-payment"
	AskColumn      fault.Code = "order-unread-column"
	AskColumns     fault.Code = "order-unread-columns"
	AskFlag        fault.Code = "order-flagged"
	AskRow         fault.Code = "order-row-without-sku"
	AskZone        fault.Code = "order-unknown-zone"
	AskRound       fault.Code = "order-third-decimal"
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
	decimalQuestion = &Question{
		Code: AskDecimal, Text: "Some amounts, such as 12.500 or 12,500, can be read in two ways. Which mark stands before decimals?",
		Choices: []Choice{{"decimal=point", "The point, so 12.500 is twelve and a half"}, {"decimal=comma", "The comma, so 12,500 is twelve and a half"}},
		reason:  "the file does not show which mark stands before decimals",
	}
	amountQuestion = &Question{
		Code: AskAmount, Text: "Some totals are not the price less the discount. What were those goods sold for?",
		Choices: []Choice{{"amount=total", "For the total"}, {"amount=price", "For the price less the discount"}},
		reason:  "its total is not its price less its discount",
	}
	totalsQuestion = &Question{
		Code: AskTotals, Text: "The rows of some receipts have one amount, and no prices. What is that amount for?",
		Choices: []Choice{{"totals=line", "For its own line"}, {"totals=receipt", "For the whole receipt"}},
		reason:  "its amount may be the total of its receipt",
	}
	roundQuestion = &Question{
		Code: AskRound, Text: "Some amounts have a third decimal, and your book keeps two. Shall they be rounded?",
		Choices: []Choice{{"round=yes", "Round them, so 14.505 is 14.51"}},
		reason:  "an amount has a third decimal, and your book keeps two",
	}
	columnsQuestion = &Question{
		Code: AskColumns, Text: "Does any of that change what was paid? If so, first say what is in that column. Your book keeps the answers.",
		Choices: []Choice{{"columns=" + orderfile.ColumnHarmless, "None of these columns changes what was paid"}},
	}
	questions = []*Question{
		numberQuestion, refundedQuestion, earlyQuestion, decimalQuestion, amountQuestion, totalsQuestion, roundQuestion, columnsQuestion,
	}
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
	offered = append(offered, "payment:WORD=MEANS", "column:HEADER=MEANING", "row:NAME=extra", "zone:NAME=ZONE")
	for _, answer := range answers {
		if q, value := answer.parse(); isKept(q.Topic) {
			if err := checkKeptAnswer(q, value); err != nil {
				return err
			}
			continue
		}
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
func openQuestions(lines []*OrderLine, unread []orderfile.Question) (open []Question) {
	places := map[string]int{} // by text
	for _, l := range lines {
		for _, q := range l.waitsFor {
			if _, isAsked := places[q.Text]; !isAsked {
				places[q.Text] = len(open)
				open = append(open, *q)
			}
			open[places[q.Text]].Lines++
		}
	}
	if at := slices.IndexFunc(open, func(q Question) bool { return q.Code == AskColumn }); at >= 0 {
		return slices.Replace(open, at, at+1, columnQuestions(unread, open[at].Lines)...)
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

// ask holds a line back until some questions are answered.
func (st *skuState) ask(l *OrderLine, asked ...*Question) {
	var reasons []string
	for _, q := range asked {
		reasons = append(reasons, q.reason)
	}
	l.set(OrderUnclear, "%s", strings.Join(reasons, ", and "))
	l.Code, l.waitsFor, st.waits = asked[0].Code, asked, true
}

// askAboutMoney holds a line back if its file leaves its price or its payments open, and the book may lack them.
// It reports whether they are open.
func (st *skuState) askAboutMoney(l *OrderLine) (isOpen bool) {
	mayLackMoney := l.Outcome == OrderToSell || l.waitsFor != nil || l.Outcome == OrderDone && l.from.Itemized
	if len(l.from.Asks) > 0 && mayLackMoney {
		st.ask(l, append(l.waitsFor, questionsOf(l.from)...)...)
	}
	return len(l.from.Asks) > 0
}

// String returns the question with the number of its lines.
func (q Question) String() string {
	return fmt.Sprintf("%s (%s)", q.Text, telling.Count(q.Lines, "line"))
}
