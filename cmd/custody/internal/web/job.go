package web

import (
	"context"
	"crypto/rand"
	"errors"
	"net/url"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/importer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
)

// promptTimeout ends a job whose prompt nobody answers.
const promptTimeout = 30 * time.Minute

var errNoAnswer = errors.New("this was cancelled or not answered in time; start again when you are ready")

// job is a submitted form, as the pages that follow it see it.
type job struct {
	filled
	ID     string // the same for each submission of one form with the same values
	cancel context.CancelFunc
	meter  meter.Meter

	mu      sync.Mutex
	current progress      // guarded by mu
	changed chan struct{} // guarded by mu; closed and replaced with every change
}

// progress is how far a job is.
type progress struct {
	Prompt *prompt // nil unless it waits for an answer
	Ended  bool
	outcome
}

// outcome is what a job ends with.
type outcome struct {
	Text       string
	Notices    []string
	Unprinted  []dealer.Unprinted
	Link       string
	Paper      []byte
	Bundle     []byte // proves Paper
	Advisories []byte // travel beside Bundle
	Imported   *importResult
	Request    *dealer.Inquiry
	Orders     *ordersView
	Download   *download

	Invitation *computerInvitation

	Shipment    string // the id of the one that the job was about
	ToSuppliers bool   // that page is the likely next step
	ToScreening bool
	ToBackup    bool
	Back        backLink // zero for none
	Letter      string   // an invitation

	Problem problem
	Reopen  string        // the form to show with the same values, if the job was not done
	item    ledger.ItemID // that the job made
}

// prompt is a decision that a job needs from the person at the computer. One of the fields after Error is set.
type prompt struct {
	ID    string // an answer names it, so that a second click cannot answer the next prompt
	Error string // about the last answer

	FromPhone  bool
	Passphrase bool
	Choice     *choice
	Question   *stocklist.Question
	Doubt      *importer.Change
	Preview    *importPreview
	Answer     *answerReview
	Orders     *ordersView
	Shipment   *dealer.ShipmentPlan
	Review     *review

	answer chan url.Values
}

// choice asks whether to go on despite warnings.
type choice struct {
	Question string
	Warnings []dealer.Warning
	ToDealer bool // a sale to a dealer may be what was meant
}

func (j *job) update(change func(*progress)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	change(&j.current)
	close(j.changed)
	j.changed = make(chan struct{})
}

func (j *job) progress() (progress, <-chan struct{}) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.current, j.changed
}

// await returns the progress once it is as wanted, or when ctx ends.
func (j *job) await(ctx context.Context, wanted func(progress) bool) progress {
	for {
		p, changed := j.progress()
		if wanted(p) {
			return p
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return p
		}
	}
}

// ask waits for the answer to a prompt.
func (j *job) ask(ctx context.Context, q prompt) (url.Values, error) {
	ctx, cancel := context.WithTimeout(ctx, promptTimeout)
	defer cancel()
	q.ID = rand.Text()
	q.answer = make(chan url.Values, 1)
	j.update(func(p *progress) { p.Prompt = &q })
	select {
	case answer := <-q.answer:
		return answer, nil
	case <-ctx.Done():
		j.update(func(p *progress) { p.Prompt = nil })
		return nil, errNoAnswer
	}
}

func (j *job) answer(values url.Values) {
	j.update(func(p *progress) {
		if p.Prompt != nil && p.Prompt.ID == values.Get("question") {
			p.Prompt.answer <- values
			p.Prompt = nil
		}
	})
}
