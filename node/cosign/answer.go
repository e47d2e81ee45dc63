package cosign

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Cosign answers a leader's request for this node's signatures under the leader's tree head. It waits up to
// behindPatience for a size that is not applied yet. A refusal is part of the response, not an error.
func (s *Cosigner) Cosign(ctx context.Context, caller string, raw []byte) *custodyv1.CosignResponse {
	lines, refusal, err := s.answer(ctx, caller, raw)
	response := &custodyv1.CosignResponse{Refusal: refusal, Own: encoded(s.notes.ownNote())}
	if refusal != "" {
		s.metrics.refusals.WithLabelValues(refusal).Inc()
		s.logger.Debug("refused to cosign", "asked", caller, "reason", refusal, "error", err)
		return response
	}
	for _, line := range lines {
		response.Lines = line.AppendLine(response.Lines)
	}
	return response
}

// PrepareCosign stores a head that the leader is about to ask for, so that both nodes write to disk at the same time.
// It signs nothing, and does nothing where Cosign would refuse or wait.
func (s *Cosigner) PrepareCosign(caller string, size uint64, root merkle.Hash) {
	if s.noteHeard(caller) != nil {
		return
	}
	if applied, _ := s.ledger.Head(); s.ledger.Live() != nil || s.ledger.Leader() != caller || size > applied || size <= s.finalSize() {
		return
	}
	if _, err := s.signers(); err != nil || s.mayRecall(size) != nil {
		return
	}
	if own, err := s.ledger.RootAt(size); err != nil || own != root {
		return
	}
	s.signing.Lock()
	defer s.signing.Unlock()
	_ = s.record(size, root, toShow) // Cosign tries again
}

// answer returns this node's signatures under the leader's head, or one of the refusals of Cosign.
func (s *Cosigner) answer(ctx context.Context, caller string, raw []byte) (lines []checkpoint.Signature, refusal string, err error) {
	if err := s.noteHeard(caller); err != nil {
		return nil, NotSigning, err
	}
	if err := s.ledger.Live(); err != nil {
		return nil, CatchingUp, err
	}
	if s.ledger.Leader() != caller {
		return nil, NotLeader, nil
	}
	note, err := checkpoint.ParseNote(raw)
	if err != nil {
		return nil, Malformed, err
	}
	if !s.config.Genesis.HasOrigin(note.Origin) || note.Size == 0 {
		return nil, Malformed, nil
	}

	// Apply the entries first: the policy in force and this node's root both depend on them.
	applying, cancel := context.WithTimeout(ctx, behindPatience)
	defer cancel()
	if err := s.ledger.WaitSize(applying, note.Size); err != nil {
		s.postpone(caller, raw)
		return nil, Behind, err
	}
	policy, err := s.ledger.Policy()
	if err != nil {
		return nil, NotSigning, err
	}

	// Sign only a head that the leader has signed, and whose root this node has computed too.
	asked, line, err := signedBy(policy, caller, raw)
	if err != nil {
		return nil, Malformed, err
	}
	root, err := s.ledger.RootAt(asked.Size)
	if err != nil {
		return nil, NotSigning, err
	}
	if root != asked.Root {
		return nil, HeadDiffers, s.contradict(caller, asked, root)
	}
	if final, _, err := s.final(); err != nil || final != nil && asked.Size < final.Size {
		return nil, HeadOld, err
	}
	stored, err := s.show(ctx, asked.Size, root, line)
	if err == nil {
		lines, err = s.cosign(ctx, stored, caller, slices.Values([]string{caller}))
	}
	switch {
	case errors.Is(err, errHeadOld):
		return nil, HeadOld, err
	case err != nil:
		return nil, NotSigning, err
	}
	return lines, "", nil
}

// contradict handles a leader's head whose root differs from this node's. It puts the log signature under this node's
// root if that is still allowed, so that the response carries it to the leader and both nodes hold both heads.
func (s *Cosigner) contradict(leader string, asked *checkpoint.Note, root merkle.Hash) error {
	err := s.signAsEvidence(asked.Size, root)
	s.differs(leader, asked)
	return err
}
