package audit

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/evidence"
)

// expectation is a saved checkpoint that a state has yet to reach. It is not part of the state file.
type expectation struct {
	saved *SavedCheckpoint // nil if nothing is expected
	// differsAt is the smallest size at which the state is known to have another root than the checkpoint's history,
	// or 0. It outlasts a run, because the next run may begin beyond that size.
	differsAt uint64
}

// Expect makes audits from this state demand a checkpoint that an earlier audit verified. The state may be older than
// the checkpoint, or come from Start. A nil checkpoint demands nothing.
func (s *State) Expect(saved *SavedCheckpoint) { s.expected = expectation{saved: saved} }

// Recall is Expect for a reader who may have verified the checkpoint at other sources than today's. Until a source has
// shown that checkpoint, a source that is only shorter is behind, unless its signatures prove that it went back.
func (s *State) Recall(saved *SavedCheckpoint) {
	s.Expect(saved)
	s.allMayLag = saved != nil
}

// proveWithRecalled is prove. While all sources may lag, it also looks for signatures that show that a source which
// seems to lag has gone back.
func (a *auditRun) proveWithRecalled(ctx context.Context) {
	if final, _ := a.State.Final(); a.State.Expected() == nil && a.finalMax >= final.Size {
		a.State.allMayLag = false
	}
	var suspects []*SourceReport
	for i := range a.report.Sources {
		r := &a.report.Sources[i]
		isOnlyBehind := r.Behind && r.Finding == nil && r.Err == nil
		if a.State.allMayLag && isOnlyBehind {
			r.Finding = find(r.Head.Size, SizeShrunk, "the head is smaller than the ledger that was verified before").against(a.earlier.note.Size, r.Head.Size)
			r.Finding.Source = r.Name
			suspects = append(suspects, r)
		}
	}
	a.prove(ctx)
	for _, r := range suspects {
		if r.Finding.Evidence == nil {
			r.Finding = nil
		}
	}
}

// Expected returns the checkpoint of Expect until the state includes it, or a recovery has declared its loss, and
// then nil. Until then the state may be of another history, and must not replace what the earlier audit saved.
func (s *State) Expected() *SavedCheckpoint { return s.expected.saved }

// wantExpected asks the replay for the trees that are to be compared with the expected checkpoint.
func (a *auditRun) wantExpected() {
	if saved := a.State.Expected(); saved != nil {
		for _, head := range saved.knownHeads() {
			a.trees[head.Size] = nil
		}
	}
}

// compareExpected compares what is verified so far with the expected checkpoint, and ends the expectation if it is met.
func (a *auditRun) compareExpected() {
	expected := &a.State.expected
	saved := expected.saved
	if saved == nil {
		return
	}
	for _, head := range saved.knownHeads() {
		tree := a.tree(head.Size)
		if expected.differsAt == 0 && tree != nil && tree.tree.Root() != head.Root {
			expected.differsAt = head.Size
		}
	}

	size := saved.note.Size
	recovery, lost := saved.LostIn(a.State)
	switch tree := a.tree(size); {
	case lost:
		keptTheSame := expected.differsAt == 0 || expected.differsAt > recovery.Index
		if keptTheSame && accountsFor(recovery, saved.mustKeep, size) {
			a.State.Expect(nil)
		}
	case expected.differsAt != 0: // againstExpected blames the sources
	case tree != nil:
		// From here on, the checkpoint counts as if this state had verified it.
		if m := &a.State.memory; m.final == nil || m.final.Size < size {
			m.final, m.tree = saved.note, tree.clone()
			m.policies = slices.Clone(a.policies[a.policyAt(size):])
		}
		a.State.Expect(nil)
	case size < a.start.Size: // a release that saves no checkpoint has brought the state file forward
		a.State.Expect(nil)
	}
}

// tree returns the verified tree of a size, or nil if this run does not have it.
func (a *auditRun) tree(size uint64) *edge {
	switch size {
	case a.State.head.Size:
		return &a.State.edge
	case a.start.Size:
		return a.base
	}
	return a.trees[size]
}

// againstExpected judges a source whose entries agree with the state, while the expected checkpoint is not met.
// As with a saved state, one source may be behind the checkpoint, but all may not.
func (a *auditRun) againstExpected(r *SourceReport) *Finding {
	expected := a.State.expected
	if expected.saved == nil {
		return nil
	}
	size := expected.saved.note.Size
	recovery, lost := expected.saved.LostIn(a.State)
	differsBeforeRecovery := expected.differsAt != 0 && expected.differsAt <= recovery.Index
	someSourceIsLongEnough := slices.ContainsFunc(a.report.Sources, func(s SourceReport) bool { return s.Head.Size >= size })
	switch {
	case lost && !differsBeforeRecovery && r.Head.Size > recovery.Index:
		return find(recovery.Index, NotConsistent,
			"the recovery at this entry does not account for the saved checkpoint of %d entries: it declares %d entries lost, and may not lose a decision",
			size, recovery.Lost)
	case expected.differsAt != 0 && r.Head.Size >= expected.differsAt:
		return find(expected.differsAt-1, NotConsistent, "the entries up to here are not those under the saved checkpoint of %d entries", size)
	case !someSourceIsLongEnough && !a.State.allMayLag:
		return find(r.Head.Size, SizeShrunk, "the head is smaller than the ledger that was verified before").against(size, r.Head.Size)
	}
	r.Behind = true
	return nil
}

// forkOfEarlier makes evidence of a source that signed another entry in the place of the last one that was final
// before this run. It needs no source of the earlier history.
func (a *auditRun) forkOfEarlier(ctx context.Context, trust *evidence.Trust, source Source, r *SourceReport) (*evidence.Evidence, error) {
	if a.earlier == nil || len(a.earlier.proof) == 0 {
		return nil, errors.New(noOtherHead)
	}
	index := a.earlier.note.Size - 1
	theirs, err := a.sightings(ctx, source, []uint64{index}, append(validNotes(r), a.keptNotes(ctx, source)...))
	if err != nil {
		return nil, err
	}
	ours := evidence.Side{Note: a.earlier.note, Leaf: a.earlier.lastLeaf, Proof: a.earlier.proof}
	var forks []forkSides
	for _, seen := range theirs {
		forks = append(forks, forkSides{index, ours, seen.side()})
	}
	return a.strongest(ctx, trust, forks)
}
