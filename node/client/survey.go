package client

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/node/contract"
)

// A node cannot prove that members have not changed. So before a client takes anything for
// final, it asks all its addresses whether they know later members: a survey.
const (
	surveyInterval = time.Minute
	// surveyIntervalFailing is the interval while no node answers calls.
	surveyIntervalFailing = time.Second
	// Calls wait one head start for addresses that are slow to answer a survey. Once in
	// thoroughInterval they wait thoroughHeadStarts, so that distant nodes are heard too.
	thoroughInterval   = 24 * time.Hour
	thoroughHeadStarts = 8
)

type surveys struct {
	ctx     context.Context // ends with the client
	cancel  context.CancelFunc
	running sync.WaitGroup

	surveyMu sync.Mutex
	began    time.Time       // of the last survey
	ready    <-chan struct{} // closed when calls need not wait for it any longer
	ended    time.Time       // when a survey last ran to its end
	thorough time.Time       // when the last thorough one began
}

func (s *surveys) stop() {
	s.surveyMu.Lock()
	s.cancel()
	s.surveyMu.Unlock()
	s.running.Wait()
}

// MembersAsked returns when the client last waited for slow nodes to report changes of members. Save it for
// [Config.MembersAsked], so that a node that is down does not delay every start of your program.
func (c *Client) MembersAsked() time.Time {
	c.members.surveyMu.Lock()
	defer c.members.surveyMu.Unlock()
	return c.members.thorough
}

// AskMembers asks all nodes who runs the ledger, and returns the newest state that one of them proves. If no node
// answers, it returns what the client knew before. If nodes prove two conflicting histories, the error is a
// [*Tampered] that wraps [ErrOtherHistory].
func (c *Client) AskMembers(ctx context.Context) (Members, error) {
	err := c.awaitSurvey(ctx, 0, true)
	return c.Members(), err
}

// RecentMembers is like [Client.AskMembers], but asks at most once a minute, and waits for slow nodes at most once
// a day.
func (c *Client) RecentMembers(ctx context.Context) (Members, error) {
	err := c.awaitSurvey(ctx, surveyInterval, false)
	return c.Members(), err
}

// RefreshMembers asks the node that answered last whether the members have changed and, only if so, asks all nodes.
// Call it before you save [Members.Proof], so that your program learns of new nodes before the old ones are gone.
// It does nothing if no node has answered yet, or if all nodes were asked in the last minute.
func (c *Client) RefreshMembers(ctx context.Context) error {
	if !c.anyAnswer.Load() || c.members.recent() {
		return nil
	}
	first := c.first.Load()
	p := c.places.all()[first]
	n, err := p.enter(nil)
	if err != nil {
		return err
	}
	defer p.leave(n)
	if !contract.HasLaterMembers(ctx, n.conn, c.Members().Revision()) {
		return nil
	}
	return c.awaitSurvey(ctx, 0, true)
}

// recent reports whether a survey has just ended. A survey that is still running may not end before the program does.
func (s *surveys) recent() bool {
	s.surveyMu.Lock()
	defer s.surveyMu.Unlock()
	return time.Since(s.ended) < surveyInterval
}

// lookForMembers follows a round in which no node could answer: they may have moved.
func (t *call) lookForMembers(ctx context.Context) {
	_ = t.client.awaitSurvey(ctx, surveyIntervalFailing, !t.reached) // two histories are reported where it matters
}

// checkMember comes before an answer is taken for final. It has a former member's passed over.
func (c *Client) checkMember(ctx context.Context, n *node) error {
	err := c.awaitSurvey(ctx, surveyInterval, false)
	if isTampered(err) {
		return err
	}
	if err != nil || n.place.retired.Load() {
		return &answerError{answer{code: codes.Unavailable, message: "it is not known to be the node of a member today", retry: true, unknown: true, reached: true}}
	}
	return nil
}

func (c *Client) awaitSurvey(ctx context.Context, maxAge time.Duration, thorough bool) error {
	select {
	case <-c.startSurvey(maxAge, thorough):
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if split := c.members.split.Load(); split != nil {
		return split
	}
	return nil
}

// startSurvey begins one unless the last is young enough. Late answers still count.
func (c *Client) startSurvey(maxAge time.Duration, thorough bool) <-chan struct{} {
	s := &c.members.surveys
	s.surveyMu.Lock()
	defer s.surveyMu.Unlock()
	if s.ctx.Err() != nil {
		return s.ctx.Done()
	}
	if time.Since(s.began) < maxAge {
		return s.ready
	}
	s.began = time.Now()
	wait := c.headStart
	if thorough || time.Since(s.thorough).Abs() > thoroughInterval {
		wait, s.thorough = thoroughHeadStarts*c.headStart, s.began
	}
	ready, done := context.WithTimeout(s.ctx, min(wait, c.attempt/2))
	s.ready = ready.Done()
	s.running.Go(func() {
		defer done()
		ctx, cancel := context.WithTimeout(s.ctx, c.attempt)
		defer cancel()
		c.survey(ctx)
		s.surveyMu.Lock()
		defer s.surveyMu.Unlock()
		s.ended = time.Now()
	})
	return s.ready
}

// survey asks all places side by side, and then those that their answers have added.
func (c *Client) survey(ctx context.Context) {
	for asked := 0; asked < len(c.places.all()); {
		known := c.members.current.Load()
		var asking sync.WaitGroup
		for _, p := range c.places.all()[asked:] {
			if asked++; !p.retired.Load() {
				asking.Go(func() { c.askForMembers(ctx, p.address, known) })
			}
		}
		asking.Wait()
	}
}

func (c *Client) askForMembers(ctx context.Context, a address, known *Members) {
	conn, err := a.connection(unpinned(), c.userAgent)
	if err != nil {
		return
	}
	defer conn.Close()
	proof := contract.FetchMembers(ctx, conn, known.Revision())
	report, err := bundle.Verify(proof, c.trust)
	if err != nil {
		return // nothing new, or a stranger's noise
	}
	shown := membersOf(proof, report)
	if err := c.adopt(shown, report); err != nil {
		refusal := &Tampered{Node: a.text(), Index: ledger.NoLink, What: "its proof of members contradicts another one", Err: err}
		if shown.continues(known) {
			c.members.split.Store(refusal)
		} else {
			c.warnf("%w", refusal)
		}
	}
}
