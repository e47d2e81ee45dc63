package cosign

import (
	"context"
	"slices"
	"sync"
	"time"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// questionTimeout is how long a question for heads may take, from its sending.
	questionTimeout = time.Second
	// repeatPeriod is the least time between the sendings of a failed question and of the next question.
	repeatPeriod = 200 * time.Millisecond
)

// A question is one call of Heads. All callers that ask for it before it is sent share it.
type question struct {
	// isFull asks for the peer's clock and signed notes too.
	isFull bool
	// done is closed when the question has ended. The fields below are set by then.
	done chan struct{}

	response       *custodyv1.HeadsResponse // nil if the question failed
	sent, answered time.Time                // by this node's wall clock
	roundTrip      time.Duration
}

// questions keeps at most one question in flight to each peer. However many requests a leader sends, it can therefore
// not crowd out the questions between two other nodes. It is safe for concurrent use.
type questions struct {
	mu    sync.Mutex
	lines map[string]*line
}

// A line is the state of the questions to one peer.
type line struct {
	next *question // not sent yet; nil if nobody has asked
	// isBusy says that a goroutine runs sendQuestions for this peer.
	isBusy bool
	// hasFailed says that the last question failed. The peer then counts as unreachable.
	hasFailed bool
}

// question returns the next question to a peer, which is sent after this call. It does not block.
func (s *Cosigner) question(node string, isFull bool) *question {
	s.questions.mu.Lock()
	defer s.questions.mu.Unlock()
	l := s.questions.lines[node]
	if l == nil {
		l = new(line)
		s.questions.lines[node] = l
	}
	if l.next == nil {
		l.next = &question{done: make(chan struct{})}
	}
	l.next.isFull = l.next.isFull || isFull
	if !l.isBusy {
		l.isBusy = true
		s.spawn(func() { s.sendQuestions(node, l) })
	}
	return l.next
}

// sendQuestions sends one question after the other, until nobody has a further question. It repeats a failed question
// by itself, so that a member counts as unreachable only while it is.
func (s *Cosigner) sendQuestions(node string, l *line) {
	for mustRepeat := false; ; {
		q := s.questions.takeNext(l, mustRepeat)
		if q == nil {
			return
		}
		s.send(node, q)
		hasFailed := q.response == nil
		s.questions.mu.Lock()
		l.hasFailed = hasFailed
		s.questions.mu.Unlock()
		close(q.done)
		if hasFailed && (s.ctx.Err() != nil || !s.pause(repeatPeriod-q.roundTrip)) {
			return
		}
		mustRepeat = hasFailed && slices.Contains(s.comparedNodes(s.members()), node)
	}
}

// takeNext returns the question to send. If there is none, the line is no longer busy.
func (qs *questions) takeNext(l *line, mustRepeat bool) *question {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	q := l.next
	if q == nil && mustRepeat {
		q = &question{done: make(chan struct{})}
	}
	l.next, l.isBusy = nil, q != nil
	return q
}

// send shows a peer this node's head and ticket, and notes the head and the ticket in the answer.
func (s *Cosigner) send(node string, q *question) {
	ctx, cancel := context.WithTimeout(s.ctx, questionTimeout)
	defer cancel()
	before := s.heads.of(node)
	request := &custodyv1.HeadsRequest{Head: s.heads.own(), HeadOnly: !q.isFull}
	request.Ticket, request.Missing = s.ticketFor(node)

	sent, began := s.clock(), time.Now()
	response, err := s.peers.Heads(ctx, node, request)
	q.sent, q.answered, q.roundTrip = sent, s.clock(), time.Since(began)
	if err != nil {
		return
	}
	s.heads.noteAnswer(node, s.heads.read(response.Head), before)
	if s.noteTicket(node, response.Ticket) == nil {
		q.response = response
	}
}

// isUnreachable reports whether the last question to a peer has failed.
func (s *Cosigner) isUnreachable(node string) bool {
	s.questions.mu.Lock()
	defer s.questions.mu.Unlock()
	l := s.questions.lines[node]
	return l != nil && l.hasFailed
}

// await waits until a channel is closed. The error is that of ctx, or says that the Cosigner is closed.
func (s *Cosigner) await(ctx context.Context, done <-chan struct{}) error {
	select {
	case <-done:
	case <-s.ctx.Done():
	case <-ctx.Done():
		return ctx.Err()
	}
	return s.ctx.Err()
}

// askInTime asks nodes side by side, and returns when each question has been answered or has failed. A node that is
// unreachable or set aside is asked, but not awaited. The questions outlive ctx, so that a caller that hangs up can make
// no node look unreachable. The errors are those of await.
func (s *Cosigner) askInTime(ctx context.Context, nodes []string, ask func(node string) (done <-chan struct{})) error {
	var awaited []<-chan struct{}
	for _, node := range nodes {
		isAwaited := !s.isUnreachable(node) && !s.config.IsSetAside(node)
		if done := ask(node); isAwaited {
			awaited = append(awaited, done)
		}
	}
	for _, done := range awaited {
		if err := s.await(ctx, done); err != nil {
			return err
		}
	}
	return s.ctx.Err()
}

// askHeadOnly asks a peer for nothing but its head. The channel is closed when the question has ended.
func (s *Cosigner) askHeadOnly(node string) <-chan struct{} { return s.question(node, false).done }

// askFully asks a peer for its clock and signed notes too. The channel is closed when the answer has been judged.
func (s *Cosigner) askFully(node string) <-chan struct{} {
	q, judged := s.question(node, true), make(chan struct{})
	s.spawn(func() {
		defer close(judged)
		if s.await(s.ctx, q.done) == nil {
			s.takeAnswer(node, q)
		}
	})
	return judged
}

// askHeads asks nodes fully, side by side, and returns when all questions have ended or ctx has.
func (s *Cosigner) askHeads(ctx context.Context, nodes []string) {
	var asked []<-chan struct{}
	for _, node := range nodes {
		asked = append(asked, s.askFully(node))
	}
	for _, judged := range asked {
		_ = s.await(ctx, judged)
	}
}
