package client

import (
	"context"
	"slices"
	"time"
)

// ownNodeRetry is for how long reads stay at another node before they try that of the caller's association again.
const ownNodeRetry = 10 * time.Minute

// callKind is the purpose of a call.
type callKind int

const (
	// asking records nothing, and begins at the node that answered last.
	asking callKind = iota
	// reading is asking for contents, which nodes show to callers that they know. It
	// begins at the node that knows this one.
	reading
	// recording may leave something on the ledger, so that silence is not its end, and
	// begins at the leader, where the client knows one.
	recording
	// entrusting is recording by a node that gives its word for it. Another one than the
	// leader is the better witness.
	entrusting
	// checking asks about what a node has just said, and begins at another one.
	checking
)

// begin gives the index of the place that a call begins at.
func (c *Client) begin(ctx context.Context, kind callKind) int {
	if kind == reading {
		c.retryOwnNode()
	}
	last := int(c.first.Load())
	switch kind {
	case asking, entrusting:
		return last
	case reading:
		if knows := c.logins.place(); knows != nil {
			return slices.Index(c.places.all(), knows)
		}
		return last
	case checking:
		for i := range c.places.all() {
			if at := (last + i) % len(c.places.all()); !c.sameNode(at, last) {
				return at
			}
		}
		return last
	}
	if c.leader.doubted() {
		c.askLeader(ctx, c.places.all()[last])
	}
	return c.leader.index(last)
}

// beginAt has later calls begin at a place.
func (c *Client) beginAt(at int) {
	c.first.Store(int32(at))
	c.firstSince.Store(time.Now().UnixNano())
}

// retryOwnNode has calls begin at the node of the caller's association again, once they have been away for
// ownNodeRetry. Otherwise one slow answer would show all later reads of a running program to another association.
func (c *Client) retryOwnNode() {
	if c.association == "" || time.Since(time.Unix(0, c.firstSince.Load())) < ownNodeRetry {
		return
	}
	own, hasNode := c.Members().InForce.NodeOf(c.association)
	places := c.places.all()
	at := slices.IndexFunc(places, func(p *place) bool { return p.node == own.ID && !p.retired.Load() })
	if !hasNode || at < 0 {
		return
	}
	c.logins.freeFor(own.ID)
	if places[c.first.Load()].node != own.ID {
		c.beginAt(at)
	}
}

// sameNode tells whether two places are addresses of one node, as far as that is known.
func (c *Client) sameNode(a, b int) bool {
	return a == b || c.places.all()[a].node != "" && c.places.all()[a].node == c.places.all()[b].node
}

// order gives the indexes of all places as a call goes through them: the one it begins
// at, and then from the one that answered last on. Those that gave no answer come last, and
// before them the node that is checked on.
func (c *Client) order(kind callKind, begin int) []int {
	last, places := int(c.first.Load()), c.places.all()
	order := make([]int, 0, len(places))
	order = append(order, begin)
	for i := range places {
		if at := (last + i) % len(places); at != begin {
			order = append(order, at)
		}
	}
	order = slices.DeleteFunc(order, func(at int) bool { return places[at].retired.Load() })
	if kind != checking && !slices.ContainsFunc(places, (*place).isSilent) {
		return order
	}
	rank := make([]int, len(places))
	for at, p := range places {
		switch {
		case p.isSilent():
			rank[at] = 2
		case kind == checking && c.sameNode(at, last):
			rank[at] = 1
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return rank[a] - rank[b] })
	return order
}

// answered has later calls begin at the node that answered. One that was asked to check on
// another one does not take its place.
func (c *Client) answered(f *found, kind callKind, begin int) {
	c.places.all()[f.at].heard(true)
	if f.at != begin && kind != checking {
		c.beginAt(f.at)
	}
	if !c.anyAnswer.Load() {
		c.anyAnswer.Store(true)
	}
}
