package cosign

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

// recallFromAll is Recall with Config.WaitForAllPeers. It has no time limit, because a restored node beside a dead
// peer looks exactly like an honest restart beside a dead peer. A limit would only delay the fork.
func (s *Cosigner) recallFromAll(ctx context.Context) error {
	for {
		s.askHeads(ctx, s.WaitsFor())
		if err := s.checkRecall(); err != nil {
			return err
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

// WaitsFor returns the nodes that Recall is waiting for because of Config.WaitForAllPeers.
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
	return s.recall.awaited()
}

// awaited returns the nodes in force that have neither answered nor been excused. The caller holds mu.
func (r *recall) awaited() []string {
	return slices.DeleteFunc(r.missing(), func(node string) bool { return slices.Contains(r.excused, node) })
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

// StopWaiting ends Recall's wait for one peer, and reports whether Recall was waiting for that peer. The peer does not
// count as having answered, so the node still signs nothing before a majority has.
func (s *Cosigner) StopWaiting(peer string) bool {
	if !slices.Contains(s.WaitsFor(), peer) {
		return false
	}
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	s.recall.excused = append(s.recall.excused, peer)
	return true
}

// unheardSubject is the subject of the alarm of mayActAsMember. It is no node's id.
const unheardSubject = "unheard members"

// mayActAsMember returns an error while this node is in force, has cosigned nothing since its start, and lacks the
// answer of a node that is in force today.
//
// Recall asks the members that the node knows at its start, and for a newcomer only a majority of them. An image from
// before a handover looks just the same, and learns of the handover only from Raft. A true newcomer is told apart by
// cosigning before it is in force, which no honest leader asks of a node whose handover is committed.
func (s *Cosigner) mayActAsMember() error {
	unheard := s.unheardMembers()
	if len(unheard) == 0 {
		return nil
	}
	policy, err := s.ledger.Policy()
	if err != nil {
		return err
	}
	if _, isInForce := policy.Node(s.node); !isInForce {
		return nil
	}
	err = fmt.Errorf("%w before every node has said what it signed before its start: %s did not answer yet; "+
		"if a peer stays away, restart this node and end its wait with `custodyd stop-waiting`", errNotSigning, strings.Join(unheard, ", "))
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	if time.Since(s.recall.since) >= recallLate {
		s.alarms.raise(AlarmRecall, unheardSubject, err.Error())
	}
	return err
}

// unheardMembers returns the nodes whose answers mayActAsMember demands.
func (s *Cosigner) unheardMembers() []string {
	s.recall.mu.Lock()
	defer s.recall.mu.Unlock()
	if !s.recall.owesAll {
		return nil
	}
	return s.recall.awaited()
}

// isFirstAfterWait reports whether this node has waited for all peers, and has cosigned nothing since. Under any
// quorum, such a node signs with neither key unless its ledger contains the heads of its peers.
//
// A peer that has restarted may hold none of this node's signatures, although the two made a checkpoint final.
// But the peer stored its own head before it signed. Whatever this node has forgotten is therefore covered by a peer's
// head, and a history that continues all those heads contradicts no final checkpoint.
func (r *recall) isFirstAfterWait() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.owesAll
}

func (r *recall) noteCosigned() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.owesAll = false
}
