package cosign

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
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
	return slices.DeleteFunc(s.recall.missing(), func(node string) bool { return slices.Contains(s.recall.excused, node) })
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

// notePeersHead keeps the last head that a peer says it has signed. The signature is not checked: the connection
// proves who answers, and the peer may have keys that this node's ledger does not know yet.
// The caller holds recall.mu.
func (s *Cosigner) notePeersHead(node string, raw []byte) {
	if s.recall.theirs == nil {
		return
	}
	note, err := checkpoint.ParseNote(raw)
	if err != nil || !s.config.Genesis.HasOrigin(note.Origin) {
		delete(s.recall.theirs, node)
		return
	}
	s.recall.theirs[node] = note.Checkpoint
}

// lacksPeersHead returns an error unless the first size entries of the ledger include every head that a peer has signed.
//
// A peer that has restarted may hold none of this node's signatures, although the two made a checkpoint final.
// But the peer stored its own head before it signed. Whatever this node has forgotten is therefore covered by a peer's
// head, and a history that continues all those heads contradicts no final checkpoint.
// The caller holds recall.mu.
func (s *Cosigner) lacksPeersHead(size uint64) error {
	for node, head := range s.recall.theirs {
		if head.Size <= s.finalSize() {
			continue // this much of the history is settled, and a peer that disagrees must not stop the signing
		}
		if head.Size > size {
			return fmt.Errorf("%w before it has the %d entries that node %s has signed; it has %d", errNotSigning, head.Size, node, size)
		}
		root, err := s.ledger.RootAt(head.Size)
		if err != nil {
			return err
		}
		if root != head.Root {
			return fmt.Errorf("%w: node %s has signed another history of %d entries, which this node may have signed before its start",
				errNotSigning, node, head.Size)
		}
	}
	return nil
}
