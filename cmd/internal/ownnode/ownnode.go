// Package ownnode is what custody and custodyd share about the node of a self-kept ledger: its folder, the way to
// connect to it, and the check of the clock. See DESIGN.md.
package ownnode

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
)

// Address is the node's address in the genesis. It is never resolved.
const Address = selfkept.Host + ":1"

// Names in a Dir.
const (
	GenesisFile    = "genesis.json"
	IdentityFolder = "identity"
	DataFolder     = "data"
	SnapshotFolder = "snapshot"
	LogFile        = "node.log"
	LockFile       = "node.lock"
	// ContactFile has the port and the secrets of the running node, which stops if the file is removed.
	ContactFile = "contact.json"
	clockFile   = "clock"
)

// Dir is the folder of a node. Only its owner can read it.
type Dir string

// Path returns the path of a name in the folder.
func (d Dir) Path(name string) string { return filepath.Join(string(d), name) }

// Running reports whether a node holds the folder's lock.
func (d Dir) Running() bool {
	lock := flock.New(d.Path(LockFile), flock.SetFlag(os.O_RDONLY))
	defer lock.Unlock()
	free, err := lock.TryRLock()
	return err == nil && !free
}

// Stop ends the node, if it runs, and waits until its files are closed.
func (d Dir) Stop(ctx context.Context) error {
	for tick := time.Tick(20 * time.Millisecond); d.Running(); {
		_ = os.Remove(d.Path(ContactFile)) // a node that is starting has none yet
		select {
		case <-tick:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// ErrDiskFull means that the node does not run for lack of space.
var ErrDiskFull = errors.New("the disk is full, so nothing can be recorded")

// Damage says that files of the node were found damaged or missing.
type Damage struct{ Problem string }

func (d *Damage) Error() string { return d.Problem }

type outcome struct {
	Problem  string `json:"problem,omitempty"`
	DiskFull bool   `json:"disk_full,omitempty"`
	Damaged  bool   `json:"damaged,omitempty"`

	DatedAhead *DatedAhead `json:"dated_ahead,omitempty"`
}

// WriteOutcome reports how a request ended. It needs no disk.
func WriteOutcome(w io.Writer, err error) {
	var o outcome
	if err != nil {
		o = outcome{Problem: err.Error(), DiskFull: errors.Is(err, ErrDiskFull) || errors.Is(err, syscall.ENOSPC)}
		o.DatedAhead, _ = errors.AsType[*DatedAhead](err)
		_, o.Damaged = errors.AsType[*Damage](err)
	}
	_ = json.NewEncoder(w).Encode(o) // the caller may have gone
}

// ReadOutcome returns the error that was given to WriteOutcome.
func ReadOutcome(r io.Reader) error {
	var o outcome
	switch err := json.NewDecoder(r).Decode(&o); {
	case err != nil:
		return fmt.Errorf("custodyd gave no answer (%v); it must be of the same release as custody", err)
	case o.DiskFull:
		return ErrDiskFull
	case o.DatedAhead != nil:
		return o.DatedAhead
	case o.Damaged:
		return &Damage{o.Problem}
	case o.Problem != "":
		return errors.New(o.Problem)
	}
	return nil
}

// RemoveTree is like os.RemoveAll, which cannot empty a folder under Wine. It follows no link.
func RemoveTree(path string) error {
	if info, err := os.Lstat(path); err == nil && info.IsDir() {
		entries, _ := os.ReadDir(path) // removing the folder then fails
		for _, entry := range entries {
			if err := RemoveTree(filepath.Join(path, entry.Name())); err != nil {
				return err
			}
		}
	}
	return durable.RemoveAll(path)
}
