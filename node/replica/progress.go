package replica

import (
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Progress says where each node stands, and what changes of members wait for.
func (r *Replica) Progress() *custodyv1.GetProgressResponse {
	state, servers := r.governance(), r.node.Members()
	revision := state.Revision()
	p := &custodyv1.GetProgressResponse{RulesVersion: state.RulesVersion(), Cluster: revision.Cluster, ChangedIndex: revision.Index}
	wait := func(format string, args ...any) { p.WaitsFor = append(p.WaitsFor, fmt.Sprintf(format, args...)) }
	for _, node := range state.Nodes() {
		n := r.progressOf(node.ID)
		p.Nodes = append(p.Nodes, n)
		at := slices.IndexFunc(servers, func(m consensus.Member) bool { return m.Server.Node == node.ID })
		if at < 0 {
			n.Stage = custodyv1.NodeStage_NODE_STAGE_AWAITED
			wait("node %s has to start: %s runs `custodyd join`, then `custodyd run`. "+
				"If it runs already, it is not reached at %s: check that address and its firewall", node.ID, node.Association, node.PeerAddress)
			continue
		}
		if !servers[at].Voter {
			n.Stage = custodyv1.NodeStage_NODE_STAGE_JOINED
			wait("node %s has joined; it votes once it has caught up and is in force", node.ID)
		}
		servers = slices.Delete(servers, at, at+1)
	}
	for _, m := range servers {
		p.Nodes = append(p.Nodes, &custodyv1.NodeProgress{NodeId: m.Server.Node, Stage: custodyv1.NodeStage_NODE_STAGE_LEAVING})
		wait("node %s is taken out once a majority of the others answers", m.Server.Node)
	}
	if next, ok := state.Next(); ok {
		wait("the adopted proposal comes into force when %d of the old and %d of the new nodes have signed one checkpoint", state.InForce.Quorum, next.Quorum)
	}
	return p
}

func (r *Replica) progressOf(node string) *custodyv1.NodeProgress {
	n := &custodyv1.NodeProgress{NodeId: node, Stage: custodyv1.NodeStage_NODE_STAGE_VOTING, SetAsideUntilMs: r.roster.AsideUntil(node, r.clock())}
	switch g := r.greetings.get(node); {
	case node == r.self.Node:
		n.RulesVersion = ledger.RulesVersionNewest
	case g.answers:
		n.RulesVersion = g.knows
	case !g.heard.IsZero():
		n.SilentMs = uint64(time.Since(g.heard).Milliseconds())
	}
	return n
}
