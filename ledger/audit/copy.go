package audit

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// Copy is a Source in local files. An Auditor reads all of it once, even if its state has verified those entries
// before: files decay, and a copy is kept for the day when no other is left.
type Copy interface {
	Source
	IsCopy()
}

// IsCopy implements Copy.
func (*TilesFolder) IsCopy() {}

// CheckHashes reads the entries of a source up to a head, and its tiles if it has any, and checks that they have the
// head's root. It checks no signature or rule. The error is a *Finding if they do not.
func CheckHashes(ctx context.Context, source Source, head TreeHead) error {
	w := newWalk(new(edge), source)
	err := readEntries(ctx, source, 0, head.Size, func(entry []byte) error { return w.append(ctx, merkle.LeafHash(entry)) })
	if err == nil {
		err = w.finish(ctx)
	}
	if root := w.edge.tree.Root(); err == nil && root != head.Root {
		return find(head.Size-1, RootDiffers, "the entries up to here do not have the root of their own head").against(head.Root, root)
	}
	return err
}

// readCopies checks the hashes of the copies that a resumed audit has read only in part.
func (a *auditRun) readCopies(ctx context.Context) {
	for i, source := range a.Sources {
		r := &a.report.Sources[i]
		if r.Finding != nil || r.Err != nil || r.Refusal != nil || a.start.Size == 1 {
			continue
		}
		if _, isCopy := source.(Copy); !isCopy || a.resumed {
			r.Unread = min(a.start.Size, r.Head.Size)
		} else if err := CheckHashes(ctx, source, r.Head); err != nil {
			if r.fail("read", err); r.Finding != nil {
				r.Finding.Damaged = true
			}
		}
	}
	a.resumed = true
}

// blameSource marks a finding without evidence as damage if the source contradicts its own signed head. What a rule
// or signature then says about the entry is an effect of the changed bytes, and accuses no signer.
func blameSource(ctx context.Context, source Source, r *SourceReport) {
	f := r.Finding
	if slices.Contains([]Kind{TileWrong, TileMissing, EntryMissing}, f.Kind) {
		f.Damaged = true
		return
	}
	if slices.Contains([]Kind{GenesisDiffers, CheckpointInvalid, NotFinal, OwnHeadInvalid, OwnHeadDiffers}, f.Kind) {
		return
	}
	for _, h := range r.heads {
		if h.note.Size <= f.Index {
			continue
		}
		_, f.Damaged = errors.AsType[*Finding](CheckHashes(ctx, entriesOnly{source}, headOf(h.note.Checkpoint)))
		if f.Damaged {
			f.Message = "the entries differ from those that the checkpoint was signed for; the audit stopped at this one"
			f.NoEvidence = nobodySigned
		}
		return
	}
}

// entriesOnly hides the tiles of a source, which are only complete at the size of its head.
type entriesOnly struct{ Source }
