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
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// This file has the questions that reading a file raises. An answer about a word of the file has the form
// TOPIC:WORD=VALUE, as in payment:twint=transfer, and the book keeps it for later files.

func isKept(topic orderfile.Topic) bool {
	return slices.Contains([]orderfile.Topic{orderfile.AskPayment, orderfile.AskColumn, orderfile.AskRow, orderfile.AskZone}, topic)
}

// valuesOf returns the values that are offered for a question about a word, with their labels.
func valuesOf(topic orderfile.Topic) (values []Choice) {
	switch topic {
	case orderfile.AskZone:
		return []Choice{{orderfile.OwnZone, "The shop's own, so take the times as they are written"}}
	case orderfile.AskRow:
		return []Choice{
			{orderfile.RowExtra, "No, it is something beside the goods, such as shipping or a repair"},
			{orderfile.RowManual, "Yes, as a discount or a trade-in does, so I record those sales myself"},
		}
	case orderfile.AskColumn:
		return []Choice{
			{orderfile.ColumnHarmless, "Nothing that changes what was paid"},
			{orderfile.ColumnDiscount, "An amount that is still to be taken off each line"},
			{orderfile.ColumnPercent, "A percentage that is still to be taken off each line"},
			{orderfile.ColumnOrderDiscount, "An amount that is still to be taken off the whole receipt"},
			{orderfile.ColumnCurrency, "The currency"},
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
		return &Question{Code: AskColumn, reason: fmt.Sprintf("the column %q of its receipt may change what was paid", asked.Word)} // see columnQuestions
	case orderfile.AskRow:
		q.Code, q.Text = AskRow, fmt.Sprintf("The row %q has no SKU. Does it lower what was paid for the goods of its receipt?", asked.Word)
		q.reason = fmt.Sprintf("the row %q of its receipt may lower what was paid", asked.Word)
	case orderfile.AskZone:
		q.Code = AskZone
		q.Text = fmt.Sprintf("Which time zone is %q? For another than the shop's own, write a name such as America/Denver in the file.", asked.Word)
		q.reason = fmt.Sprintf("the time zone %q is not known", asked.Word)
	}
	q.Text += " Your book keeps the answer."
	q.Choices = choicesOf(asked, valuesOf(asked.Topic)...)
	return &q
}

// choicesOf turns values into the answers to a question about a word.
func choicesOf(asked orderfile.Question, values ...Choice) (all []Choice) {
	for _, value := range values {
		all = append(all, Choice{Answer(fmt.Sprintf("%s:%s=%s", asked.Topic, asked.Word, value.Answer)), value.Label})
	}
	return all
}

// columnQuestions returns one question about all unread columns, and then one about each.
func columnQuestions(unread []orderfile.Question, lines int) []Question {
	var samples []string
	var each []Question
	for _, asked := range unread {
		sample := fmt.Sprintf("%q (such as %q)", asked.Word, asked.Sample)
		samples = append(samples, sample)
		each = append(each, Question{
			Code: AskColumn, Text: "What is in the column " + sample + "?", Choices: choicesOf(asked, valuesOf(asked.Topic)...), Lines: lines,
		})
	}
	all := *columnsQuestion
	all.Text, all.Lines = "The import does not read "+telling.List(samples, "or")+". "+all.Text, lines
	return append([]Question{all}, each...)
}

// flagQuestion offers to ignore a column such as Deposit, which holds back each line that has something in it.
func flagQuestion(header string) *Question {
	ignore := Choice{Answer(orderfile.ColumnIgnored), "No, such lines are completed and paid in full, so always ignore it"}
	return &Question{
		Code: AskFlag, Text: fmt.Sprintf("Does the column %q matter? If so, record those lines yourself.", header),
		Choices: choicesOf(orderfile.Question{Topic: orderfile.AskColumn, Word: header}, ignore),
	}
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
	case orderfile.AskColumn:
		for _, meaning := range orderfile.Meanings() {
			offered = words.AppendOnce(offered, meaning)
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

// allColumns is what the answer to columnsQuestion is about.
var allColumns = orderfile.Question{Topic: "columns"}

// fileAnswers answers the questions of one file. An answer that is given now outranks one that the book has kept.
type fileAnswers struct {
	given map[orderfile.Question]string
	asked map[orderfile.Question]bool // by the file, with the keys of given
	kept  map[book.Digest]string
	notes []book.Note // that keep the given answers which the file has needed
}

func (s *Service) newFileAnswers(answers []Answer) (_ *fileAnswers, err error) {
	a := &fileAnswers{given: map[orderfile.Question]string{}, asked: map[orderfile.Question]bool{}}
	for _, answer := range answers {
		q, value := answer.parse()
		a.given[q] = value
	}
	a.kept, err = book.OrderAnswer.All(s.book)
	return a, err
}

func (a *fileAnswers) answer(q orderfile.Question) string {
	word := strings.ToLower(strings.TrimSpace(q.Word))
	subject := orderfile.Question{Topic: q.Topic, Word: word}
	given := a.given[subject]
	a.asked[subject] = true
	if !isKept(q.Topic) {
		return given
	}
	key := business.Digest(q.Topic, q.Beside, word) // a till may put a customer's name beside the means
	if isShownColumn := q.Sample != ""; isShownColumn && given == "" {
		given = a.given[allColumns]
	}
	if given != "" && given != a.kept[key] {
		a.kept[key] = given
		a.notes = append(a.notes, book.OrderAnswer.Note(key, given))
	}
	return a.kept[key]
}

// checkColumns returns an error for an answer that has no effect, because the file's column is read as something else.
func (a *fileAnswers) checkColumns(columns orderfile.Columns) error {
	for _, c := range columns {
		subject := orderfile.Question{Topic: orderfile.AskColumn, Word: strings.ToLower(strings.TrimSpace(c.Header))}
		if given := a.given[subject]; given != "" && !a.asked[subject] && c.Meaning != "" && c.Meaning != given {
			return fault.New(fault.Invalid, "answer", "the column %q is read as %s; no answer changes that, so name it as a column with another meaning, as in %q",
				c.Header, c.Meaning, "ignore="+c.Header)
		}
	}
	return nil
}
