package web

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/node/client"
)

// sendRetry is the pause before a request to join is sent again.
const sendRetry = 3 * time.Second

// admission waits in the background until a business or a computer is let in.
type admission struct {
	account *account.Account // the goroutine's, until ended is closed
	cancel  context.CancelFunc
	ended   chan struct{}
	state   atomic.Pointer[admissionState]

	association string // that admits a business
	answer      []byte // by which a computer is admitted
	keptKey     bool
}

// admissionState is what changes on the waiting page.
type admissionState struct {
	Words    string
	Problem  site.Problem
	Admitted bool
	Failed   bool
}

// Version lets the script tell when the page is out of date.
func (s admissionState) Version() string {
	return fmt.Sprint(s.Words, s.Problem.Text != "", s.Admitted, s.Failed)
}

// await runs wait in place of any other, and returns the path of the waiting page.
func (s *starter) await(w *admission, wait func(context.Context) error) string {
	s.stopWaiting()
	var ctx context.Context
	ctx, w.cancel = context.WithCancel(s.host.ctx)
	w.ended = make(chan struct{})
	w.state.Store(&admissionState{})
	s.awaited = w
	s.host.running.Go(func() {
		defer close(w.ended)
		defer w.account.Close()
		if err := wait(ctx); err != nil {
			w.state.Store(&admissionState{Problem: site.ProblemOf(words.Member, err), Failed: true})
		} else {
			w.state.Store(&admissionState{Admitted: true})
		}
	})
	return "start/wait"
}

func (s *starter) stopWaiting() {
	if s.awaited != nil {
		s.awaited.cancel()
		<-s.awaited.ended
		s.awaited = nil
	}
}

func (s *starter) awaitJoin(a *account.Account, j *enroll.Join, keptKey bool) string {
	w := &admission{account: a, association: j.Status().Association, keptKey: keptKey}
	return s.await(w, func(ctx context.Context) error {
		status, err := j.Send(ctx)
		for ; errors.Is(err, client.ErrUnreachable); status, err = j.Send(ctx) {
			w.state.Store(&admissionState{Problem: site.ProblemOf(words.Member, err)})
			select {
			case <-time.After(sendRetry):
			case <-ctx.Done():
				return err
			}
		}
		if err != nil || status.Admitted {
			return err
		}
		w.state.Store(&admissionState{Words: status.Words})
		_, err = j.Wait(ctx)
		return err
	})
}

func (s *starter) awaitComputer(a *account.Account, p *enroll.PendingComputer) string {
	return s.await(&admission{account: a, answer: p.Answer}, func(ctx context.Context) error { return p.Wait(ctx, a) })
}

type admissionPage struct {
	admissionState
	Association string
	KeptKey     bool
}

func (v *startVisit) showAdmission() error {
	w := v.awaited
	if w == nil {
		return v.redirect("")
	}
	p := admissionPage{*w.state.Load(), w.association, w.keptKey}
	if p.Admitted {
		v.stopWaiting()
		if err := v.host.openPage(v.accountOf(w.account.Profile)); err != nil {
			return err
		}
		return v.redirect("")
	}
	v.Problem = p.Problem
	if w.answer != nil {
		return v.render("start-answer", "Take the answer back", p)
	}
	return v.render("start-wait", "Call your association", p)
}

func (v *startVisit) sendAdmissionState() error {
	v.w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	if v.awaited != nil {
		fmt.Fprint(v.w, v.awaited.state.Load().Version())
	}
	return nil
}

func (v *startVisit) sendComputerAnswer() error {
	if v.awaited == nil || v.awaited.answer == nil {
		return site.ErrNoPage
	}
	site.SendAttachment(v.w, "computer.answer", v.awaited.answer)
	return nil
}
