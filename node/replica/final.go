package replica

import (
	"context"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/store"
)

// Kinds of what Config.SaveEvidence is given.
const (
	// EvidenceFinalDiffers: a quorum signed a root that this ledger does not have.
	EvidenceFinalDiffers = "final-differs"
)

// ErrNoteRefused says that a note was replicated, or could not be, and did not
// become the last final checkpoint: it is malformed, lacks a quorum, or is neither
// newer than the last one nor the same one cosigned later.
var ErrNoteRefused = errors.New("replica: the note does not make a checkpoint final")

// ProposeFinal has a signed note replicated, at the leader, and returns when it
// is applied here: the checkpoint is then the last final one. The errors are
// those of consensus.Node.Propose, and ErrNoteRefused.
func (r *Replica) ProposeFinal(ctx context.Context, note []byte) error {
	if len(note) == 0 || len(note) > checkpoint.NoteBytesMax {
		return fmt.Errorf("%w: it has %d bytes", ErrNoteRefused, len(note))
	}
	if err := r.mayPropose(); err != nil {
		return err
	}
	defer r.batcher.Release() // the round that writers waited for is over
	switch a, err := r.proposeAlone(ctx, kindFinal, note); {
	case err != nil:
		return err
	case a.refused != nil:
		return fmt.Errorf("%w: %s", ErrNoteRefused, a.refused.Message)
	case a.final != nil && a.final.Refused != nil:
		return fmt.Errorf("%w: %w", ErrNoteRefused, a.final.Refused)
	}
	return nil
}

// proposeAlone replicates one command, past the queue of submissions.
func (r *Replica) proposeAlone(ctx context.Context, kind commandKind, body []byte) (*applied, error) {
	command, err := r.seal(kind, append(r.proposer.body(len(body)), body...))
	if err != nil {
		return nil, err
	}
	result, err := r.node.Propose(ctx, command)
	a, ok := result.(*applied)
	if err == nil && !ok {
		err = unknown(fmt.Errorf("the machine answered with a %T", result))
	}
	return a, err
}

// Final gives the last final checkpoint that this node has applied; ok is false
// before the first.
func (r *Replica) Final() (final store.Final, ok bool) { return r.store.Final() }

// WaitFinal returns when a final checkpoint of at least a size is applied here,
// and gives the last one.
func (r *Replica) WaitFinal(ctx context.Context, size uint64) (store.Final, error) {
	if err := r.finals.Wait(ctx, size, nil); err != nil {
		return store.Final{}, err
	}
	final, _ := r.store.Final()
	return final, nil
}

// SignHead records durably that this node signs a head. See store.SignHead.
func (r *Replica) SignHead(size uint64, root merkle.Hash, now uint64) (at uint64, err error) {
	return r.store.SignHead(size, root, now)
}

// SignedHead gives the last head that this node has signed.
func (r *Replica) SignedHead() (head store.SignedHead, ok bool) { return r.store.SignedHead() }

// Head gives the number of entries that are applied here and the root over them.
func (r *Replica) Head() (size uint64, root merkle.Hash) { return r.store.Head() }

// RootAt gives the root over the first size entries; ErrOutOfRange for more than
// this node has.
func (r *Replica) RootAt(size uint64) (merkle.Hash, error) {
	snapshot := r.store.Snapshot()
	defer snapshot.Close()
	if size > snapshot.Size() {
		return merkle.Hash{}, fmt.Errorf("%w: size %d of a ledger of %d entries", ErrOutOfRange, size, snapshot.Size())
	}
	return merkle.RootAt(snapshot, size)
}

// ConsistencyProof proves that the tree of size from is a prefix of that of size
// to; ErrOutOfRange unless 1 ≤ from ≤ to ≤ the size of this ledger.
func (r *Replica) ConsistencyProof(from, to uint64) ([]merkle.Hash, error) {
	snapshot := r.store.Snapshot()
	defer snapshot.Close()
	if from == 0 || from > to || to > snapshot.Size() {
		return nil, fmt.Errorf("%w: sizes %d and %d of a ledger of %d entries", ErrOutOfRange, from, to, snapshot.Size())
	}
	return merkle.ConsistencyProof(snapshot, from, to)
}

// Policy gives the policy in force.
func (r *Replica) Policy() ledger.Policy { return r.store.Policy() }

// Leading gives the term in which this node leads and may propose; ok is false
// while it does not.
func (r *Replica) Leading() (term uint64, ok bool) { return r.node.Leading() }

// Live is nil unless the node starts, catches up or stops.
func (r *Replica) Live() error { return r.live() }

// diverged saves the evidence of a fork, and returns the error that ends the process.
func (m *machine) diverged(err *store.DivergedError) error {
	m.evidence(EvidenceFinalDiffers, err.Own.Text(), err.Note)
	return fmt.Errorf("%w: %w", consensus.ErrDiverged, err)
}

// finalNote is consensus.Config.FinalNote.
func (r *Replica) finalNote() []byte {
	final, _ := r.store.Final()
	return final.Note
}

// checkPointer implements consensus.Config.CheckPointer: it refuses a leader's snapshot pointer that does not fit
// what is final on this node. A node without a final checkpoint accepts any pointer.
func (r *Replica) checkPointer(p ledger.Pointer) error {
	r.unknownKeys.Store(false)
	own, ok := r.store.Final()
	if !ok {
		return nil
	}

	// A pointer into this node's past must name the root that this ledger had then.
	if at := r.store.Position(); p.Cluster == at.Cluster && p.Index <= at.Index {
		return r.checkPast(p)
	}

	// A pointer ahead must carry a final note that fits the pointer and is not older than this node's.
	note, err := checkpoint.ParseNote(p.FinalNote)
	if err != nil {
		return fmt.Errorf("%w: its final note: %w", errPointer, err)
	}
	switch {
	case !r.genesis.HasOrigin(note.Origin) || note.Size > p.Size || note.Size == p.Size && note.Root != p.Root:
		return fmt.Errorf("%w: of size %d, with the final note of %s", errPointer, p.Size, note.Checkpoint)
	case note.Size < own.Size || note.Size == own.Size && note.Root != own.Root:
		return fmt.Errorf("%w: its last final checkpoint is %s, here it is %s", errPointer, note.Checkpoint, own.Checkpoint)
	}

	// The note must be final under the policy in force, or under the policy before it.
	policy := r.store.Policy()
	if _, err = policy.Checkpoint().Verify(note); err == nil {
		return r.checkRoot(note, p.FinalNote)
	}
	if _, err := r.store.Governance().For(note.Size).Checkpoint().Verify(note); err == nil { // from before the last handover
		return r.checkPast(ledger.Pointer{Size: note.Size, Root: note.Root})
	}

	// The note may be final under a policy that this node has not applied yet. Then the roster must prove that
	// policy, or two known nodes must have cosigned, so that no single node can mislead this node.
	if r.roster.ProvesFinal(note) {
		return nil
	}
	cosigned := 0
	for _, n := range policy.Nodes {
		if _, err := policy.CosignerKey(n).Verify(note); err == nil {
			cosigned++
		}
	}
	if cosigned < min(2, len(policy.Nodes)) {
		r.unknownKeys.Store(true)
		return fmt.Errorf("%w: its final note: %w", errPointer, err)
	}
	return nil
}

// errPointer is wrapped by every refusal of a pointer.
var errPointer = errors.New("replica: the pointer does not extend what is final here")

// checkPast checks that this ledger has the pointer's root at the pointer's size.
func (r *Replica) checkPast(p ledger.Pointer) error {
	root, err := r.RootAt(p.Size)
	if err != nil {
		return err
	}
	if root != p.Root {
		return fmt.Errorf("%w: it names root %s for size %d, which is %s here", errPointer, p.Root, p.Size, root)
	}
	return nil
}

// checkRoot compares a note that a quorum signed with this ledger, and reports a fork if the roots differ. A note
// beyond the end of this ledger cannot be compared, and passes.
func (r *Replica) checkRoot(note *checkpoint.Note, raw []byte) error {
	size, _ := r.store.Head()
	if note.Size > size {
		return nil
	}
	root, err := r.RootAt(note.Size)
	if err != nil || root == note.Root {
		return err
	}
	own := note.Checkpoint
	own.Root = root
	return r.machine.diverged(&store.DivergedError{Own: own, Final: note.Checkpoint, Note: raw})
}
