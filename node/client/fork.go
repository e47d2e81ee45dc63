package client

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Fork is wrapped by the [*Tampered] for a final checkpoint that provably contradicts the newest one that the client
// has verified. A quorum has signed both, so the node that showed the second one need not be at fault. Save the two
// signed notes, and give them to your association and its auditor.
type Fork struct {
	Known, Shown *checkpoint.Note
}

func (e *Fork) Error() string {
	return fmt.Sprintf("the ledger has two final histories: the checkpoint of %d entries with root %v contradicts "+
		"the one of %d entries with root %v, which was verified before", e.Shown.Size, e.Shown.Root, e.Known.Size, e.Known.Root)
}

const (
	// checkpointsMax is how many checkpoints a client recognizes without a call.
	checkpointsMax = 256
	// olderProofTimeout is how long one node has to prove that a smaller checkpoint is on the known history.
	olderProofTimeout = time.Second
)

// checkpoints is a client's memory of the one history that it has verified. The zero value knows nothing.
type checkpoints struct {
	mu     sync.Mutex // guards all fields, and is not held during a call
	newest shownNote
	// proven has the latest checkpoints that are known to be on the history of newest.
	proven []checkpoint.Checkpoint
	// comparing has a channel for each checkpoint that a call is comparing. The call closes the channel when it is done.
	comparing map[checkpoint.Checkpoint]chan struct{}
}

// shownNote is a verified checkpoint, and the place that showed it. The place is nil if it is not known.
type shownNote struct {
	*checkpoint.Note
	at *place
}

// reset forgets the history before a recovery, and begins with a checkpoint that covers the recovery.
func (m *checkpoints) reset(note *checkpoint.Note) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.newest = shownNote{Note: note}
	m.proven = []checkpoint.Checkpoint{note.Checkpoint}
}

// takeTurn waits until no other call is comparing a checkpoint, because the answers of one round come together.
func (m *checkpoints) takeTurn(ctx context.Context, shown checkpoint.Checkpoint) (done func(), err error) {
	for {
		m.mu.Lock()
		busy := m.comparing[shown]
		if busy == nil {
			break
		}
		m.mu.Unlock()
		select {
		case <-busy:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	defer m.mu.Unlock()
	if m.comparing == nil {
		m.comparing = map[checkpoint.Checkpoint]chan struct{}{}
	}
	turn := make(chan struct{})
	m.comparing[shown] = turn
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.comparing, shown)
		close(turn)
	}, nil
}

// lookUp returns the newest checkpoint, and whether shown is known to be on its history.
func (m *checkpoints) lookUp(shown checkpoint.Checkpoint) (newest shownNote, isProven bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.newest, slices.Contains(m.proven, shown) || m.newest.Note != nil && m.newest.Checkpoint == shown
}

// add remembers a checkpoint that is on one history with compared. It fails if compared is not the newest any more.
func (m *checkpoints) add(shown, compared shownNote) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.newest != compared {
		return false
	}
	if compared.Note == nil || shown.Size > compared.Size {
		m.newest = shown
	}
	m.proven = append(m.proven[max(0, len(m.proven)+1-checkpointsMax):], shown.Checkpoint)
	return true
}

// checkFork compares a final checkpoint that a node has shown with the newest one that the client has verified.
//
// Only a proof makes a fork. Without a proof, a smaller checkpoint passes, because its node may be behind. The node
// of a larger checkpoint has all that the proof needs, so the call tries again instead: a liar could withhold the proof.
func (c *Client) checkFork(ctx context.Context, n *node, note *checkpoint.Note) error {
	if selfkept.Is(c.genesis.Name) {
		return nil // the shop is the only signer, and may restore its own backup at any time
	}
	if _, isProven := c.checkpoints.lookUp(note.Checkpoint); isProven {
		return nil
	}
	done, err := c.checkpoints.takeTurn(ctx, note.Checkpoint)
	if err != nil {
		return notCompared(err)
	}
	defer done()
	shown := shownNote{note, n.place}
	for { // again if the newest checkpoint has changed meanwhile
		newest, isProven := c.checkpoints.lookUp(note.Checkpoint)
		if isProven {
			return nil
		}
		agrees, err := n.compare(ctx, note, newest)
		switch {
		case err != nil && note.Size < newest.Size:
			return nil
		case err != nil:
			return notCompared(err)
		case agrees && c.checkpoints.add(shown, newest):
			return nil
		case agrees:
			continue
		}
		// A recovery may have dropped the known checkpoint. Learning of the recovery resets the memory.
		if _, _, err := c.policyBundle(ctx, n); err != nil && !isTampered(err) && classify(err).retry {
			return notCompared(err)
		}
		if now, _ := c.checkpoints.lookUp(note.Checkpoint); now == newest {
			return n.tampered("its final checkpoint").because(&Fork{Known: newest.Note, Shown: note})
		}
	}
}

// notCompared makes a call try the next node, and accuses nobody.
func notCompared(cause error) error {
	message := "it has not proved that its checkpoint continues the one that was verified before: " + classify(cause).err().Error()
	return &answerError{answer{code: codes.Unavailable, message: message, retry: true, unknown: true, reached: true}}
}

// compare reports whether the node's checkpoint and the newest one are on one history. An error means that no node
// has proved either answer.
func (n *node) compare(ctx context.Context, shown *checkpoint.Note, newest shownNote) (agrees bool, err error) {
	switch {
	case newest.Note == nil:
		return true, nil
	case shown.Size == newest.Size:
		return shown.Root == newest.Root, nil
	case shown.Size > newest.Size:
		return n.provePrefix(ctx, newest.Checkpoint, shown.Checkpoint)
	}
	ask := func(n *node) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, olderProofTimeout)
		defer cancel()
		return n.provePrefix(ctx, shown.Checkpoint, newest.Checkpoint)
	}
	// This node may lack the newest entries, so the node that showed them is asked first.
	if p := newest.at; p != nil && p != n.place {
		if source, err := p.enter(nil); err == nil {
			defer p.leave(source)
			if agrees, err := ask(source); err == nil {
				return agrees, nil
			}
		}
	}
	return ask(n)
}

// provePrefix has the node prove which root the larger tree had at the smaller size, and compares that root.
func (n *node) provePrefix(ctx context.Context, smaller, larger checkpoint.Checkpoint) (isPrefix bool, err error) {
	// The proof verifies by itself, so a read-only follower's answer needs no second opinion.
	request := &custodyv1.GetConsistencyProofRequest{From: smaller.Size, To: larger.Size}
	response, err := custodyv1.NewAuditServiceClient(n.conn).GetConsistencyProof(ctx, request)
	if err != nil {
		return false, err
	}
	path, _ := hashes(response.Proof) // malformed hashes fail the verification
	root, _ := hash(response.RootFrom)
	if err := merkle.VerifyConsistency(smaller.Size, larger.Size, root, larger.Root, path); err != nil {
		return false, err
	}
	return root == smaller.Root, nil
}
