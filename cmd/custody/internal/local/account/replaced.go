package account

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// A restore leaves the earlier records of a shop on its own on the computer, as another profile. Two copies cannot be
// merged, so only one is in use. The others carry a mark, which the key, the book, the backup and the node all obey.

// nodeStopTimeout bounds the wait for the node of replaced records.
const nodeStopTimeout = time.Minute

// CheckInUse returns an error with the code book.Replaced if another copy has taken the place of the node's records.
// The error's value "profile" names that copy.
func (n *OwnNode) CheckInUse() error {
	if replaced, ok := errors.AsType[*ownnode.Replaced](n.Dir.CheckInUse()); ok {
		return fault.New(book.Replaced, "", "%v", replaced).With("profile", replaced.By)
	}
	return nil
}

// CheckInUse is OwnNode.CheckInUse for the account's records. It returns nil for a member of an association.
func (a *Account) CheckInUse() error {
	// The mark is looked for first, because that is cheaper than decoding the genesis.
	err := a.NodeIn(filepath.Dir(a.GenesisPath)).CheckInUse()
	if err == nil || a.OwnNode() == nil {
		return nil
	}
	return err
}

// ReplaceOtherCopies makes the account's profile the copy of its shop's records that is in use, and the chosen profile.
// From then on, the other copies on this computer can only be read, also by programs that are already running.
func (a *Account) ReplaceOtherCopies(ctx context.Context) error {
	own := a.OwnNode()
	if own == nil || a.Profile == nil || a.Profile.Sample {
		return fault.New(fault.Invalid, "", "only a shop that keeps its records alone has copies that replace each other")
	}
	genesis, _, err := a.Genesis()
	if err != nil {
		return err
	}
	folder, err := a.Home()
	if err != nil {
		return err
	}
	profiles, err := ListProfiles(folder)
	if err != nil {
		return err
	}
	// The other copies stop first, so that an interruption never leaves two in use.
	for _, p := range profiles {
		otherGenesis, _ := os.ReadFile(p.GenesisPath()) // a profile without its genesis cannot sign
		if p.Name == a.Profile.Name || !bytes.Equal(otherGenesis, genesis) {
			continue
		}
		if err := a.replace(ctx, p); err != nil {
			return fmt.Errorf("close the earlier records in %s: %w", p.Dir, err)
		}
	}
	if err := own.MarkInUse(); err != nil {
		return err
	}
	return UseProfile(folder, a.Profile.Name)
}

// replace marks another copy as replaced by the account's profile, and ends that copy's agent and node.
func (a *Account) replace(ctx context.Context, other *Profile) error {
	node := a.NodeIn(other.Dir)
	if err := node.MarkReplaced(a.Profile.Name); err != nil {
		return err
	}
	if key, err := keyfile.Read(other.KeyPath()); err == nil {
		a.Agents().lockKey(key.Public)
	}
	// Stopping ends the writes that the node had admitted before the mark. The next reader starts the node again.
	ctx, cancel := context.WithTimeout(ctx, nodeStopTimeout)
	defer cancel()
	return node.Stop(ctx)
}
