package enroll

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/durable"
)

// staging is a self-kept profile that is being built. One rename publishes it, so an interruption leaves no half of a
// shop. A lock admits one at a time.
type staging struct {
	*account.Account
	folder string // of the settings
	dir    string
	node   *account.OwnNode
	lock   *flock.Flock
}

func newStaging(ctx context.Context, a *account.Account) (*staging, error) {
	if a.Env(account.BookVariable) != "" {
		return nil, fault.New(fault.Invalid, "", "%s names another private book; unset it first", account.BookVariable)
	}
	folder, err := a.Home()
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(account.ProfileDir(folder, ""), 0o700); err != nil {
		return nil, err
	}
	dir := filepath.Join(folder, "starting")
	s := &staging{Account: a.Fork(account.NoPrompt), folder: folder, dir: dir, node: a.NodeIn(dir), lock: flock.New(dir + ".lock")}
	s.PartyText = ""
	s.Use(&account.Profile{Dir: dir})
	if _, err := s.lock.TryLockContext(ctx, 20*time.Millisecond); err != nil {
		return nil, err
	}
	if err := s.empty(); err != nil {
		return nil, errors.Join(err, s.lock.Unlock())
	}
	return s, nil
}

// empty leaves an empty folder to build in.
func (s *staging) empty() error {
	if err := s.clear(); err != nil {
		return err
	}
	return os.Mkdir(s.dir, 0o700)
}

func (s *staging) clear() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	s.Close()
	if err := s.node.Stop(ctx); err != nil {
		return err
	}
	return ownnode.RemoveTree(s.dir)
}

func (s *staging) close() {
	_ = errors.Join(s.clear(), s.lock.Unlock()) // the next one clears it too
}

// createNode has custodyd found or restore the ledger, and makes the profile that of a party on it.
func (s *staging) createNode(ctx context.Context, party ledger.PartyID, step string, args ...string) error {
	if err := s.node.Do(context.WithoutCancel(ctx), step, args...); err != nil { // it must not write after close
		return err
	}
	genesis, err := os.ReadFile(s.node.Path(ownnode.GenesisFile))
	if err != nil {
		return err
	}
	s.Profile.Party = party
	return errors.Join(account.SaveFile(s.GenesisPath, genesis), s.node.NoteTime(s.Now()), s.Profile.Save())
}

// addProfile publishes the profile under an unused name.
func (s *staging) addProfile(ctx context.Context, legalName string) error {
	name, err := unusedProfileName(s.folder, legalName)
	if err != nil {
		return err
	}
	if err := pinProfile(s.folder); err != nil {
		return err
	}
	s.Profile.Name = unusedName(name, func(name string) bool {
		_, err := os.Lstat(account.ProfileDir(s.folder, name))
		return err == nil
	})
	return s.publish(ctx, account.ProfileDir(s.folder, s.Profile.Name))
}

func (s *staging) publish(ctx context.Context, dir string) error {
	s.Close()
	if err := s.node.Stop(ctx); err != nil {
		return err
	}
	if err := durable.Rename(s.dir, dir); err != nil {
		return err
	}
	s.Profile.Dir = dir
	return errors.Join(durable.SyncDir(filepath.Dir(dir)), durable.SyncDir(s.folder))
}
