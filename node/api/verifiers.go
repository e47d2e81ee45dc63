package api

import (
	"context"
	"runtime"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// How many events go into one batch. Its first event waits for its last, which a
// call minds and a stream does not.
const (
	callsTogetherMax   = 256
	streamsTogetherMax = 1024
)

// verifiers check the signatures of what several calls bring at the same time
// in one batch, which halves the work. Streams have a queue of their own, with one
// worker: their batches are larger for it, and no call waits behind them.
type verifiers struct {
	guard          *guard
	verifier       *sign.Verifier
	calls, streams verifyQueue
	stop           chan struct{}
	workers        sync.WaitGroup
}

// verifyQueue holds what waits to be verified. Its capacity is the size of a batch.
type verifyQueue chan *verification

// verification is the events of one write. The worker that took it fills in the rest, and
// then calls done, which must not block.
type verification struct {
	events     []*ledger.Event
	done       func()
	verified   []ledger.VerifiedEvent
	rejections []*ledger.Rejection
	fault      *fault
}

func newVerifiers(guard *guard, verifier *sign.Verifier) *verifiers {
	v := &verifiers{guard: guard, verifier: verifier, stop: make(chan struct{})}
	v.calls, v.streams = make(verifyQueue, callsTogetherMax), make(verifyQueue, streamsTogetherMax)
	for range runtime.GOMAXPROCS(0) {
		v.workers.Go(func() { v.work(v.calls) })
	}
	v.workers.Go(func() { v.work(v.streams) })
	return v
}

// close waits for the workers. No call may be verifying any more.
func (v *verifiers) close() {
	close(v.stop)
	v.workers.Wait()
}

// put waits for room in the queue. After an error, which is that of ctx, done is not called.
func (q verifyQueue) put(ctx context.Context, job *verification) error {
	select {
	case q <- job: // without the lock of ctx, which all writes of a stream share
		return nil
	default:
	}
	select {
	case q <- job:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// verify checks every signature of the events of one call. The error is that of ctx.
func (q verifyQueue) verify(ctx context.Context, events []*ledger.Event) (*verification, error) {
	done := make(chan struct{})
	job := &verification{events: events, done: func() { close(done) }}
	if err := q.put(ctx, job); err != nil {
		return nil, err
	}
	select {
	case <-done:
		return job, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// alone checks every signature of the events of one call in the caller's goroutine.
func (v *verifiers) alone(events []*ledger.Event) *verification {
	job := &verification{events: events}
	job.verified, job.rejections, job.fault = v.safely(events)
	return job
}

func (v *verifiers) work(q verifyQueue) {
	for {
		select {
		case job := <-q:
			v.together(q.gather(job))
		case <-v.stop:
			return
		}
	}
}

// gather takes what else is waiting. Calls that are about to hand in an event are let
// run first: a worker that begins at once mostly finds one event, which costs twice of
// what it costs in a batch. Where nobody is, it begins at once.
func (q verifyQueue) gather(first *verification) []*verification {
	jobs, events := []*verification{first}, len(first.events)
	for waited := false; events < cap(q); {
		select {
		case job := <-q:
			jobs, events, waited = append(jobs, job), events+len(job.events), false
		default:
			if waited {
				return jobs
			}
			waited = true
			runtime.Gosched()
		}
	}
	return jobs
}

func (v *verifiers) together(jobs []*verification) {
	var all []*ledger.Event
	for _, job := range jobs {
		all = append(all, job.events...)
	}
	verified, rejections, fault := v.safely(all)
	for _, job := range jobs {
		if job.fault = fault; fault == nil {
			n := len(job.events)
			job.verified, verified = verified[:n:n], verified[n:]
			job.rejections, rejections = rejections[:n:n], rejections[n:]
		}
		job.done()
	}
}

func (v *verifiers) safely(events []*ledger.Event) (verified []ledger.VerifiedEvent, rejections []*ledger.Rejection, f *fault) {
	defer func() {
		if p := recover(); p != nil {
			f = v.guard.panicked("verification", p, false)
		}
	}()
	verified, rejections = ledger.Verify(v.verifier, events)
	return verified, rejections, nil
}
