package client

import (
	"context"
	"slices"
	"time"
)

const (
	// headStartDefault is the default of [Config.HeadStart]. RFC 8305 recommends this delay.
	headStartDefault = 250 * time.Millisecond

	// witnessHeadStarts is how many of them those have that are to check on a node, before
	// it is asked itself.
	witnessHeadStarts = 3
)

// search is one round of a call through the places. They are tried a head start apart, and
// whichever answers first is asked. It is used by one goroutine, which ends it.
type search struct {
	client  *Client
	kind    callKind
	begin   int      // the place to try first
	started bool     // plan has filled left
	left    []int    // not tried yet, in their order
	again   []int    // tried a second time
	waiting []*found // connecting, in the order in which they began
	asked   *found   // given last

	settled chan *found // nil until there is something to wait for
	ctx     context.Context
	cancel  context.CancelFunc
}

// found is a node that a search came to.
type found struct {
	at    int // index of its place
	node  *node
	since time.Time // when the search turned to it
	up    bool      // it was connected; if not, a call fails and tells why
}

func (c *Client) search(kind callKind, begin int) *search {
	return &search{client: c, kind: kind, begin: begin}
}

// plan lists the places to try. For a read, it leaves out those that Config.ReadOnlyAt excludes.
func (s *search) plan(ctx context.Context) (err error) {
	c := s.client
	var association string
	if s.kind == reading && c.readOnlyAt != nil {
		if association, err = c.readOnlyAt(ctx); err != nil {
			return err
		}
	}
	s.left, s.started = c.order(s.kind, s.begin), true
	if association == "" {
		return nil
	}
	if only, hasNode := c.Members().InForce.NodeOf(association); hasNode {
		s.left = slices.DeleteFunc(s.left, func(at int) bool { return c.places.all()[at].node != only.ID })
		c.logins.freeFor(only.ID)
	}
	return nil
}

// next gives the node to ask, until the next call or the end; nil when all were asked. An
// error is that of Config.Login or Config.ReadOnlyAt, or the end of ctx.
func (s *search) next(ctx context.Context) (*found, error) {
	s.leave()
	if !s.started {
		if err := s.plan(ctx); err != nil {
			return nil, err
		}
	}
	f, err := s.find(ctx)
	s.asked = f
	return f, err
}

func (s *search) leave() {
	if s.asked != nil {
		s.client.places.all()[s.asked.at].leave(s.asked.node)
		s.asked = nil
	}
}

func (s *search) find(ctx context.Context) (*found, error) {
	var overdue <-chan time.Time
	for {
		if overdue == nil && len(s.left) > 0 {
			f, err := s.start(ctx)
			if err != nil {
				return nil, err
			}
			if f.up = f.node.isUp(); f.up {
				s.giveUp(f)
				return f, nil
			}
			s.wait(f)
			if len(s.left) > 0 {
				timer := time.NewTimer(s.headStart())
				defer timer.Stop()
				overdue = timer.C
			}
		}
		if len(s.waiting) == 0 {
			return nil, nil
		}
		select {
		case f := <-s.settled:
			at := slices.Index(s.waiting, f)
			if at < 0 { // given up meanwhile
				continue
			}
			s.waiting = slices.Delete(s.waiting, at, at+1)
			if f.up = f.node.isUp(); f.up {
				s.giveUp(f)
			}
			return f, nil
		case <-overdue:
			overdue = nil
		case <-ctx.Done():
			f := s.waiting[0]
			s.waiting = s.waiting[1:]
			return f, nil
		}
	}
}

// start turns to the next place.
func (s *search) start(ctx context.Context) (*found, error) {
	at := s.left[0]
	p := s.client.places.all()[at]
	var shown *login
	if s.kind == reading && p.socket == "" { // whoever may open the socket is known
		var err error
		if shown, err = s.client.logins.get(ctx); err != nil {
			return nil, err
		}
	}
	n, err := p.enter(shown)
	if err != nil {
		return nil, err
	}
	s.left = s.left[1:]
	return &found{at: at, node: n, since: time.Now()}, nil
}

// headStart is what the places tried so far have before the next one.
func (s *search) headStart() time.Duration {
	if s.kind == checking && s.client.sameNode(s.left[0], int(s.client.first.Load())) {
		return witnessHeadStarts * s.client.headStart
	}
	return s.client.headStart
}

// wait has next told when a connection is up or has failed.
func (s *search) wait(f *found) {
	if s.settled == nil {
		s.settled = make(chan *found)
		s.ctx, s.cancel = context.WithCancel(context.Background())
	}
	s.waiting = append(s.waiting, f)
	go func() {
		ctx, cancel := context.WithDeadline(s.ctx, f.since.Add(s.client.attempt))
		defer cancel()
		f.node.connect(ctx)
		select {
		case s.settled <- f:
		case <-s.ctx.Done():
		}
	}()
}

// giveUp ends what still connects, because f is there: the call may take long. Should f not
// be able to answer, those places are tried again. Which began before f gave no answer.
func (s *search) giveUp(f *found) {
	for _, w := range s.waiting {
		p := s.client.places.all()[w.at]
		if w.since.Before(f.since) {
			p.heard(false)
		}
		p.leave(w.node)
		s.left = append(s.left, w.at)
	}
	s.waiting = nil
}

// repeat has the same place tried next, over a new connection.
func (s *search) repeat(f *found) { s.left = slices.Insert(s.left, 0, f.at) }

// failed notes that a node could not answer, so that another one may see the login.
// Where its connection was lost meanwhile the same place is tried once more: nodes end old
// connections, and that says nothing of them.
func (s *search) failed(f *found, reached bool) {
	s.client.logins.free(f.node)
	switch {
	case reached:
	case f.up && !f.node.isUp() && !slices.Contains(s.again, f.at):
		s.again = append(s.again, f.at)
		s.repeat(f)
	default:
		s.client.places.all()[f.at].heard(false)
	}
}

// end gives up all places that have not answered.
func (s *search) end() {
	s.leave()
	if s.cancel != nil {
		s.cancel()
	}
	for _, w := range s.waiting {
		s.client.places.all()[w.at].leave(w.node)
	}
	s.waiting = nil
}
