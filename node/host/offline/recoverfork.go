package offline

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/store"
)

// prepareAfterFork is PrepareRecovery for one of two histories. It keeps only entries that a quorum has signed.
// The node's raft log, its later entries and the heads that it alone has signed may all come from a mixture of both.
func prepareAfterFork(ctx context.Context, c config.Config, own string, survivor *store.Store, request RecoveryRequest) (plan *RecoveryPlan, err error) {
	final, err := lastAgreeingFinal(survivor, request.Checkpoints)
	if err != nil {
		return nil, err
	}
	s, err := rebuild(ctx, finalPart{backup.Source{Label: c.DataDir, Store: survivor}, final}, datadir.RecoveredDir(c))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()

	plan = &RecoveryPlan{From: survivorOf(c.DataDir, survivor), Forked: true}
	if s.Governance().Revision().Cluster != plan.From.Cluster {
		// A second record for the same cluster would convict whoever signs it.
		return nil, fmt.Errorf("%s has no final checkpoint since the last recovery; name a later receipt with --checkpoint, or prepare at another node", c.DataDir)
	}
	plan.Dropped = plan.From.Size - final.Size
	if _, err := plan.measureLoss(s, nil, nil); err != nil {
		return nil, err
	}
	return plan, plan.makeRecord(ctx, c, s, nil, own, request)
}

// lastAgreeingFinal returns the ledger's own last final checkpoint, or a later one from the files.
// Each file must be shown to be of the ledger's history.
func lastAgreeingFinal(s *store.Store, files []string) (*checkpoint.Note, error) {
	stored, ok := s.Final()
	if !ok {
		return nil, errors.New("this node has no final checkpoint; prepare at another node")
	}
	last, err := checkpoint.ParseNote(stored.Note)
	if err != nil {
		return nil, err
	}
	size, _ := s.Head()
	for _, path := range files {
		note, err := salvaged{s}.readFinal(path)
		if err == nil && note.Size > size {
			err = fmt.Errorf("it has %d entries and this node only %d, so it may be of the other history", note.Size, size)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w; leave the file out, or prepare at a node that has its history", path, err)
		}
		if note.Size > last.Size {
			last = note
		}
	}
	return last, nil
}

// finalPart is a stored ledger as if it ended at a final checkpoint.
type finalPart struct {
	backup.Source
	final *checkpoint.Note
}

// Head implements audit.Source.
func (p finalPart) Head(context.Context) (audit.TreeHead, error) {
	return audit.TreeHead{Size: p.final.Size, Root: p.final.Root}, nil
}

// Checkpoint implements audit.CheckpointSource.
func (p finalPart) Checkpoint(context.Context) (final, own []byte, err error) {
	return p.final.Encode(), nil, nil
}

// rebuild replays a part of a ledger into a new folder. A copy would not do: its state and indexes cannot be cut back.
func rebuild(ctx context.Context, part finalPart, to string) (salvaged, error) {
	if err := errors.Join(os.RemoveAll(to), nodefile.MakeEmptyFolder(to, 0o700)); err != nil {
		return salvaged{}, err
	}
	_, genesis := part.Store.Genesis()
	if err := store.Create(filepath.Join(to, datadir.LedgerFolder), genesis, store.Options{}); err != nil {
		return salvaged{}, err
	}
	rebuilt, err := store.Open(filepath.Join(to, datadir.LedgerFolder), store.Options{})
	if err != nil {
		return salvaged{}, err
	}
	snapshot := part.Store.Snapshot()
	defer snapshot.Close()
	err = salvaged{rebuilt}.extend(ctx, part, snapshot.Openings)
	if final, _ := rebuilt.Final(); err == nil && final.Size != part.final.Size {
		err = fmt.Errorf("the checkpoint of %d entries is not final in this history", part.final.Size)
	}
	if err != nil {
		return salvaged{}, errors.Join(err, rebuilt.Close())
	}
	return salvaged{rebuilt}, nil
}
