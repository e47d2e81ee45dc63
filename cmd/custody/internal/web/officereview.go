package web

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// lookAgain is the button of a form that has nothing to fill in.
const lookAgain = "Look at it again"

var errReadOnly = errors.New("this page was opened with a key that cannot sign for the association; open it with a governance key")

// review is all that an association's click will do.
type review struct {
	Lead     string
	Facts    look.Facts
	Lines    []string
	Fields   look.Facts // of an event that others wrote, in full
	Folded   bool       // the rest says all that matters of Fields
	Warnings []string
	Ticks    []string // statements that must each be ticked
	Button   string
}

// backLink leads from a finished job to the list that it was started from.
type backLink struct{ Address, Text string }

func (t *task) office() *office.Service { return office.New(t.account, t.shop) }

// agree shows a review until it is confirmed with all its ticks, or cancelled.
func (t *task) agree(r review) error {
	for problem := ""; ; problem = "Tick each statement if it is true. Otherwise cancel." {
		answer, err := t.ask(t.ctx, prompt{Review: &r, Error: problem})
		if answer.Get("choice") != "yes" {
			return cmp.Or(err, errDeclined)
		}
		ticked := true
		for at := range r.Ticks {
			ticked = ticked && slices.Contains(answer["tick"], strconv.Itoa(at))
		}
		if ticked {
			return nil
		}
	}
}

// agreeToSign is agree, and then opens the key for this task.
func (t *task) agreeToSign(r review) error {
	if d := t.server.desk; d != nil && !d.signs {
		return errReadOnly
	}
	r.Button = cmp.Or(r.Button, "Sign")
	if err := t.agree(r); err != nil {
		return err
	}
	_, err := t.shop.Signer()
	return err
}

func listOf(names []string) string { return telling.List(names, "and") }

// press is a button that starts a job with one hidden value. The job shows a review before it does anything.
type press struct {
	Form, Text, Field string
	Value             any
	About             string // the id of the element that says what it is about
}

func pressOf(form, text, field string, value any, about string) press {
	return press{form, text, field, value, about}
}
