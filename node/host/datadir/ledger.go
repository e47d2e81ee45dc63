package datadir

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/store"
)

// OpenLedger opens the store of a data folder. For damaged files, the error wraps store.ErrCorrupt.
func OpenLedger(dataDir string, options store.Options) (*store.Store, error) {
	s, err := store.Open(filepath.Join(dataDir, LedgerFolder), options)
	if newer, ok := errors.AsType[*store.FormatError](err); ok {
		return nil, NewerFolder(dataDir, newer.Detail())
	}
	var errno syscall.Errno
	if err == nil || errors.As(err, &errno) || errors.Is(err, store.ErrLocked) ||
		errors.Is(err, store.ErrNotFounded) || errors.Is(err, store.ErrCorrupt) {
		return s, err
	}
	// What is left are files that Pebble read and could not make sense of.
	return nil, fmt.Errorf("%w: %w", store.ErrCorrupt, err)
}

// CheckSigned returns the note of what a node has signed. The error wraps cosign.ErrRolledBack if the server is one
// that has signed that head, and its ledger lacks the head.
func CheckSigned(identityDir string, server consensus.ServerID, ledger *store.Store) (identity.SignedNote, error) {
	noted, err := identity.LoadSigned(identityDir)
	mustHaveHead := noted.ServerID == server.String() || slices.Contains(noted.Former, server.String())
	if err == nil && mustHaveHead && !noted.IsIn(ledger) {
		err = fmt.Errorf("%w: %s names %d entries", cosign.ErrRolledBack, filepath.Join(identityDir, identity.SignedFile), noted.Size)
	}
	return noted, err
}

// Mode says what the server's Raft log may be at its first start.
func (s Server) Mode() consensus.Mode {
	if s.Origin == OriginRejoined {
		return consensus.ModeRejoin
	}
	return consensus.ModeFound
}
