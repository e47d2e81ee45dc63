package site

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

// LookAgain is the button of a form that has nothing to fill in.
const LookAgain = "Look at it again"

// Review is all that a click will do.
type Review struct {
	Lead     string
	Facts    look.Facts
	Lines    []string
	Fields   look.Facts // of an event that others wrote, in full
	Folded   bool       // the rest says all that matters of Fields
	Warnings []string
	Ticks    []string // statements that must each be ticked
	Button   string
}

// BackLink leads from a finished job to the list that it was started from.
type BackLink struct{ Address, Text string }

// Office returns the service for drafts and decisions, with the task's key.
func (t *Task) Office() *office.Service { return office.New(t.Account, t.Shop) }

// Agree shows a review until it is confirmed with all its ticks, or cancelled.
func (t *Task) Agree(r Review) error {
	for problem := ""; ; problem = "Check each statement if it is true. Otherwise cancel." {
		answer, err := t.Ask(t.Ctx, Prompt{Review: &r, Error: problem})
		if answer.Get("choice") != "yes" {
			return cmp.Or(err, ErrDeclined)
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

// AgreeToSign is Agree, and then opens the key for this task.
func (t *Task) AgreeToSign(r Review) error {
	if t.server.CannotSign != nil {
		return t.server.CannotSign
	}
	r.Button = cmp.Or(r.Button, "Sign")
	if err := t.Agree(r); err != nil {
		return err
	}
	_, err := t.Shop.Signer()
	return err
}

// press is a button that starts a job with one hidden value. The job shows a review before it does anything.
type press struct {
	Form, Text, Field string
	Value             any
	About             string // the id of the element that says what it is about
}

func pressOf(form, text, field string, value any, about string) press {
	return press{form, text, field, value, about}
}
