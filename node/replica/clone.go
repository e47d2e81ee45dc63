package replica

import (
	"fmt"
	"maps"
	"slices"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// clone is another process of this node's server, as one other node reaches it. It has a copy
// of the data folder; consensus refuses such a start only while it can reach the other process.
type clone struct {
	process     uint64
	first, last uint64 // its answers to that node, when this one first and last heard of them
}

// heard takes what the other node says now of the server that it reaches.
func (c clone) heard(reached *custodyv1.Reached) clone {
	if c.first == 0 || c.process != reached.Process || reached.Answers < c.last {
		return clone{reached.Process, reached.Answers, reached.Answers}
	}
	c.last = reached.Answers
	return c
}

// runs tells that the clone has answered a question that was asked after this process began.
// One answer does not show it: that may be the last of this node's own earlier process.
func (c clone) runs() bool { return c.last-c.first >= 2 }

// greeted lists the servers that have answered this node's greetings.
func (r *Replica) greeted() (reached []*custodyv1.Reached) {
	r.greetings.mu.Lock()
	defer r.greetings.mu.Unlock()
	for _, node := range slices.Sorted(maps.Keys(r.greetings.of)) {
		if g := r.greetings.of[node]; g.answered > 0 {
			reached = append(reached, &custodyv1.Reached{ServerId: g.server.String(), Process: g.process, Answers: g.answered})
		}
	}
	return reached
}

// cloneIn updates what a node has said of a clone by its latest greeting, which may be nil.
func (r *Replica) cloneIn(response *custodyv1.GreetResponse, known clone) clone {
	for _, reached := range response.GetReached() {
		if reached.ServerId == r.self.String() && reached.Process != r.process {
			return known.heard(reached)
		}
	}
	return clone{}
}

// refuseClone fails once a majority of the nodes reach a clone. One node's word ends nobody.
func (r *Replica) refuseClone() error {
	nodes := r.Admitted()
	var reaching []string
	for _, node := range nodes {
		if r.greetings.get(node.ID).clone.runs() {
			reaching = append(reaching, node.ID)
		}
	}
	if len(reaching) <= len(nodes)/2 {
		return nil
	}
	return fmt.Errorf("server %s is already running on another machine, where the nodes %v reach it; one data folder is a copy of the other. "+
		"Two copies would vote twice. Leave this one stopped. To move the node, stop the other one first, then copy its folder anew", r.self, reaching)
}
