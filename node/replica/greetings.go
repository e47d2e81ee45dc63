package replica

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/replica/roster"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Governing is how a replica calls other nodes about members and rules.
type Governing interface {
	// Greet asks a node who it is. A program that does not know the call answers with rules
	// version 1 and nothing else.
	Greet(ctx context.Context, node string) (*custodyv1.GreetResponse, error)
	// Activate has a node record an activation, if it is the leader.
	Activate(ctx context.Context, node string, resolution []byte, leaveBehind bool) (*ledger.Rejection, error)
}

const (
	greetTimeout = 3 * time.Second
	// greetPeriod is how often a node is greeted while nothing waits for it.
	greetPeriod = time.Second
)

// greeting is what another node said last.
type greeting struct {
	server   consensus.ServerID
	knows    uint32 // the newest rules version that it may be sent
	inForce  uint32 // in its own ledger
	caughtUp bool
	answers  bool
	heard    time.Time // or when it was first asked
	process  uint64
	answered uint64 // greetings, by that process
	clone    clone  // of this node
	// takesNoWrites is set if that node, as leader, records nothing.
	takesNoWrites bool

	asked  time.Time
	asking bool
	mark   uint64 // what this node had applied when it asked before
}

// isOfCopy reports whether another server of the same node answered. Calls go to a node and not to a server, so a
// connection that was opened while the node was down can stay with a copy that waits for its place.
func (g greeting) isOfCopy(of consensus.ServerID) bool {
	return g.answers && g.server.Node == of.Node && g.server != of
}

// greetings are guarded by mu.
type greetings struct {
	mu sync.Mutex
	of map[string]greeting
}

func (g *greetings) get(node string) greeting {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.of[node]
}

func (g *greetings) update(node string, change func(*greeting)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	last, ok := g.of[node]
	if !ok {
		last = greeting{heard: time.Now(), mark: math.MaxUint64}
	}
	change(&last)
	g.of[node] = last
}

// Greeting answers another node.
func (r *Replica) Greeting() *custodyv1.GreetResponse {
	status := r.node.Status()
	response := &custodyv1.GreetResponse{
		ServerId: r.self.String(), RulesVersion: ledger.RulesVersionNewest, RulesInForce: r.store.Governance().RulesVersion(),
		Orders: r.roster.Orders(r.clock()), Process: r.process, Reached: r.greeted(), TakesNoWrites: status.MayNotLead != "" || status.Stalled,
	}
	if r.live() == nil {
		response.AppliedIndex = r.node.AppliedIndex()
	}
	return response
}

// greetAll greets, in the background, the nodes that are due. Raft requests wait for the
// first answer of a node, so a silent one is asked at every call once that matters.
// So is a leader that is silent or takes no writes, because readiness waits for its answer.
func (r *Replica) greetAll(ctx context.Context) {
	urgent := r.rulesNeeded() > ledger.RulesVersion1
	leader := r.Leader()
	for _, node := range r.Admitted() {
		r.greetings.update(node.ID, func(g *greeting) {
			holdsUpReadiness := node.ID == leader && (!g.answers || g.takesNoWrites)
			isAwaited := urgent && !g.caughtUp || holdsUpReadiness
			if node.ID != r.self.Node && !g.asking && (time.Since(g.asked) >= greetPeriod || isAwaited) {
				g.asking, g.asked = true, time.Now()
				r.loops.Go(func() { r.greet(ctx, node.ID) })
			}
		})
	}
}

// greetNow greets a node without noting the answer.
func (r *Replica) greetNow(ctx context.Context, node string) (*custodyv1.GreetResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, greetTimeout)
	defer cancel()
	return r.governing.Greet(ctx, node)
}

// greet asks a node about itself and records the answer. It also ends this process if a majority reaches a clone of
// it, and takes over the node's orders that set a leader aside.
func (r *Replica) greet(ctx context.Context, node string) {
	applied := r.node.AppliedIndex()
	response, err := r.greetNow(ctx, node)
	r.greetings.update(node, func(g *greeting) {
		if ctx.Err() != nil {
			return // this node gave up, which says nothing of the other
		}
		g.asking, g.answers, g.caughtUp = false, err == nil, err == nil && response.AppliedIndex >= max(g.mark, 1)
		g.takesNoWrites = response.GetTakesNoWrites()
		g.mark, g.clone = applied, r.cloneIn(response, g.clone)
		if err != nil {
			// The node may come back with an older release, though not with one too old for the rules that its
			// ledger has in force.
			g.knows = g.inForce
			return
		}
		g.heard, g.knows, g.inForce = time.Now(), response.RulesVersion, response.RulesInForce
		if g.server, err = consensus.ParseServerID(response.ServerId); err != nil || g.server.Node != node {
			g.server = consensus.ServerID{}
		}
		if g.process != response.Process {
			g.process, g.answered = response.Process, 0
		}
		g.answered++
	})
	if err := r.refuseClone(); err != nil {
		r.fatal(err)
	}
	orders := response.GetOrders()
	for _, order := range orders[:min(len(orders), roster.OrdersMax)] {
		_ = r.roster.Hold(order, r.clock()) // what does not hold here is that node's affair
	}
}
