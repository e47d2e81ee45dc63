package audit

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// consistencySource is a Source that can prove that one of its trees continues a smaller one.
type consistencySource interface {
	ConsistencyProof(ctx context.Context, from TreeHead, to uint64) ([]merkle.Hash, error)
}

// compareShort compares the sources that were too short to be replayed with what was verified before. Without that, a
// second history would pass for a source that lags. replayed has the positions of the other sources.
func (a *auditRun) compareShort(ctx context.Context, replayed []int) {
	hasOutage := slices.ContainsFunc(a.report.Sources, func(r SourceReport) bool { return r.Err != nil })
	for i, source := range a.Sources {
		r := &a.report.Sources[i]
		lags := r.Behind && r.Finding == nil
		mayLag := hasOutage && r.Finding != nil && r.Finding.Kind == SizeShrunk
		if r.Err != nil || !lags && !mayLag || slices.Contains(replayed, i) || a.compared[i] == r.Head {
			continue
		}
		var isCompared bool
		var err error
		if lags && r.Head.Size < a.start.Size {
			isCompared, err = a.againstHolder(ctx, source, r.Head, r.Refusal != nil)
		} else {
			isCompared, err = a.againstSaved(ctx, source, r.Head)
		}
		_, isFinding := errors.AsType[*Finding](err)
		switch {
		case isFinding, err != nil && lags: // a source cannot hide that it is too short by refusing its entries
			*r = SourceReport{Name: r.Name, Head: r.Head, heads: r.heads}
			r.fail("read", err)
		case isCompared:
			a.compared[i] = r.Head
		}
	}
}

// againstSaved compares as much of a source as the saved checkpoint alone can show.
func (a *auditRun) againstSaved(ctx context.Context, source Source, head TreeHead) (isCompared bool, _ error) {
	if a.earlier == nil {
		return false, nil
	}
	for _, known := range slices.Backward(a.earlier.knownHeads()) {
		if known.Size > head.Size {
			continue
		}
		err := CheckHashes(ctx, entriesOnly{source}, known)
		if wrong, ok := errors.AsType[*Finding](err); ok && wrong.Kind == RootDiffers {
			err = find(known.Size-1, NotConsistent, "the entries up to here are not those under the saved checkpoint of %d entries", a.earlier.note.Size)
		}
		return err == nil, err
	}
	return false, nil
}

// againstHolder compares a head that ends before the last final checkpoint, with the help of a source that has that
// checkpoint. If no source can help, the failure is in the report of each source that should have.
func (a *auditRun) againstHolder(ctx context.Context, source Source, head TreeHead, isClosed bool) (isCompared bool, _ error) {
	for i, holder := range a.Sources {
		r := &a.report.Sources[i]
		if r.Finding != nil || r.Err != nil || r.Refusal != nil || r.Head.Size < a.start.Size {
			continue
		}

		// Nodes lag often, and a proof settles that without reading entries.
		if prover, ok := holder.(consistencySource); ok {
			proof, err := prover.ConsistencyProof(ctx, head, a.start.Size)
			if err == nil && merkle.VerifyConsistency(head.Size, a.start.Size, head.Root, a.start.Root, proof) == nil {
				return true, nil
			}
		}

		// A proof that fails does not say who is wrong, but the holder's entries do.
		root, err := a.earlierRoot(ctx, holder, head.Size)
		switch {
		case err != nil:
			r.fail("read", err)
		case root == head.Root:
			return true, nil
		case isClosed:
			return false, closedSourceDiffers(head.Size)
		default:
			if a.reference == nil {
				a.reference = holder
			}
			return false, a.differingFromGenesis(ctx, source, head)
		}
	}
	return false, nil
}

// earlierRoot returns the verified root of a size below the last final checkpoint.
func (a *auditRun) earlierRoot(ctx context.Context, holder Source, size uint64) (root merkle.Hash, _ error) {
	var tree merkle.Frontier
	err := readEntries(ctx, holder, 0, a.start.Size, func(entry []byte) error {
		if tree.Append(merkle.LeafHash(entry), nil); tree.Size() == size {
			root = tree.Root()
		}
		return nil
	})
	if err == nil && tree.Root() != a.start.Root {
		err = find(a.start.Size-1, RootDiffers, "the entries up to here do not have the root that was verified before").against(a.start.Root, tree.Root())
	}
	return root, err
}

// differingFromGenesis says what is wrong with a source whose head is not that of the verified ledger.
func (a *auditRun) differingFromGenesis(ctx context.Context, source Source, head TreeHead) error {
	if err := a.genesis(ctx, source); err != nil {
		return err
	}
	if err := CheckHashes(ctx, entriesOnly{source}, head); err != nil {
		return err
	}
	founded, _ := Start(a.State.file) // it was started from before
	return a.differing(ctx, source, head, founded.edge.tree, head.Size)
}
