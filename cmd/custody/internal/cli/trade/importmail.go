package trade

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// takeContents imports the declarations, replies and requests in a file.
func (i *listImport) takeContents(contents transfer.Contents) error {
	for _, notice := range contents.Notices() {
		i.app.Warn(errors.New(notice))
	}
	if len(contents.Enclosures) == 1 {
		return i.takeEnclosure(contents.Enclosures[0])
	}
	if f := i.flags; !f.bought.IsZero() || len(f.bought.paths)+len(f.matches) > 0 {
		return fault.New(fault.Invalid, "", "the file has %d answers, and --supplier, --invoice, --date, --file and --match are for one; "+
			"leave them out, or save that attachment and import it by itself", len(contents.Enclosures))
	}
	all := &severalResults{Answers: []cli.Result{}, Failed: []failedAnswer{}}
	if i.app.Output == "json" { // A program expects one JSON value.
		i.print = all.add
	}
	var failed []string
	for n, e := range contents.Enclosures {
		title := contents.Title(n)
		i.say(telling.Capital(title) + ":")
		if err := i.takeEnclosure(e); err != nil {
			i.app.Warn(fmt.Errorf("%s: %w", title, err))
			all.Failed = append(all.Failed, failedAnswer{e.Name, cmp.Or(fault.CodeOf(err), fault.Failed), err.Error()})
			failed = append(failed, title)
		}
	}
	if i.app.Output == "json" {
		all.addSum()
		if err := i.app.Print(all); err != nil {
			return err
		}
	}
	if failed != nil {
		return contents.Incomplete(failed)
	}
	return nil
}

func (i *listImport) takeEnclosure(e transfer.Enclosure) error {
	if e.Returned != nil {
		return i.takeAnswer(e.Returned)
	}
	return i.takeDeclaration(e.Declaration, e.Err)
}

// severalResults has the results of a file with several answers, each as if it had been imported alone.
type severalResults struct {
	Answers []cli.Result   `json:"answers"`
	Failed  []failedAnswer `json:"failed"`
	// The workbooks of one supplier also have their sum, with the fields of a single answer. Otherwise it is nil.
	*answerResult
}

// addSum fills in the sum, if all results are workbooks of one supplier.
func (r *severalResults) addSum() {
	var answers []*origin.Answer
	checked := false
	for _, result := range r.Answers {
		workbook, isWorkbook := result.(*answerResult)
		if !isWorkbook || len(answers) > 0 && workbook.Supplier != answers[0].Supplier {
			return
		}
		answers = append(answers, workbook.Answer)
		checked = workbook.Checked
	}
	if len(answers) > 0 {
		r.answerResult = &answerResult{Answer: origin.Sum(answers), Checked: checked}
	}
}

type failedAnswer struct {
	File    string     `json:"file"`
	Code    fault.Code `json:"code"`
	Message string     `json:"message"`
}

func (r *severalResults) add(result cli.Result) error {
	r.Answers = append(r.Answers, result)
	return nil
}

func (r *severalResults) Text(w io.Writer) {
	for _, answer := range r.Answers {
		answer.Text(w)
		fmt.Fprintln(w)
	}
}
