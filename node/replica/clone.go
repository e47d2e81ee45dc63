package replica

import (
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/consensus"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// clone describes another process that runs under this node's server id, from a copy of the data folder, as one
// peer sees that process. Package consensus refuses such a start only if it can reach the other process itself.
type clone struct {
	process     uint64
	first, last uint64 // the peer's count of the clone's answers, in its first and its latest report
}

// heard updates the record with a peer's latest report. Counting starts again if the process is another one or its
// count went down.
func (c clone) heard(reached *custodyv1.Reached) clone {
	if c.first == 0 || c.process != reached.Process || reached.Answers < c.last {
		return clone{reached.Process, reached.Answers, reached.Answers}
	}
	c.last = reached.Answers
	return c
}

// runs reports whether the clone has answered a greeting that was sent after this process began. One new answer is
// not enough, because it may be the last answer of this node's own previous process.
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

// refuseClone fails once a majority of the nodes reach a clone. A single node's report must not stop this node.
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
	return fmt.Errorf("server %s is already running on another machine, where the nodes %v reach it; one data folder is a copy of the other, and %w",
		r.self, reaching, consensus.ErrRunsElsewhere)
}
