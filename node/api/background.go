package api

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// BackgroundWritesMax is how many promised events a node goes on with at a time.
	BackgroundWritesMax = 1_024
	// pursuitTimeMax is how long it goes on with one: as long as a promise gives.
	pursuitTimeMax = time.Minute
	// pursuitPause is how long it waits before it tries again.
	pursuitPause = 500 * time.Millisecond
)

// promise signs that an event has reached this node, and goes on to have it
// recorded or refused after the call is answered. Unless there is a fault, it calls done
// at the end of that.
func (s *ledgerService) promise(submission ledger.Submission, done func()) (*custodyv1.Promise, *fault) {
	if s.config.Signer == nil {
		return nil, noPromises()
	}
	select {
	case s.guard.backgroundWrites <- struct{}{}:
	default:
		return nil, &fault{
			code: codes.ResourceExhausted, reason: contract.ReasonOverloaded, retry: retrySoon,
			message: "the node goes on with as many promised events as it may; nothing was recorded; wait for committed, or ask another node",
		}
	}
	promise := s.config.Signer.Promise(submission[0].ID)
	if promise == nil {
		<-s.guard.backgroundWrites
		return nil, noPromises()
	}
	s.guard.handlers.Go(func() {
		defer done()
		defer func() { <-s.guard.backgroundWrites }()
		defer func() {
			if p := recover(); p != nil {
				s.guard.panicked("a promised event", p, true)
			}
		}()
		s.writeInBackground(submission)
	})
	return promise, nil
}

// writeInBackground has a submission recorded or refused. To submit it again is safe. It
// ends when the promise does, when the server is asked to stop and a try failed,
// or when Shutdown's time is up.
func (s *ledgerService) writeInBackground(submission ledger.Submission) {
	ctx, cancel := context.WithTimeout(s.guard.background, pursuitTimeMax)
	defer cancel()
	for {
		_, f := s.submit(ctx, submission, contract.UntilCommitted)
		if f == nil || !f.unknown && f.retry == 0 {
			return
		}
		pause := time.NewTimer(pursuitPause)
		select {
		case <-pause.C:
		case <-s.guard.stop.Done():
			pause.Stop()
			return
		case <-ctx.Done():
			pause.Stop()
			s.config.Logger.Error("promised event timed out", "reason", string(f.reason))
			return
		}
	}
}
