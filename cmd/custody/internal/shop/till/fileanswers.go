package till

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// This file has the questions that reading a file raises. An answer about a word of the file has the form
// TOPIC:WORD=VALUE, as in payment:twint=transfer, and the book keeps it for later files.

func isKept(topic orderfile.Topic) bool {
	return topic == orderfile.AskPayment || topic == orderfile.AskColumn || topic == orderfile.AskZone
}

// valuesOf returns the values that are offered for a question about a word, with their labels.
func valuesOf(topic orderfile.Topic) (values []Choice) {
	switch topic {
	case orderfile.AskZone:
		return []Choice{{orderfile.OwnZone, "The shop's own, so take the times as they are written"}}
	case orderfile.AskColumn:
		return []Choice{
			{orderfile.ColumnHarmless, "Nothing that changes the price"},
			{orderfile.ColumnDiscount, "An amount that is still to be taken off each line"},
			{orderfile.ColumnPercent, "A percentage that is still to be taken off each line"},
			{orderfile.ColumnPrice, "The price of one piece, before discounts"},
			{orderfile.ColumnTotal, "What the whole line was sold for"},
			{orderfile.ColumnManual, "Something else, such as a deposit, so I record those sales myself"},
		}
	}
	for _, means := range retail.Means {
		values = append(values, Choice{Answer(means), telling.Capital(retail.ShownMeans(means))})
	}
	return append(values, Choice{parse.Unpaid, "Not paid yet"})
}

// questionsOf words the questions of a line.
func questionsOf(l orderfile.Line) (all []*Question) {
	if l.UnknownZone != "" {
		all = append(all, questionOf(orderfile.Question{Topic: orderfile.AskZone, Word: l.UnknownZone}))
	}
	for _, q := range l.Asks {
		all = append(all, questionOf(q))
	}
	return all
}

func questionOf(asked orderfile.Question) *Question {
	var q Question
	switch asked.Topic {
	case orderfile.AskDecimal:
		return decimalQuestion
	case orderfile.AskAmount:
		return amountQuestion
	case orderfile.AskTotals:
		return totalsQuestion
	case orderfile.AskRound:
		return roundQuestion
	case orderfile.AskPayment:
		q.Code, q.Text = AskPayment, fmt.Sprintf("Which means of payment is %q?", asked.Word)
		q.reason = fmt.Sprintf("the means of payment %q is not known", asked.Word)
	case orderfile.AskColumn:
		q.Code, q.Text = AskColumn, fmt.Sprintf("What are the numbers in the column %q?", asked.Word)
		q.reason = fmt.Sprintf("the number in its column %q may change its price", asked.Word)
	case orderfile.AskZone:
		q.Code = AskZone
		q.Text = fmt.Sprintf("Which time zone is %q? For another than the shop's own, write a name such as America/Denver in the file.", asked.Word)
		q.reason = fmt.Sprintf("the time zone %q is not known", asked.Word)
	}
	q.Text += " Your book keeps the answer."
	for _, value := range valuesOf(asked.Topic) {
		q.Choices = append(q.Choices, Choice{Answer(fmt.Sprintf("%s:%s=%s", asked.Topic, asked.Word, value.Answer)), value.Label})
	}
	return &q
}

// parse returns what an answer is about, and its value.
func (a Answer) parse() (q orderfile.Question, value string) {
	subject, value, _ := strings.CutLast(string(a), "=")
	topic, word, _ := strings.Cut(subject, ":")
	q = orderfile.Question{Topic: orderfile.Topic(topic), Word: strings.ToLower(strings.TrimSpace(word))}
	if q.Topic == orderfile.AskPayment {
		q.Word, value = orderfile.MeansWord(word), retail.StoredMeans(value)
	}
	return q, value
}

// checkKeptAnswer returns an error for a value that a question about a word does not take.
func checkKeptAnswer(q orderfile.Question, value string) error {
	var offered []string
	for _, c := range valuesOf(q.Topic) {
		offered = append(offered, string(c.Answer))
	}
	switch q.Topic {
	case orderfile.AskPayment:
		if named, isWhole := parse.Means(q.Word); isWhole && len(named) == 1 && named[0] != value {
			return fault.New(fault.Invalid, "answer", "%.40q always means %s; give that means another name in your till", q.Word, named[0])
		}
	case orderfile.AskZone:
		if orderfile.LoadZone(value) != nil {
			return nil
		}
		offered = append(offered, "America/Denver", "the name of another zone")
	}
	if !slices.Contains(offered, value) {
		return fault.New(fault.Invalid, "answer", "%.40q is no answer about the %s %.40q: expected %s after the equals sign",
			value, q.Topic, q.Word, telling.List(offered, "or"))
	}
	return nil
}

// fileAnswers answers the questions of one file. An answer that is given now outranks one that the book has kept.
type fileAnswers struct {
	given map[orderfile.Question]string
	kept  map[book.Digest]string
	notes []book.Note // that keep the given answers which the file has needed
}

func (s *Service) newFileAnswers(answers []Answer) (_ *fileAnswers, err error) {
	a := &fileAnswers{given: map[orderfile.Question]string{}}
	for _, answer := range answers {
		q, value := answer.parse()
		a.given[q] = value
	}
	a.kept, err = book.OrderAnswer.All(s.book)
	return a, err
}

func (a *fileAnswers) answer(q orderfile.Question) string {
	word := strings.ToLower(strings.TrimSpace(q.Word))
	given := a.given[orderfile.Question{Topic: q.Topic, Word: word}]
	if !isKept(q.Topic) {
		return given
	}
	key := business.Digest(q.Topic, q.Beside, word) // a till may put a customer's name beside the means
	if given != "" && given != a.kept[key] {
		a.kept[key] = given
		a.notes = append(a.notes, book.OrderAnswer.Note(key, given))
	}
	return a.kept[key]
}
