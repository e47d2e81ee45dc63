package auditstore

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
)

// Memory is the newest final checkpoint that a user's audits without a state file have verified of one ledger.
// It is not safe for concurrent use.
type Memory struct {
	store  Store // of which only the checkpoint's file is used
	ledger ledger.LedgerID
}

// NewMemory returns the memory of a ledger, in a folder that need not exist.
func NewMemory(folder string, id ledger.LedgerID) *Memory {
	return &Memory{store: Store{path: filepath.Join(folder, id.String())}, ledger: id}
}

// Path returns the file of the checkpoint.
func (m *Memory) Path() string { return m.store.checkpointPath() }

// Load returns the checkpoint, or nil if there is none.
func (m *Memory) Load() (*audit.SavedCheckpoint, error) {
	saved, err := m.store.readCheckpoint()
	if saved != nil && saved.LedgerID() != m.ledger {
		return nil, fmt.Errorf("it is of ledger %s", saved.LedgerID())
	}
	return saved, err
}

// Save is Store.SaveCheckpoint, and makes the folder first.
func (m *Memory) Save(state *audit.State) error {
	if err := os.MkdirAll(filepath.Dir(m.Path()), 0o700); err != nil {
		return err
	}
	return m.store.SaveCheckpoint(state)
}
