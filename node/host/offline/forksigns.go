package offline

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/store"
)

// ErrShowsFork is wrapped by the refusal to go on with all entries of a data folder that has met another history.
// A node can apply commands of the other history before it notices the fork.
var ErrShowsFork = errors.New("shows a fork, so the entries after the last final checkpoint may mix two histories")

// refuseFork words that refusal. sign is the file or folder that shows the fork.
func refuseFork(sign string) error {
	return fmt.Errorf("%s %w. Follow \"A node that disagrees\" in docs/association/runbook.md. If two histories are final, "+
		"run `custodyd recover prepare --fork` at a node with the history that the associations have chosen", sign, ErrShowsFork)
}

// refuseForked returns an error if a stopped node's data folder shows a fork. s is the folder's ledger.
func refuseForked(dir string, s *store.Store) error {
	sign, err := findForkSign(dir, s)
	if sign != "" {
		return refuseFork(sign)
	}
	return err
}

// findForkSign returns the path of what shows a fork in a stopped node's data folder, or "". s is the folder's ledger.
// Release 0.7.0 wrote no marker after a divergence, so the evidence and the raft log count too.
func findForkSign(dir string, s *store.Store) (string, error) {
	stop, err := datadir.ReadStop(dir)
	if err != nil {
		return "", err
	}
	if stop.IsFork() {
		return filepath.Join(dir, datadir.StopFile), nil
	}
	// Other kinds of evidence are also kept by a node that has merely seen a faulty peer.
	kept := &datadir.Evidence{Dir: filepath.Join(dir, datadir.EvidenceFolder)}
	for _, kind := range []string{cosign.EvidenceOtherHistory, replica.EvidenceFinalDiffers} {
		names, err := kept.OfKind(kind)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
		if len(names) > 0 {
			return filepath.Join(kept.Dir, names[0]), nil
		}
	}
	if raftDir := filepath.Join(dir, datadir.RaftFolder); logContradicts(raftDir, s) {
		return raftDir, nil
	}
	return "", nil
}

// logContradicts reports whether a raft log has a final checkpoint of another history than the ledger's.
// It searches a damaged log as far as it can: whoever needs the log reports the damage.
func logContradicts(raftDir string, s *store.Store) (contradicts bool) {
	if !nodefile.Exists(raftDir) {
		return false
	}
	log, err := consensus.OpenSalvage(raftDir)
	if err != nil {
		return false
	}
	defer log.Close()
	size, _ := s.Head()
	applied, governance := s.Position().Index, s.Governance()
	noteStart := []byte(governance.InForce.Origin + "\n")
	_ = log.Commands(0, func(command consensus.Command) error {
		// A command that makes a checkpoint final ends with the signed note.
		at := bytes.Index(command.Data, noteStart)
		if contradicts || at < 0 {
			return nil
		}
		note, err := checkpoint.ParseNote(command.Data[at:])
		if err != nil {
			return nil
		}
		// The entries of a checkpoint come before the checkpoint in the log, so a ledger that has got that far has them.
		lacksEntries := command.Index <= applied && note.Size > size
		hasOtherRoot := errors.Is(salvaged{s}.agrees(note.Size, note.Root), errContradicted)
		if lacksEntries || hasOtherRoot {
			_, err := governance.For(note.Size).Checkpoint().Verify(note)
			contradicts = err == nil
		}
		return nil
	})
	return contradicts
}
