package site

import (
	"context"
	"crypto/rand"
	"errors"
	"net/url"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
)

// promptTimeout ends a job whose prompt nobody answers.
const promptTimeout = 30 * time.Minute

var errNoAnswer = errors.New("this was canceled or not answered in time; start again when you are ready")

// Work is a page's part of a job.
type Work interface {
	// Do runs in the job's goroutine. It calls the task's Execute, Conclude and End.
	Do(*Task)
}

// Job is a submitted form, as the pages that follow it see it.
type Job struct {
	Filled
	Work   Work
	ID     string // the same for each submission of one form with the same values
	cancel context.CancelFunc
	meter  meter.Meter

	mu      sync.Mutex
	current Progress      // guarded by mu
	refused Uploads       // guarded by mu; the files of a form that is shown again
	changed chan struct{} // guarded by mu; closed and replaced with every change
}

// Progress is how far a job is.
type Progress struct {
	Prompt *Prompt // nil unless it waits for an answer
	Ended  bool
	Outcome
}

// Outcome is what a job ends with.
type Outcome struct {
	Text     string
	IsFinal  bool            // a node has proved that what the job recorded is final
	Unfinal  *finality.Write // an acceptance that is recorded, and not final yet
	Notices  []string
	Download *Download
	Back     BackLink // zero for none

	Problem Problem
	Reopen  string // the form to show with the same values, if the job was not done
}

// Prompt is a decision that a job needs from the person at the computer. One of the fields after Error is set.
type Prompt struct {
	ID    string // an answer names it, so that a second click cannot answer the next prompt
	Error string // about the last answer

	FromPhone  bool
	Passphrase bool
	Review     *Review
	Detail     any // for the page's templates "prompt-lead" and "prompt-detail"

	answer chan url.Values
}

func (j *Job) update(change func(*Progress)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	change(&j.current)
	close(j.changed)
	j.changed = make(chan struct{})
}

// Progress returns how far the job is, and a channel that is closed at the next change.
func (j *Job) Progress() (Progress, <-chan struct{}) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.current, j.changed
}

// Await returns the progress once it is as wanted, or when ctx ends.
func (j *Job) Await(ctx context.Context, wanted func(Progress) bool) Progress {
	for {
		p, changed := j.Progress()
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

// Ask waits for the answer to a prompt.
func (j *Job) Ask(ctx context.Context, q Prompt) (url.Values, error) {
	ctx, cancel := context.WithTimeout(ctx, promptTimeout)
	defer cancel()
	q.ID = rand.Text()
	q.answer = make(chan url.Values, 1)
	j.update(func(p *Progress) { p.Prompt = &q })
	select {
	case answer := <-q.answer:
		return answer, nil
	case <-ctx.Done():
		j.update(func(p *Progress) { p.Prompt = nil })
		return nil, errNoAnswer
	}
}

func (j *Job) answer(values url.Values) {
	j.update(func(p *Progress) {
		if p.Prompt != nil && p.Prompt.ID == values.Get("question") {
			p.Prompt.answer <- values
			p.Prompt = nil
		}
	})
}

// Download is a file that a job has made.
type Download struct {
	Name    string
	Content []byte
}
