package audit

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// This file judges closed sources. A closed source shows its heads and proofs, but gives this auditor no entries.

// ClosableSource is a Source that may be closed, such as the node of an association that has not admitted the auditor.
type ClosableSource interface {
	Source
	consistencySource
	// Refusal returns the source's refusal if the source is closed, and otherwise nil. It is called after Head in
	// every run.
	Refusal(ctx context.Context) error
}

// compareClosed compares the heads of a closed source with the verified ledger.
func (a *auditRun) compareClosed(ctx context.Context, source ClosableSource, r *SourceReport) error {
	verified := a.State.TreeHead()

	// A signed head beyond the verified entries may be under a policy that the audit has not seen yet. So its
	// signatures are not judged, and the source only has to prove that the head continues the verified ledger.
	heads := []TreeHead{r.Head}
	var judged []*signedHead
	for _, h := range r.heads {
		if h.note.Size > verified.Size {
			heads = append(heads, headOf(h.note.Checkpoint))
		} else {
			judged = append(judged, h)
		}
	}
	r.heads = judged

	for _, head := range heads {
		if head.Size > verified.Size {
			proof, err := source.ConsistencyProof(ctx, verified, head.Size)
			if err != nil {
				return err
			}
			if merkle.VerifyConsistency(verified.Size, head.Size, verified.Root, head.Root, proof) != nil {
				return closedSourceDiffers(verified.Size)
			}
		} else if tree := a.tree(head.Size); tree == nil { // no source has given the entries up to this head
			return r.Refusal
		} else if tree.tree.Root() != head.Root {
			return closedSourceDiffers(head.Size)
		}
	}
	return nil
}

// closedSourceDiffers returns the finding about a closed source whose first entries are not the verified ones.
func closedSourceDiffers(size uint64) *Finding {
	return find(size-1, SourcesDiffer, "the source's head does not fit the verified entries up to here; "+
		"it gives you no entries, so the first difference may be earlier")
}

// failClosed counts the closed sources as unread, unless another source has given the verified ledger. Heads alone
// are no audit.
func (a *auditRun) failClosed() {
	hasVerifiedLedger := func(r SourceReport) bool {
		return r.Refusal == nil && r.Finding == nil && r.Err == nil && !r.Behind
	}
	if slices.ContainsFunc(a.report.Sources, hasVerifiedLedger) {
		return
	}
	for i := range a.report.Sources {
		if r := &a.report.Sources[i]; r.Refusal != nil && r.Finding == nil && r.Err == nil {
			*r = SourceReport{Name: r.Name, Head: r.Head, Refusal: r.Refusal}
			r.fail("read", r.Refusal)
		}
	}
}
