package replica

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
)

// SubmitResolution takes an order that sets a leader aside, or has the leader record an
// activation. The errors are those of consensus.
func (r *Replica) SubmitResolution(ctx context.Context, resolution []byte, leaveBehind bool) (*ledger.Rejection, error) {
	_, motion, rejection := ledger.DecodeResolution(resolution)
	switch leader := r.LeaderElsewhere(); {
	case rejection != nil:
		return rejection, nil
	case motion.GetSetAside() != nil:
		return r.roster.Hold(resolution, r.clock()), nil
	case leader != "":
		return r.forwardActivation(ctx, leader, resolution, leaveBehind)
	}
	return r.Activate(ctx, resolution, leaveBehind)
}

// forwardActivation has the leader record an activation. If the leader refuses, this node runs the same checks itself.
func (r *Replica) forwardActivation(ctx context.Context, leader string, resolution []byte, leaveBehind bool) (*ledger.Rejection, error) {
	told, err := r.governing.Activate(ctx, leader, resolution, leaveBehind)
	if told == nil || err != nil {
		return nil, err
	}
	if own, err := r.checkActivation(ctx, resolution, leaveBehind); own != nil || err != nil {
		return own, err
	}
	return nil, r.unconfirmedRefusal(leader, told)
}

// checkActivation returns why an activation cannot be recorded now, or nil.
func (r *Replica) checkActivation(ctx context.Context, resolution []byte, leaveBehind bool) (*ledger.Rejection, error) {
	version, rejection := activationOf(resolution)
	if rejection != nil {
		return rejection, nil
	}
	if rejection, err := r.store.TryResolution(uint64(r.clock().UnixMilli()), resolution); rejection != nil || err != nil {
		return rejection, err
	}
	return r.nodesKnow(ctx, version, leaveBehind), nil
}

// Activate records the activation of a rules version, on the leader, and returns when this node has applied it.
// Activating a version that is already in force succeeds and does nothing. Unless leaveBehind is set, every node
// must confirm that it knows the version.
func (r *Replica) Activate(ctx context.Context, resolution []byte, leaveBehind bool) (*ledger.Rejection, error) {
	version, rejection := activationOf(resolution)
	if rejection != nil || version <= r.store.Governance().RulesVersion() {
		return rejection, nil
	}
	if err := r.mayPropose(); err != nil {
		return nil, err
	}
	// An activation that the rules refuse must stay out of Raft's log, where it would hold up older programs.
	if rejection, err := r.checkActivation(ctx, resolution, leaveBehind); rejection != nil || err != nil {
		return rejection, err
	}
	r.expectRules(version)
	result, err := r.proposeAlone(ctx, kindActivation, resolution)
	if err != nil || version <= r.store.Governance().RulesVersion() {
		return nil, err
	}
	return result.refused, nil
}

func activationOf(resolution []byte) (version uint32, _ *ledger.Rejection) {
	_, motion, rejection := ledger.DecodeResolution(resolution)
	if rejection == nil && motion.GetActivate() == nil {
		rejection = ledger.Reject(ledger.ResolutionInvalid, "a running ledger records only activations; a recovery record is for `custodyd recover begin`")
	}
	return motion.GetActivate().GetVersion(), rejection
}

// activatedBy returns the rules version that a server must know before it is sent an activation command. The result
// is limited to the versions that this program knows: a malformed command, or one for unknown rules, must not cut
// off servers that are as new as this one.
func activatedBy(command []byte) uint32 {
	c, _ := openCommand(command)
	version, _ := activationOf(c.body)
	return min(max(version, ledger.RulesVersion2), ledger.RulesVersionNewest)
}

// expectRules raises the rules version that servers must know to get raft requests.
func (r *Replica) expectRules(version uint32) {
	for {
		old := r.activating.Load()
		if old >= version || r.activating.CompareAndSwap(old, version) {
			return
		}
	}
}

// nodesKnow greets all other nodes to find out which are ready for a rules version. The ready nodes must be able to
// commit and to make checkpoints final without the rest.
func (r *Replica) nodesKnow(ctx context.Context, version uint32, leaveBehind bool) *ledger.Rejection {
	policy, servers := r.store.Policy(), r.node.Members()
	others := slices.DeleteFunc(slices.Clone(policy.Nodes), func(n ledger.PolicyNode) bool { return n.ID == r.self.Node })
	var asking sync.WaitGroup
	for _, node := range others {
		asking.Go(func() { r.greet(ctx, node.ID) })
	}
	asking.Wait()
	var behind []string
	for _, node := range others {
		switch g := r.greetings.get(node.ID); {
		case !g.answers:
			behind = append(behind, node.ID+" does not answer")
		case g.knows < version:
			behind = append(behind, fmt.Sprintf("%s knows only rules version %d", node.ID, g.knows))
		case !slices.Contains(servers, consensus.Member{Server: g.server, Voter: true}):
			behind = append(behind, node.ID+" has no vote yet")
		}
	}
	switch ready := len(policy.Nodes) - len(behind); {
	case ready < int(policy.Quorum): // which is a majority at least
		return ledger.Reject(contract.ReasonNodesBehind, "%s; %d nodes are ready for rules version %d, and %d must be", strings.Join(behind, ", "), ready, version, policy.Quorum)
	case len(behind) > 0 && !leaveBehind:
		return ledger.Reject(contract.ReasonNodesBehind, "%s; upgrade and start every node, or activate with --leave-behind", strings.Join(behind, ", "))
	}
	return nil
}

func (m *machine) storeActivation(at ledger.Position, c command, result *applied) (err error) {
	if _, result.refused = activationOf(c.resolution); result.refused != nil {
		_, err = m.store.Apply(at, nil)
	} else {
		result.refused, err = m.store.ApplyResolution(at, c.at, c.resolution)
	}
	return err
}
