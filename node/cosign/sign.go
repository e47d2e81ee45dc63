package cosign

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// errHeadOld: a head below one that this node has signed or seen final.
var errHeadOld = errors.New("cosign: a larger head was signed already")

// storedHead is a tree head of this node's own ledger that is on disk and has its log signatures, but no cosignature yet.
type storedHead struct {
	size    uint64
	root    merkle.Hash
	at      uint64                 // the date for its cosignatures, in unix seconds
	signers []signer               // the keys in force come first, if this node has any
	logs    []checkpoint.Signature // one for each signer
	beside  []checkpoint.Signature // other nodes' lines, which are kept in this node's own note
}

func (h storedHead) under(keys signer) checkpoint.Checkpoint {
	return checkpoint.Checkpoint{Origin: keys.policy.Origin, Size: h.size, Root: h.root}
}

// note returns this node's own note of the head, with the given lines of the first signer.
func (h storedHead) note(own ...checkpoint.Signature) *checkpoint.Note {
	return &checkpoint.Note{Checkpoint: h.under(h.signers[0]), Signatures: slices.Concat(h.beside, own)}
}

// purpose says why a head is stored.
type purpose int

const (
	toShow     purpose = iota // the node means to cosign the head
	asEvidence                // the head only contradicts another node's head
)

// store writes a tree head to disk, and then signs it with the log key. No signature exists before the head is on
// disk, so that a crash cannot make the node forget what it signed. store waits for no peer.
//
// The error wraps errHeadOld or errNotSigning, or comes from the ledger.
func (s *Cosigner) store(size uint64, root merkle.Hash, why purpose, beside ...checkpoint.Signature) (storedHead, error) {
	signers, err := s.signers()
	if err != nil {
		s.alarms.raise(AlarmNotSigning, "", err.Error())
		return storedHead{}, err
	}
	s.alarms.clear(AlarmNotSigning, "")
	if err := s.mayRecall(size); err != nil {
		return storedHead{}, err
	}
	if err := s.mayActAsMember(); err != nil {
		return storedHead{}, err
	}
	s.signing.Lock()
	defer s.signing.Unlock()
	if err := s.record(size, root, why); err != nil {
		return storedHead{}, err
	}
	head := storedHead{size: size, root: root, at: s.signedAt, signers: signers, beside: beside}
	for _, keys := range signers {
		head.logs = append(head.logs, keys.policy.LogKey(keys.node).Sign(keys.log, head.under(keys), 0))
	}
	s.notes.setStored(head.note(head.logs[0]))
	return head, nil
}

// show stores a head that this node means to cosign. From then on, every question to a peer and every answer
// carries that head. Errors are those of store and of ctx.
func (s *Cosigner) show(ctx context.Context, size uint64, root merkle.Hash, beside ...checkpoint.Signature) (storedHead, error) {
	// The date is stored with the head, and a long silence would hold it back; see signingTime.
	if s.isOutOfTouch() {
		if err := s.askInTime(ctx, s.otherIDs(), s.askFully); err != nil {
			return storedHead{}, err
		}
	}
	if s.recall.isFirstAfterWait() {
		if err := s.awaitHeads(ctx); err != nil {
			return storedHead{}, err
		}
	}
	head, err := s.store(size, root, toShow, beside...)
	if err == nil {
		s.heads.show(treeHead{size, root})
	}
	return head, err
}

// signAsEvidence puts the log signature alone under a head that another node contradicts. It waits for nothing,
// and peers do not compare with that head, so a node whose ledger is damaged does not block them.
func (s *Cosigner) signAsEvidence(size uint64, root merkle.Hash) error {
	if s.recall.isFirstAfterWait() {
		if err := s.requireHeads(s.headsThatCount()); err != nil {
			return err
		}
	}
	_, err := s.store(size, root, asEvidence)
	return err
}

// cosign compares heads with the other nodes, and then returns a log signature and a cosignature for each signer of a
// head that show has returned. No other function makes a cosignature. caller is the node that asks for this head, if any.
// shownBy yields the peers that have shown the same head, and may wait for them.
//
// The error wraps errNotSigning, or comes from ctx or the ledger.
func (s *Cosigner) cosign(ctx context.Context, head storedHead, caller string, shownBy iter.Seq[string]) ([]checkpoint.Signature, error) {
	if err := s.compareHeads(ctx, caller); err != nil {
		return nil, err
	}
	if err := s.requireHolder(shownBy); err != nil {
		return nil, err
	}

	// Meanwhile, a peer may have shown a fork, or a signature by a copy of this node.
	if _, err := s.signers(); err != nil {
		return nil, err
	}
	if err := s.mayRecall(head.size); err != nil {
		return nil, err
	}
	if err := s.mayActAsMember(); err != nil {
		return nil, err
	}
	s.recall.noteCosigned()
	var lines []checkpoint.Signature
	for i, keys := range head.signers {
		lines = append(lines, head.logs[i], keys.policy.CosignerKey(keys.node).Sign(keys.cosigner, head.under(keys), head.at))
	}
	s.notes.setOwn(head.note(lines[:2]...))
	return lines, nil
}

// record stores a head as the last one signed. The caller holds signing.
func (s *Cosigner) record(size uint64, root merkle.Hash, why purpose) error {
	if last, ok := s.ledger.SignedHead(); ok && size < last.Size {
		return fmt.Errorf("%w: %d, this one has %d", errHeadOld, last.Size, size)
	}
	// Evidence takes the place of the last signed head, so the head that a restart shows is saved first.
	if why == asEvidence && size > s.saved.get().EvidenceSize {
		shown := s.headForRestart()
		err := s.saved.update(func(data *saved) { data.EvidenceSize, data.ShownSize, data.ShownRoot = size, shown.size, shown.root })
		if err != nil {
			return err
		}
	}

	// A clock that was set back must not date a larger head before a smaller head. Such a pair is the evidence that
	// convicts a node of a rollback.
	at, err := s.ledger.SignHead(size, root, max(s.signedAt, uint64(max(0, s.signingTime().Unix()))))
	if err != nil {
		return err
	}
	s.signedAt = at

	if why == toShow && size <= s.saved.get().EvidenceSize {
		return s.saved.update(func(data *saved) { data.EvidenceSize, data.ShownSize, data.ShownRoot = 0, 0, merkle.Hash{} })
	}
	return nil
}

// notBefore keeps later cosignatures from being dated before at. A node that rejoined needs this, because its store
// no longer has the date of its last cosignature.
func (s *Cosigner) notBefore(at uint64) {
	s.signing.Lock()
	defer s.signing.Unlock()
	s.signedAt = max(s.signedAt, at)
}

// remakeOwn rebuilds this node's own note at startup. The store keeps the last signed head, but not its signatures.
func (s *Cosigner) remakeOwn() error {
	last, ok := s.ledger.SignedHead()
	if !ok {
		return nil
	}
	// Use the keys that were in force at that size, because an auditor checks the head against that policy.
	keys, err := s.config.Keys.under(s.ledger.PolicyFor(last.Size), s.node)
	if errors.Is(err, errNotSigning) {
		return nil
	}
	if err != nil {
		return err
	}
	if final, _, err := s.final(); err != nil {
		return err
	} else if final != nil {
		policy := s.ledger.PolicyFor(final.Size)
		if node, ok := policy.Node(s.node); ok {
			if at, err := policy.CosignerKey(node).Verify(final); err == nil {
				s.notBefore(at)
			}
		}
	}
	head := checkpoint.Checkpoint{Origin: keys.policy.Origin, Size: last.Size, Root: last.Root}
	// Sign only the log line. That line has no timestamp, so signing again yields the same bytes.
	s.notes.setStored(&checkpoint.Note{Checkpoint: head, Signatures: []checkpoint.Signature{keys.policy.LogKey(keys.node).Sign(keys.log, head, 0)}})
	return nil
}
