package web

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

var errDeclined = errors.New("declined")

// task is the working state of a job. Only the job's goroutine uses it.
type task struct {
	*job
	outcome
	ctx    context.Context
	server *server
	upload []byte

	// Each task opens the key for itself, so that without an agent it is locked again afterwards.
	account         *account.Account
	shop            *dealer.Service
	passphraseTyped bool
	passphraseError string

	invalid error // of the first field that could not be parsed
}

func (t *task) execute(fromPhone bool) (err error) {
	if err := cmp.Or(checkForm(t.server.scopes(), t.Name), t.validate()); err != nil {
		return err
	}
	if fromPhone && t.effect != reads {
		if answer, err := t.ask(t.ctx, prompt{FromPhone: true}); answer.Get("choice") != "yes" {
			return cmp.Or(err, errDeclined)
		}
	}
	t.account = t.server.account.Fork(t.askPassphrase)
	defer t.account.Close()
	if t.shop, err = dealer.Open(t.account); err != nil {
		return err
	}
	defer t.shop.Close()
	t.shop.Scopes = t.server.scopes()
	t.shop.Signer = t.retryPassphrase(t.shop.Signer)
	if t.plan != nil {
		err = t.commit()
	} else {
		err = t.run(t)
	}
	t.account.KeepPromises(err)
	t.account.Remember(t.ctx)
	if err != nil && t.account.AgentLost() && !errors.Is(err, client.ErrOutcomeUnknown) {
		return errors.New("your key was locked meanwhile; nothing is lost, so try again")
	}
	return err
}

func (t *task) requestKey() dealer.RequestKey { return dealer.RequestKey{ID: "page-" + t.ID} }

// commit plans the form's request, has its warnings accepted, and signs it once.
func (t *task) commit() error {
	done, err := t.shop.Execute(t.ctx, dealer.Operation{Key: t.requestKey(), Plan: t.planForm, Decide: t.confirmForm})
	if err != nil {
		return err
	}
	result := done.Results[0]
	t.Text = result.Text
	if made := result.Made(); made != nil {
		t.item = made[0]
	} else if t.Line == nil {
		t.item = result.Item
	}
	if t.Line == nil || t.Name == "document" { // the item may have a new number
		if warning := t.shop.TheftWarning(t.ctx, result.Item); warning != "" {
			t.Notices = append(t.Notices, sentence(warning))
		}
	}
	return nil
}

func (t *task) planForm() (*dealer.Batch, error) {
	plan, err := t.plan(t, t.target())
	return dealer.One(plan, cmp.Or(t.invalid, err))
}

// confirmForm refuses goods that have changed since the form showed them, and asks about the warnings.
func (t *task) confirmForm(b *dealer.Batch) error {
	plan := b.Plans[0]
	if seen := t.target().Prev; t.scope == itemSeen && plan.Line.View != nil && !bytes.Equal(plan.Line.View.Prev, seen[:]) {
		return &client.Refused{Reason: ledger.StalePrev}
	}
	return t.confirm(plan.Question, append(t.resubmission(), b.Warnings...)...)
}

// resubmission warns if the form has made a record already: the person went back and changed a value.
func (t *task) resubmission() []dealer.Warning {
	if t.RequestID == "" {
		return nil
	}
	for _, earlier := range t.server.jobs.where(func(j *job) bool { return j.RequestID == t.RequestID }) {
		if earlier == t.job {
			break
		}
		earlier.await(t.ctx, func(p progress) bool { return p.Ended || p.Prompt != nil })
	}
	text, used := t.server.used.Load(t.RequestID)
	if !used {
		return nil
	}
	message := fmt.Sprintf("You have sent this form before. %s Going on makes a second record, and does not correct the first.", text)
	return []dealer.Warning{{Code: dealer.RequestIDReused, Message: message}}
}

func (t *task) target() (target dealer.Target) {
	if t.scope != noItem {
		target.Item = t.Line.ID
	}
	if t.scope == itemSeen {
		copy(target.Prev[:], t.Line.View.GetPrev())
		target.Prev = cmp.Or(parsed(t, "prev", ledger.ParseEventID), target.Prev)
	}
	return target
}

func (t *task) confirm(question string, warnings ...dealer.Warning) error {
	if len(warnings) == 0 {
		return nil
	}
	toDealer := slices.ContainsFunc(warnings, func(w dealer.Warning) bool { return w.Code == dealer.BuyerIsMember })
	answer, err := t.ask(t.ctx, prompt{Choice: &choice{question, warnings, toDealer}})
	if answer.Get("choice") == "yes" {
		return nil
	}
	if answer.Get("choice") == "dealer" && toDealer {
		t.Reopen = "send"
	}
	return cmp.Or(err, errDeclined)
}

// parsed returns the value of a field, or zero if it is empty. An error goes to t.invalid, which keeps
// a plan from being signed; a form without a plan must check it.
func parsed[T any](t *task, field string, parse func(string) (T, error)) (value T) {
	if t.Values[field] == "" {
		return value
	}
	value, err := parse(t.Values[field])
	if err != nil && t.isMoney(field) {
		if local, err := parse(withOwnCurrency(t.shop.Locale(), t.Values[field])); err == nil {
			return local
		}
	}
	t.invalid = cmp.Or(t.invalid, fault.At(field, err))
	return value
}
