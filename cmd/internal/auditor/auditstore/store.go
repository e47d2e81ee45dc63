// Package auditstore keeps what an auditor has verified on the disk. All files are named after the state file:
//
//	FILE             the state, which may be large
//	FILE.checkpoint  the newest final checkpoint, which is always written before the state
//	FILE.finding     the finding at which a watch stopped
//	FILE.loss        when a watch first saw the newest recovery that lost final entries
//	FILE.cluster-N   the state from before a recovery, and FILE.cluster-N.checkpoint its checkpoint
//
// Each file is replaced as a whole and synced, so a crash leaves either its old or its new content.
package auditstore

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	checkpointSuffix = ".checkpoint"
	fileMode         = 0o600
)

// Store is the files of one auditor. It is not safe for concurrent use.
type Store struct {
	path string

	savedState position       // of the state file
	retired    []retiredState // not written yet

	loss      Loss
	lossSaved bool
}

// position tells whether a state has advanced.
type position struct {
	head  audit.TreeHead
	final checkpoint.Checkpoint
}

func positionOf(state *audit.State) position {
	final, _ := state.Final()
	return position{state.TreeHead(), final}
}

type retiredState struct {
	state   *audit.State
	cluster uint32
}

// New returns the store of a state file. With an empty path, the store has nothing and saves nothing.
func New(path string) *Store { return &Store{path: path} }

func (s *Store) checkpointPath() string { return s.path + checkpointSuffix }

func (s *Store) clusterPath(cluster uint32) string {
	return fmt.Sprintf("%s.cluster-%d", s.path, cluster)
}

// OtherLedgerError says that a saved file does not belong to the ledger of the genesis.
type OtherLedgerError struct {
	File           string // its kind and its path
	Saved, Genesis ledger.LedgerID
}

func (e *OtherLedgerError) Error() string {
	return fmt.Sprintf("%s is of ledger %s, the genesis file is of ledger %s", e.File, e.Saved, e.Genesis)
}

// Load returns the saved state, or that of the genesis if there is none. The state expects the saved checkpoint.
func (s *Store) Load(genesis []byte) (*audit.State, error) {
	if s.path == "" {
		return audit.Start(genesis)
	}
	// The state is read first. If another audit saves meanwhile, the checkpoint is then the newer of the two.
	state, stateErr := s.readState(genesis)
	saved, savedErr := s.readCheckpoint()
	id := ledger.GenesisID(genesis)
	switch {
	case errors.Is(stateErr, audit.ErrStateFile) && saved != nil:
		return nil, fmt.Errorf("saved state %s: %w; move only that file away, and keep %s: the next audit begins at index 0, "+
			"and still refuses a ledger that does not continue the saved checkpoint", s.path, stateErr, s.checkpointPath())
	case errors.Is(stateErr, audit.ErrStateFile):
		return nil, fmt.Errorf("saved state %s: %w; there is no usable %s either, so restore a copy of the state if you have one. "+
			"If you move the file away, the next audit begins at index 0, and cannot detect that what you verified was rewritten",
			s.path, stateErr, s.checkpointPath())
	case stateErr != nil:
		return nil, fmt.Errorf("saved state %s: %w", s.path, stateErr)
	case state.LedgerID() != id:
		return nil, &OtherLedgerError{File: "saved state " + s.path, Saved: state.LedgerID(), Genesis: id}
	case savedErr != nil:
		return nil, fmt.Errorf("saved checkpoint %s: %w; restore a copy of it if you have one. If you move the file away, "+
			"the next audit detects a rewritten history only as far as the state file reaches", s.checkpointPath(), savedErr)
	case saved != nil && saved.LedgerID() != id:
		return nil, &OtherLedgerError{File: "saved checkpoint " + s.checkpointPath(), Saved: saved.LedgerID(), Genesis: id}
	}
	s.savedState = positionOf(state)
	state.Expect(saved)
	return state, nil
}

// LoadCheckpoint returns the newest final checkpoint that was saved, or nil. It reads the large state only if the
// checkpoint's own file is missing or cannot be used.
func (s *Store) LoadCheckpoint(genesis []byte) (*audit.SavedCheckpoint, error) {
	if saved, err := s.readCheckpoint(); err == nil && saved != nil && saved.LedgerID() == ledger.GenesisID(genesis) {
		return saved, nil
	}
	state, err := s.Load(genesis) // which explains what is wrong with either file
	if err != nil {
		return nil, err
	}
	return cmp.Or(state.Expected(), state.SavedCheckpoint()), nil
}

func (s *Store) readState(genesis []byte) (*audit.State, error) {
	f, err := os.Open(s.path)
	if errors.Is(err, fs.ErrNotExist) {
		return audit.Start(genesis)
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return audit.Load(bufio.NewReaderSize(f, 1<<20))
}

// readCheckpoint returns nil if there is no such file.
func (s *Store) readCheckpoint() (*audit.SavedCheckpoint, error) {
	file, err := keyfile.ReadLimited(s.checkpointPath(), checkpoint.ProofBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return audit.ParseSavedCheckpoint(file)
}

// SaveCheckpoint makes the state's final checkpoint durable, unless a later one is saved already. It writes nothing
// while the state still expects the saved checkpoint. It reads the file at every call, and thus repairs a file that
// was deleted or replaced by an older copy.
func (s *Store) SaveCheckpoint(state *audit.State) error {
	if _, ok := state.Final(); s.path == "" || !ok || state.Expected() != nil {
		return nil
	}
	return s.replaceCheckpoint(state.SavedCheckpoint())
}

// replaceCheckpoint looks at the file first, because a single audit may run beside a watch.
func (s *Store) replaceCheckpoint(next *audit.SavedCheckpoint) error {
	old, _ := s.readCheckpoint() // a file that was damaged since Load is replaced
	switch {
	case old == nil:
	case old.Cluster() < next.Cluster():
		// The old checkpoint is the evidence of what a recovery lost.
		if err := keyfile.Write(s.clusterPath(old.Cluster())+checkpointSuffix, old.Encode(), fileMode); err != nil {
			return err
		}
	case old.Cluster() > next.Cluster(), old.TreeHead().Size > next.TreeHead().Size, old.TreeHead() == next.TreeHead():
		return nil
	case old.TreeHead().Size == next.TreeHead().Size:
		return fmt.Errorf("another audit has saved a different checkpoint of the same size in %s; give each audit its own state file",
			s.checkpointPath())
	}
	return keyfile.Write(s.checkpointPath(), next.Encode(), fileMode)
}

// IsBehind reports whether SaveState would save entries or a checkpoint that the state file lacks.
func (s *Store) IsBehind(state *audit.State) bool {
	if s.path == "" || state.Expected() != nil {
		return false
	}
	_, err := os.Stat(s.path)
	return positionOf(state) != s.savedState || errors.Is(err, fs.ErrNotExist)
}

// Retire takes the state of a cluster that a recovery has ended. SaveState keeps it before replacing the state file.
func (s *Store) Retire(state *audit.State, cluster uint32) {
	if s.path != "" {
		s.retired = append(s.retired, retiredState{state, cluster})
	}
}

// SaveState saves the checkpoint and then the state. Like SaveCheckpoint, it writes nothing while the state still
// expects the saved checkpoint.
func (s *Store) SaveState(state *audit.State) error {
	if s.path == "" || state.Expected() != nil {
		return nil
	}
	if err := s.SaveCheckpoint(state); err != nil {
		return err
	}
	for len(s.retired) > 0 {
		if err := keyfile.Stream(s.clusterPath(s.retired[0].cluster), fileMode, s.retired[0].state.Save); err != nil {
			return err
		}
		s.retired[0] = retiredState{} // frees its memory
		s.retired = s.retired[1:]
	}
	if err := keyfile.Stream(s.path, fileMode, state.Save); err != nil {
		return err
	}
	s.savedState = positionOf(state)
	return nil
}
