package client

import (
	"context"
	"errors"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// streamWindowDefault is how many writes of a [Stream] may be unanswered at once, by default.
	streamWindowDefault = 512
	// streamWindowBytesMax limits the total size of a stream's unanswered writes.
	streamWindowBytesMax = 4 << 20
)

// Result is the outcome of one call of [Stream.Send].
type Result struct {
	// Sequence is the number that Send returned.
	Sequence uint64
	// Receipts has one receipt for each event, or is nil if Err is set.
	Receipts []ledger.Receipt
	// Err is nil, or an [*OutcomeUnknown], a [*Refused], an [*Unreachable] or a [*Tampered].
	Err error
}

// Stream sends many writes without waiting for each answer; see [Client.Stream]. Writes that depend on each other
// are recorded in the order in which they were sent, so you can send a whole chain of events on one item.
//
// If the connection breaks, the stream resends all unanswered writes to the next node. With [Config.ToLeader], it
// also moves to a new leader once all sent writes are answered.
//
// A refusal is reported only after all earlier writes have their results. The cause may be that an earlier write
// was lost, and then both writes are sent again.
//
// A stream uses up to three goroutines, which all end before Close returns.
type Stream struct {
	client  *Client
	ctx     context.Context
	deliver func(Result)
	window  int
	done    chan struct{} // closed when run ended
	work    chan struct{} // says that the state changed

	mu      sync.Mutex
	room    *sync.Cond      // signalled when pending shrinks or the stream ends
	pending []*pendingWrite // ascending by sequence
	unsent  int             // index in pending of the first not sent on this connection
	bytes   int             // of pending
	next    uint64          // sequence of the next write
	since   time.Time       // of the last progress, while something is pending
	closed  bool            // no more Send
	err     error           // set once: why the stream ended early
}

type pendingWrite struct {
	request  *custodyv1.AppendStreamRequest
	writes   []Write
	bytes    int
	sentOnce bool     // on any connection: its outcome may be unknown
	refused  *Refused // held until everything before it is settled
}

// Stream starts a bulk load, which the caller must end with [Stream.Close]. The window is how many writes may be
// unanswered at once; 0 means 512. Canceling ctx ends the whole stream.
//
// The stream calls deliver once for each write, one call at a time, in any order. That function should return
// quickly, and must not call [Stream.Send].
func (c *Client) Stream(ctx context.Context, window int, deliver func(Result)) *Stream {
	if window <= 0 {
		window = streamWindowDefault
	}
	s := &Stream{
		client:  c,
		ctx:     ctx,
		deliver: deliver,
		window:  window,
		done:    make(chan struct{}),
		work:    make(chan struct{}, 1),
	}
	s.room = sync.NewCond(&s.mu)
	go s.run()
	return s
}

// ErrStreamClosed is returned by Send after Close.
var ErrStreamClosed = errors.New("the stream is closed")

// Send queues one event, or all events of one group, and blocks while the window is full. It returns the number
// that the write's [Result] will have. After an error, the write is not queued and will not be sent.
func (s *Stream) Send(writes ...Write) (uint64, error) {
	if len(writes) == 0 {
		return 0, errors.New("no event to send")
	}
	p := &pendingWrite{request: &custodyv1.AppendStreamRequest{}, writes: writes}
	for _, w := range writes {
		p.request.Events = append(p.request.Events, w.request())
	}
	if p.bytes = proto.Size(p.request); p.bytes > RequestBytesMax-sequenceBytesMax {
		return 0, tooLarge(p.bytes)
	}
	if err := s.client.refuseStopped(s.ctx, writes...); err != nil {
		return 0, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	for s.err == nil && !s.closed && len(s.pending) > 0 && (len(s.pending) >= s.window || s.bytes+p.bytes > streamWindowBytesMax) {
		s.room.Wait()
	}
	switch {
	case s.err != nil:
		return 0, s.err
	case s.closed:
		return 0, ErrStreamClosed
	}
	p.request.Sequence = s.next
	s.next++
	if len(s.pending) == 0 {
		s.since = time.Now()
	}
	s.pending = append(s.pending, p)
	s.bytes += p.bytes
	s.wake()
	return p.request.Sequence, nil
}

// Close waits until every write has its result, and ends the stream. It returns an error only if the stream ended
// early. Single writes may have been refused even if it returns nil, so check each [Result].
func (s *Stream) Close() error {
	s.mu.Lock()
	s.closed = true
	s.room.Broadcast()
	s.wake()
	s.mu.Unlock()
	<-s.done
	return s.err
}

// wake makes whoever waits for work look at the stream's state.
func (s *Stream) wake() {
	select {
	case s.work <- struct{}{}:
	default:
	}
}

// run goes from node to node until the stream is finished or gives up.
func (s *Stream) run() {
	defer close(s.done)
	t := s.client.newCall()
	for {
		finished, ended := s.idle()
		if !finished && ended == nil {
			t, ended = s.round(t)
		}
		if finished || ended != nil {
			s.end(ended)
			return
		}
	}
}

// round tries every place once, or until the stream got on at one: then the next round
// begins there. It gives the call to go on with, or why the stream ends.
func (s *Stream) round(t *call) (*call, error) {
	c := s.client
	begin := c.begin(s.ctx, recording)
	search := c.search(recording, begin)
	defer search.end()
	for {
		f, err := search.next(s.ctx)
		if err != nil {
			return nil, t.lacking(s.ctx, err)
		}
		if f == nil {
			t.rounds++
			return t, s.hopeless(t)
		}
		session := &session{stream: s, node: f.node}
		err = t.stream(s.ctx, f, session.run)
		s.rewind()
		if err == nil || session.progress > 0 {
			c.answered(f, recording, begin)
		}
		if err == nil { // finished, or on to the leader
			return c.newCall(), nil
		}
		a, _ := t.classify(err)
		if !a.retry {
			return nil, a.refused(f.node.address)
		}
		t.note(f.node, a, false)
		if ended := context.Cause(s.ctx); ended != nil {
			return nil, t.ended(ended)
		}
		c.leader.failed(f.at, a.reached || session.progress > 0)
		c.hearLeader(a.leader)
		if session.progress > 0 {
			t.reached, t.rounds, t.delay = false, 0, retryDelayMin
		} else {
			search.failed(f, a.reached)
		}
		if err := s.hopeless(t); err != nil || session.progress > 0 {
			return t, err
		}
	}
}

// hopeless says why there is no use in going on. Where there is, it pauses.
func (s *Stream) hopeless(t *call) error {
	unknown, stuck := s.outlook()
	switch {
	case !t.reached && !unknown && t.rounds >= roundsUnreached, s.client.dialer.failure() != nil:
		return t.ended(nil)
	case stuck > s.client.patience:
		return t.ended(errPatience)
	}
	if ended := t.pause(s.ctx); ended != nil {
		return t.ended(ended)
	}
	return nil
}

// idle waits for something to send.
func (s *Stream) idle() (finished bool, ended error) {
	for {
		s.mu.Lock()
		pending, closed := len(s.pending), s.closed
		s.mu.Unlock()
		switch {
		case pending > 0:
			return false, nil
		case closed:
			return true, nil
		}
		select {
		case <-s.work:
		case <-s.ctx.Done():
			return false, &Unreachable{Ended: context.Cause(s.ctx)}
		}
	}
}

// outlook tells whether a pending write may have been recorded, and for how
// long there was no progress.
func (s *Stream) outlook() (unknown bool, stuck time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.pending {
		unknown = unknown || p.sentOnce
	}
	if len(s.pending) > 0 {
		stuck = time.Since(s.since)
	}
	return unknown, stuck
}

// rewind puts everything that is pending back to be sent on the next
// connection.
func (s *Stream) rewind() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsent = 0
	for _, p := range s.pending {
		p.refused = nil
	}
}

// end reports what is left and lets no more in.
func (s *Stream) end(cause error) {
	s.mu.Lock()
	left := s.pending
	s.pending, s.bytes = nil, 0
	s.closed = true
	s.err = cause
	s.room.Broadcast()
	s.mu.Unlock()
	for _, p := range left {
		err := cause
		if p.sentOnce {
			err = &OutcomeUnknown{Event: p.writes[0].Event.ID(), Cause: cause}
		}
		s.deliver(Result{Sequence: p.request.Sequence, Err: err})
	}
}

// session is a stream's use of one connection.
type session struct {
	stream   *Stream
	node     *node
	progress int         // answers that settled something; owned by run until it returns
	leaving  atomic.Bool // another node leads: nothing more is sent here
}

// errLeft ends a session that the stream does not need any more.
var errLeft = errors.New("the stream is finished")

// run sends what is pending and takes answers until the stream is finished or leaves
// for the leader, which gives nil, or the connection is of no more use.
func (x *session) run(ctx context.Context, n *node) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	rpc, err := n.ledger.AppendStream(ctx)
	if err != nil {
		return err
	}
	silence := newSilence(x.stream.client.attempt, func() { cancel(errSilent) })
	defer silence.stop()

	received := make(chan error, 1)
	go func() {
		err := x.receive(rpc, silence)
		cancel(errLeft)
		received <- err
	}()
	if err = x.send(ctx, rpc, silence); err == nil {
		// Every answer is here. A node that does not end the call holds nobody up.
		defer time.AfterFunc(x.stream.client.attempt, func() { cancel(errLeft) }).Stop()
		<-received
		return nil
	}
	cancel(err)
	err = <-received
	if errors.Is(context.Cause(ctx), errSilent) {
		return errSilent
	}
	return err
}

// send writes what is pending, waits for more, and half-closes when the stream is
// finished, or leaves and has every answer. nil means that it half-closed.
func (x *session) send(ctx context.Context, rpc custodyv1.LedgerService_AppendStreamClient, silence *silence) error {
	s := x.stream
	for {
		leaving := x.leaving.Load()
		s.mu.Lock()
		var p *pendingWrite
		if !leaving && s.unsent < len(s.pending) {
			p = s.pending[s.unsent]
			p.sentOnce = true
			s.unsent++
		}
		finished := s.closed && len(s.pending) == 0 || leaving && s.unsent == 0
		s.mu.Unlock()
		switch {
		case finished:
			return rpc.CloseSend()
		case p != nil:
			silence.expect()
			if err := rpc.Send(p.request); err != nil {
				return err
			}
		default:
			select {
			case <-s.work:
			case <-ctx.Done():
				return context.Cause(ctx)
			}
		}
	}
}

// receive takes answers until the connection ends or an answer says that this
// node cannot go on.
func (x *session) receive(rpc custodyv1.LedgerService_AppendStreamClient, silence *silence) error {
	for {
		response, err := rpc.Recv()
		if err != nil {
			return err
		}
		if x.stream.client.hearLeader(response.LeaderNodeId) {
			x.leaving.Store(true)
		}
		settled, due, err := x.stream.take(x.node, response)
		x.progress += len(settled)
		for _, result := range settled {
			x.stream.deliver(result)
		}
		if err != nil {
			return err
		}
		if due {
			silence.answered(x.stream.waiting())
			x.stream.wake()
		}
	}
}

// waiting tells whether an answer is due.
func (s *Stream) waiting() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unsent > 0
}

// take files one answer and gives the results that it settles. One that is not due changes
// nothing. An error says that the connection must be given up.
func (s *Stream) take(n *node, response *custodyv1.AppendStreamResponse) (settled []Result, due bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sent := s.pending[:s.unsent]
	at := sort.Search(len(sent), func(i int) bool { return sent[i].request.Sequence >= response.Sequence })
	if at == len(sent) || sent[at].request.Sequence != response.Sequence || sent[at].refused != nil {
		return nil, false, nil
	}
	p := sent[at]
	if response.Failure != nil {
		a := classifyFailure(response.Failure)
		if a.retry {
			return nil, true, &answerError{a}
		}
		p.refused = a.refused(n.address)
		return s.settle(), true, nil
	}
	receipts, err := checkReceipts(n, p.writes, response.Receipts)
	if err == nil {
		s.client.reportRecorded(s.ctx, p.writes, receipts)
	}
	s.remove(at)
	return append([]Result{{Sequence: p.request.Sequence, Receipts: receipts, Err: err}}, s.settle()...), true, nil
}

// settle removes and gives the refusals before which nothing is open any more. The caller holds mu.
func (s *Stream) settle() (results []Result) {
	for len(s.pending) > 0 && s.pending[0].refused != nil {
		results = append(results, Result{Sequence: s.pending[0].request.Sequence, Err: s.pending[0].refused})
		s.remove(0)
	}
	s.since = time.Now()
	s.room.Broadcast()
	return results
}

// remove forgets a write that was sent. Most answers are for the oldest, so the gap is closed
// from the front. The caller holds mu.
func (s *Stream) remove(at int) {
	s.bytes -= s.pending[at].bytes
	s.unsent--
	copy(s.pending[1:], s.pending[:at])
	s.pending[0], s.pending = nil, s.pending[1:]
}

// silence calls end when an answer is due and none comes for a time.
type silence struct {
	mu    sync.Mutex
	limit time.Duration
	timer *time.Timer
	armed bool
}

func newSilence(limit time.Duration, end func()) *silence {
	timer := time.AfterFunc(time.Hour, end)
	timer.Stop()
	return &silence{limit: limit, timer: timer}
}

func (q *silence) expect() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.armed {
		q.armed = true
		q.timer.Reset(q.limit)
	}
}

func (q *silence) answered(moreDue bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.timer.Stop()
	if q.armed = moreDue; moreDue {
		q.timer.Reset(q.limit)
	}
}

func (q *silence) stop() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.timer.Stop()
}
