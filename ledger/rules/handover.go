package rules

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// HandoverNote gives the note that a handover records of a final one: only lines
// of the policy's keys, the first of each. It fits an entry always.
func HandoverNote(policy ledger.Policy, note *checkpoint.Note) []byte {
	own := &checkpoint.Note{Checkpoint: note.Checkpoint}
	seen := map[lineKey]bool{}
	for _, n := range policy.Nodes {
		seen[lineOf(policy.LogKey(n))], seen[lineOf(policy.CosignerKey(n))] = false, false
	}
	for _, s := range note.Signatures {
		key := lineKey{s.Name, s.KeyID}
		if used, known := seen[key]; known && !used {
			seen[key] = true
			own.Signatures = append(own.Signatures, s)
		}
	}
	return own.Encode()
}

// lineKey is what a signature line says of its key.
type lineKey struct {
	name string
	id   uint32
}

func lineOf(k checkpoint.Key) lineKey { return lineKey{k.Name, k.ID()} }

// Handover appends the entry that brings the adopted policy into force, or says
// why it may not stand here. The note is one that PolicyState.HandoverNote gave: final under
// the policy in force, and of a size that covers the adoption. The proof shows
// that the ledger up to here, whose root the caller computed, continues it. A
// time before the last entry's is moved up to it.
func (s *Sequencer) Handover(note []byte, proof []merkle.Hash, root merkle.Hash, at uint64) (Sequenced, *ledger.Rejection) {
	return s.handover(note, proof, &root, at)
}

func (s *Sequencer) handover(note []byte, proof []merkle.Hash, root *merkle.Hash, at uint64) (Sequenced, *ledger.Rejection) {
	j := s.judgeAt(at)
	state := s.state.Policy().At(j.now)
	next, ok := state.Next()
	if !ok {
		return Sequenced{}, ledger.RejectField(ledger.HandoverInvalid, "note", "no policy is adopted that is not in force")
	}
	if rejection := checkHandover(state, note, proof, root, s.head.Size); rejection != nil {
		return Sequenced{}, rejection
	}
	if state.Council != nil {
		j.enact(state, next)
	}
	j.state.putPolicy(PolicyState{InForce: next, Since: j.index, Previous: state.InForce, Council: state.Council})
	return s.finish(j, &ledger.Entry{Kind: ledger.KindHandover, Note: note, Proof: proof}, ledger.HandoverInvalid)
}

// HandoverNote gives what a handover records of a note that is final under the policy in
// force. From rules version 2 on it must be final under the adopted policy too, and a node that
// joins must have cosigned it, so that the ledger is never handed to nodes that cannot sign.
// The error says what is missing.
func (s PolicyState) HandoverNote(note *checkpoint.Note) ([]byte, error) {
	next, ok := s.Next()
	if !ok || s.Council == nil {
		return HandoverNote(s.InForce, note), nil
	}
	_, err := next.Checkpoint().Verify(note)
	if joining := s.Council.joining(); err == nil && joining != nil {
		_, err = next.CosignerKey(*joining).Verify(note)
	}
	next.Nodes = slices.Concat(s.InForce.Nodes, next.Nodes)
	return HandoverNote(next, note), err
}

// checkHandover judges a note and a proof against a state in which a policy is
// adopted, and against the ledger's size and root.
func checkHandover(state PolicyState, b []byte, proof []merkle.Hash, root *merkle.Hash, size uint64) *ledger.Rejection {
	note, err := checkpoint.ParseNote(b)
	if err != nil {
		return ledger.RejectField(ledger.HandoverInvalid, "note", "%v", err)
	}
	own, err := state.HandoverNote(note)
	if err != nil {
		return ledger.RejectField(ledger.HandoverInvalid, "note", "under the adopted policy: %v", err)
	}
	if string(own) != string(b) {
		return ledger.RejectField(ledger.HandoverInvalid, "note", "it has lines that are not by keys of the policy in force, or two by one key")
	}
	if _, err := state.InForce.Checkpoint().Verify(note); err != nil {
		return ledger.RejectField(ledger.HandoverInvalid, "note", "under the policy in force: %v", err)
	}
	if !state.HandoverDue(note.Size) {
		return ledger.RejectField(ledger.HandoverInvalid, "note", "its size %d does not cover the entry that adopted the policy", note.Size)
	}
	if note.Size > size {
		return ledger.RejectField(ledger.HandoverInvalid, "note", "its size %d is larger than the ledger up to here, %d", note.Size, size)
	}
	if root == nil {
		return nil
	}
	if err := merkle.VerifyConsistency(note.Size, size, note.Root, *root, proof); err != nil {
		return ledger.RejectField(ledger.HandoverInvalid, "proof", "%v", fmt.Errorf("the ledger up to here does not continue the note: %w", err))
	}
	return nil
}
