package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/api/tracing"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The window of one AppendStream: what is past it waits in the transport, where
// flow control holds the client back.
const (
	StreamWritesMax = 1_024
	StreamBytesMax  = 8 << 20
)

// AppendStream records writes as they come. Writes that touch the same item or
// party are recorded in the order in which they came; others in any order. Each
// has its own answer. A request that cannot be read ends the stream after the
// writes before it are answered.
func (s *ledgerService) AppendStream(stream custodyv1.LedgerService_AppendStreamServer) error {
	ctx, cancel := context.WithCancel(stream.Context())
	defer cancel()
	b := &batchStream{
		service: s,
		ctx:     ctx,
		order:   newOrder(),
		window:  newWindow(),
		answers: make(chan bulkAnswer, StreamWritesMax),
	}
	readEnd := make(chan error, 1)
	s.guard.handlers.Go(func() {
		readEnd <- s.guard.safely(custodyv1.LedgerService_AppendStream_FullMethodName, method{write: true}, func() error { return b.read(stream) })
	})
	idle := time.NewTimer(s.config.IdleTimeMax)
	defer idle.Stop()
	stop, read := s.guard.stop.Done(), readEnd
	var ended error
	for read != nil || !b.window.empty() {
		select {
		case answer := <-b.answers:
			if err := stream.Send(answer.response); err != nil {
				return err
			}
			b.window.give(answer.bytes)
			idle.Reset(s.config.IdleTimeMax)
		case ended = <-read:
			read = nil
		case <-stop:
			stop, read, ended = nil, nil, stopping()
			b.stopped.Store(true)
		case <-idle.C:
			if read != nil && b.window.empty() {
				return &fault{code: codes.Unavailable, reason: contract.ReasonIdle, retry: retrySoon, message: fmt.Sprintf("nothing was sent for %v; open a stream when there is something to send", s.config.IdleTimeMax)}
			}
			idle.Reset(s.config.IdleTimeMax)
		}
	}
	return ended
}

// batchStream is one AppendStream.
type batchStream struct {
	service *ledgerService
	ctx     context.Context
	order   *order // of the goroutine that reads
	window  *window
	share   share.Stream
	answers chan bulkAnswer // never full: the window is as large
	stopped atomic.Bool     // take no more
}

type bulkAnswer struct {
	response *custodyv1.AppendStreamResponse
	bytes    int // that the write has in the window
}

// read takes writes as far as the window has room for them.
func (b *batchStream) read(stream custodyv1.LedgerService_AppendStreamServer) error {
	for {
		request, err := stream.Recv()
		if errors.Is(err, io.EOF) || b.stopped.Load() {
			return nil
		}
		if err != nil {
			return err
		}
		bytes := proto.Size(request)
		if err := b.window.take(b.ctx, bytes); err != nil {
			return err
		}
		b.begin(request, bytes)
	}
}

// begin starts a write when it is the client's turn. Its place in the order is taken here,
// in the order in which writes came.
func (b *batchStream) begin(request *custodyv1.AppendStreamRequest, bytes int) {
	w, done, f := b.admit(request)
	if f != nil {
		b.service.guard.calls.observeWrite(nil, f)
		b.answer(request.Sequence, bytes, nil, f)
		return
	}
	slot := b.order.take(w.events)
	b.service.guard.handlers.Add(1)
	end := func(receipts []*custodyv1.Receipt, f *fault) {
		defer b.service.guard.handlers.Done()
		done()
		slot.lost = f != nil && (f.unknown || f.retry > 0)
		close(slot.done)
		b.answer(request.Sequence, bytes, receipts, f)
	}
	// A write takes a goroutine only once it is verified.
	job, endStep := &verification{events: w.events}, tracing.Step(b.ctx, verifyStep)
	job.done = func() {
		endStep()
		b.service.workers.run(func() { end(b.record(slot, w, job)) })
	}
	if err := b.service.verifiers.streams.put(b.ctx, job); err != nil {
		job.fault, _ = infrastructureFault(err, false)
		job.done()
	}
}

// admit checks the form of a write, and waits until it is within the client's share.
func (b *batchStream) admit(request *custodyv1.AppendStreamRequest) (w *accepted, done func(), f *fault) {
	defer b.catch(&f)
	if w, f = b.service.acceptStreamed(request.Events); f == nil {
		done, f = b.service.writeTurn(b.ctx, w, &b.share)
	}
	return w, done, f
}

// catch, when deferred, turns a panic into a write's fault: the stream ends only when each
// of its writes is answered.
func (b *batchStream) catch(f **fault) {
	if p := recover(); p != nil {
		*f = b.service.guard.panicked("a write of a stream", p, true)
	}
}

// record waits for the turn of a write whose verification is done, and has it recorded.
func (b *batchStream) record(slot *queueSlot, w *accepted, job *verification) (receipts []*custodyv1.Receipt, f *fault) {
	defer b.catch(&f)
	if err := b.ctx.Err(); err != nil {
		f, _ := infrastructureFault(err, false)
		return nil, f
	}
	submission, f := b.service.submission(b.ctx, w, job)
	for _, earlier := range slot.after {
		select {
		case <-earlier.done:
		case <-b.ctx.Done():
			f, _ := infrastructureFault(b.ctx.Err(), false)
			return nil, f
		}
		if earlier.lost && f == nil {
			f = notTried()
		}
	}
	if f != nil {
		b.service.guard.calls.observeWrite(nil, f)
		return nil, f
	}
	return b.service.submit(b.ctx, submission, contract.UntilCommitted)
}

func (b *batchStream) answer(sequence uint64, bytes int, receipts []*custodyv1.Receipt, f *fault) {
	response := &custodyv1.AppendStreamResponse{Sequence: sequence, Receipts: receipts, LeaderNodeId: b.service.backend.LeaderElsewhere()}
	if f != nil {
		response.Failure = f.failure()
	}
	b.answers <- bulkAnswer{response, bytes}
}

// window bounds the writes of one stream that are not answered. One goroutine
// takes, another gives.
type window struct {
	mu     sync.Mutex
	writes int
	bytes  int
	freed  chan struct{} // capacity 1
}

func newWindow() *window { return &window{freed: make(chan struct{}, 1)} }

// take waits for room; a single write always has it.
func (w *window) take(ctx context.Context, bytes int) error {
	for {
		w.mu.Lock()
		if w.writes == 0 || w.writes < StreamWritesMax && w.bytes+bytes <= StreamBytesMax {
			w.writes++
			w.bytes += bytes
			w.mu.Unlock()
			return nil
		}
		w.mu.Unlock()
		select {
		case <-w.freed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (w *window) give(bytes int) {
	w.mu.Lock()
	w.writes--
	w.bytes -= bytes
	w.mu.Unlock()
	select {
	case w.freed <- struct{}{}:
	default:
	}
}

func (w *window) empty() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.writes == 0
}
