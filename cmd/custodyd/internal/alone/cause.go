package alone

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"syscall"

	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/store"
)

// signsOfDamage are the errors which show that a file of the node is damaged, missing or older than the others.
var signsOfDamage = []error{
	fs.ErrNotExist, store.ErrCorrupt, store.ErrNotFounded, consensus.ErrStateLost, datadir.ErrNoData, datadir.ErrGone,
	identity.ErrSignedNote, cosign.ErrRolledBack, cosign.ErrForked, keyfile.ErrNotKeyFile,
}

// forShop logs a node's error, whose advice is for the operator of one node among several, and returns what a shop needs.
// The result is an *ownnode.Damage only if there is evidence of damage.
func (s Server) forShop(logger *slog.Logger, err error) error {
	logger.Error("the node failed", "error", err)
	details := s.Dir.Path(ownnode.LogFile)
	errno, isDenied := denialIn(err)
	switch {
	case errors.Is(err, store.ErrNewerFormat):
		return errors.New("a newer version of this program wrote them; update the program")
	case errors.Is(err, consensus.ErrDiskFull):
		return ownnode.ErrDiskFull
	case isDenied: // the store also calls a file corrupt that it may not read
		return fmt.Errorf("%w; %s has the details", errno, details)
	case slices.ContainsFunc(signsOfDamage, func(sign error) bool { return errors.Is(err, sign) }), s.hasInvalidFile():
		return &ownnode.Damage{Problem: "some of their files are damaged or missing; " + details + " has the details"}
	}
	return fmt.Errorf("the cause is not known, and %s has the details. If it stays so after a restart of the computer, your backup is the last resort", details)
}

// denialIn returns the system's error in err, unless that only says that a file is missing.
func denialIn(err error) (errno syscall.Errno, isDenied bool) {
	errno, found := errors.AsType[syscall.Errno](err)
	return errno, found && !errors.Is(errno, fs.ErrNotExist)
}

// hasInvalidFile reports whether the genesis or a file of the node's identity can be read, but has the wrong content.
func (s Server) hasInvalidFile() bool {
	_, _, genesisErr := identity.ReadGenesis(s.Dir.Path(ownnode.GenesisFile))
	_, identityErr := identity.Load(s.Dir.Path(ownnode.IdentityFolder))
	err := errors.Join(genesisErr, identityErr)
	_, isDenied := denialIn(err)
	return err != nil && !isDenied
}
