package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/consensus"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Replaced reports whether this node knows that another server of its node id has taken its place in the cluster.
// A replaced server hears from no leader again, so it learns that only from [Replica.CheckPlace].
func (r *Replica) Replaced() bool { return r.replaced.Load() }

// CheckPlace finds out from the statuses of other nodes whether this server was replaced. The caller must know that
// the server has joined, because a server that still waits for its place sees its predecessor there.
// If no status is recent enough to tell, the last result stands.
func (r *Replica) CheckPlace(others []*custodyv1.GetStatusResponse) {
	own := r.node.Status()
	var newest *custodyv1.GetStatusResponse
	for _, other := range others {
		if knowsLaterServers(other, own) && other.RaftCommitIndex >= newest.GetRaftCommitIndex() {
			newest = other
		}
	}
	if newest == nil {
		return
	}
	r.replaced.Store(slices.ContainsFunc(newest.Members, func(m *custodyv1.MemberStatus) bool {
		return m.NodeId == r.self.Node && m.ServerId != r.self.String()
	}))
}

// knowsLaterServers reports whether another node's list of servers is at least as new as this server's own.
// A node that lags may still list this server's predecessor.
func knowsLaterServers(other *custodyv1.GetStatusResponse, own consensus.Status) bool {
	leads := other.State == custodyv1.NodeState_NODE_STATE_LEADER && other.RaftTerm >= own.Term
	return leads || other.RaftCommitIndex >= max(own.LastIndex, own.AppliedIndex)
}

// ErrOtherServer is wrapped by the refusal to let a server join while the other nodes find another server of its node.
var ErrOtherServer = errors.New("replica: another server of this node was the last to answer")

// reaches fails unless a server answers a new greeting of its node. Calls go to a node and not to a server, so the
// old server would otherwise answer for its copy.
func (r *Replica) reaches(ctx context.Context, server consensus.ServerID) error {
	if r.governing == nil {
		return nil
	}
	response, err := r.greetNow(ctx, server.Node)
	if err != nil {
		return fmt.Errorf("replica: the leader does not reach server %s; check its peer_address and its firewall: %v", server, err)
	}
	if response.ServerId != server.String() {
		return fmt.Errorf("%w: the leader reached %.100s", ErrOtherServer, response.ServerId)
	}
	return nil
}
