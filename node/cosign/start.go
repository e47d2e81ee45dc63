package cosign

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Recall asks the other nodes, before Raft starts, what this node has signed. It returns when WaitsFor is empty.
//
// It has no time limit, because a restored node beside a dead peer looks exactly like an honest restart beside a dead
// peer. A limit would only delay the fork.
//
// The error is that of ctx, or wraps ErrRolledBack or ErrForked: the node must not run.
func (s *Cosigner) Recall(ctx context.Context) error {
	for {
		s.askHeads(ctx, slices.Concat(s.WaitsFor(), s.holders()))
		if err := s.checkRecall(); err != nil {
			return err
		}
		if holders := s.agreeingHolders(); len(holders) > 0 {
			s.recall.noteVouched(holders)
		}
		if len(s.WaitsFor()) == 0 {
			break
		}
		select {
		case <-time.After(recallPause):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	s.recall.waiting = false
	s.recall.since = time.Now()
	return nil
}

// WaitsFor returns the nodes that Recall is waiting for.
func (s *Cosigner) WaitsFor() []string {
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	if !s.recall.waiting {
		return nil
	}
	members := s.members()
	// A node that has been voted out has neither a vote nor a key in force, and its former peers do not answer it.
	if _, isMember := (ledger.Policy{Nodes: members.Nodes()}).Node(s.node); !isMember {
		return nil
	}
	// A newcomer needs only a majority, because a dead node that it replaces stays in force until the newcomer has
	// signed the handover. A node that has forgotten a signature may have forgotten its handover too.
	_, isInForce := members.InForce.Node(s.node)
	isNewcomer := !isInForce && !s.hasForgottenSignature()
	if isNewcomer && s.recall.enough() {
		return nil
	}
	return s.awaited()
}

// awaited returns the nodes in force whose answers this node still needs, and for which the operator has not ended the
// wait. The caller holds recall.mu.
func (s *Cosigner) awaited() []string {
	r := &s.recall
	// The head of a node that is set aside is ignored, so its answer cannot stand in for another node's.
	counted := slices.DeleteFunc(r.others(), func(node string) bool { return !r.answered[node] || s.config.IsSetAside(node) })
	if len(counted) >= s.answersNeeded(s.members()) {
		return nil
	}
	return slices.DeleteFunc(r.missing(), func(node string) bool {
		isCoveredByTickets := r.vouchedBy != nil && !slices.Contains(r.vouchedBy, node)
		return isCoveredByTickets || slices.Contains(r.excused, node)
	})
}

// answersNeeded returns how many peers must answer a start without tickets.
//
// With n nodes and a quorum of k, any n − k + 1 peers include one that has cosigned each final checkpoint. That is not
// enough where two quorums can share just one node, because a round that is still running could make the restored node
// that one node.
func (s *Cosigner) answersNeeded(members rules.PolicyState) int {
	all := len(s.others(members.InForce))
	if quorumsMayShareOneNode(members) {
		return all
	}
	return min(all, len(members.InForce.Nodes)-int(members.InForce.Quorum)+1)
}

// hasForgottenSignature reports whether a peer holds this node's signature of more entries than its ledger has.
// The caller holds recall.mu.
func (s *Cosigner) hasForgottenSignature() bool {
	size, _ := s.ledger.Head()
	for _, head := range s.recall.heads {
		if head.Size > size {
			return true
		}
	}
	return false
}

// SigningWaitsFor returns the silent peers without which this node cosigns nothing, although it has started.
func (s *Cosigner) SigningWaitsFor() []string {
	peers := slices.Concat(s.silentHolders(), s.unheardIfInForce())
	slices.Sort(peers)
	return slices.Compact(peers)
}

// StopWaiting ends the wait for a peer that WaitsFor or SigningWaitsFor returns, and reports whether there was such a
// wait. The peer does not count as having answered, so the node still signs nothing before a majority has.
// If the peer is a holder, this node deletes its tickets. The error says that it could not.
func (s *Cosigner) StopWaiting(peer string) (bool, error) {
	if !slices.Contains(s.WaitsFor(), peer) && !slices.Contains(s.SigningWaitsFor(), peer) {
		return false, nil
	}
	if err := s.leaveHolder(peer); err != nil {
		return false, err
	}
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	s.recall.excused = append(s.recall.excused, peer)
	return true, nil
}

// unheardSubject is the subject of the alarm of mayActAsMember. It is no node's id.
const unheardSubject = "unheard members"

// mayActAsMember returns an error while this node is in force, has cosigned nothing since its start, and lacks an
// answer that a start under today's members would need.
//
// Recall asks the members that the node knows at its start, and for a newcomer only a majority of them. An image from
// before a handover looks just the same, and learns of the handover only from Raft. A true newcomer is told apart by
// cosigning before it is in force, which no honest leader asks of a node whose handover is committed.
func (s *Cosigner) mayActAsMember() error {
	unheard := s.unheardIfInForce()
	if len(unheard) == 0 {
		return nil
	}
	err := fmt.Errorf("%w before its peers have said what it signed before its start: %s did not answer yet; "+
		"if a peer stays away, end the wait with `custodyd stop-waiting`", errNotSigning, strings.Join(unheard, ", "))
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	if time.Since(s.recall.since) >= recallLate {
		s.alarms.raise(AlarmRecall, unheardSubject, err.Error())
	}
	return err
}

// unheardIfInForce returns the nodes whose answers mayActAsMember demands.
func (s *Cosigner) unheardIfInForce() []string {
	unheard := s.unheardMembers()
	if len(unheard) == 0 {
		return nil
	}
	if policy, err := s.ledger.Policy(); err == nil {
		if _, isInForce := policy.Node(s.node); !isInForce {
			return nil
		}
	}
	return unheard
}

// unheardMembers returns the nodes whose answers this node needs before its first cosignature as a node in force.
func (s *Cosigner) unheardMembers() []string {
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	if !s.recall.isFirst {
		return nil
	}
	return s.awaited()
}

// isFirstAfterWait reports whether this node has cosigned nothing since the wait at its start. Under any
// quorum, such a node signs with neither key unless its ledger contains the heads of its peers.
//
// A peer that has restarted may hold none of this node's signatures, although the two made a checkpoint final.
// But the peer stored its own head before it signed. Whatever this node has forgotten is therefore covered by a peer's
// head, and a history that continues all those heads contradicts no final checkpoint.
func (r *recall) isFirstAfterWait() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.isFirst
}

func (r *recall) noteCosigned() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isFirst = false
}

func (r *recall) noteVouched(holders []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.vouchedBy = holders
}
