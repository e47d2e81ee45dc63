package offline

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/host/reach"
	"github.com/custodyledger/custodyledger/node/replica/roster"
	"github.com/custodyledger/custodyledger/node/store"
)

// Comeback describes the new data folder of a node that lost its own.
type Comeback struct {
	Server consensus.ServerID
	// Advice tells the operator what the node needs before it serves again.
	Advice string
}

var errOnlyNode = errors.New("the ledger has no other node to rejoin, as far as this node knows; " +
	"`custodyd restore` says how its backup comes back. If others have joined, " + identity.NameMembers)

// findMembers returns the newest members that the given proofs, the node's files and the nodes that
// these name can prove.
func findMembers(ctx context.Context, c config.Config, genesis []byte, proofs ...[]byte) identity.ProvenMembers {
	ctx, cancel := context.WithTimeout(ctx, reach.Timeout)
	defer cancel()
	known := identity.NewestMembers(genesis, slices.Concat(proofs, datadir.StoredProofs(c), nodefile.ReadProofs(datadir.FormerProofPaths(c)...)))
	fetched := roster.Fetch(ctx, slices.DeleteFunc(reach.ClientAddresses(known.PolicyState), selfkept.Is), known.Revision())
	return identity.NewestMembers(genesis, append(fetched, known.Proof))
}

// rejoinAdvice says what a member without its votes needs from the others.
func rejoinAdvice(m identity.ProvenMembers) string {
	otherwise := "stop all nodes and follow `custodyd recover --help`"
	if m.Council == nil {
		otherwise = "the ledger can go on only by `custodyd recover`, which needs rules version 2"
	}
	others := len(m.InForce.Nodes) - 1
	majority := (others+1)/2 + 1
	if others < majority {
		return "No leader will be elected: this node has lost its vote, and there is no majority without it. So " + otherwise + "."
	}
	return fmt.Sprintf("It gets its vote back if %d of the other %d nodes run on the data folders that they had. "+
		"If too many have lost theirs, %s.", majority, others, otherwise)
}

// Rejoin prepares a data folder with a new incarnation, for a node that lost
// its own. With keepLedger it takes the ledger that is there, after
// verifying it, and forgets the raft log and its votes. The folder must not
// be in use. The cluster takes the new server in when it runs.
func Rejoin(c config.Config, keepLedger bool, random io.Reader) (consensus.ServerID, error) {
	comeback, err := RejoinContext(context.Background(), c, RejoinRequest{KeepLedger: keepLedger, Random: random})
	return comeback.Server, err
}

// RejoinRequest says how a node comes back.
type RejoinRequest struct {
	KeepLedger bool
	Replace    bool // see RestoreRequest.Replace
	Random     io.Reader
	Checking   backup.Progress // may be nil
}

// RejoinContext is Rejoin with a way to cancel, and with all choices.
func RejoinContext(ctx context.Context, c config.Config, request RejoinRequest) (Comeback, error) {
	identity, genesis, file, err := identity.LoadWithGenesis(c)
	if err != nil {
		return Comeback{}, err
	}
	members := findMembers(ctx, c, file)
	if err := members.CheckMember(identity, genesis); err != nil {
		return Comeback{}, err
	}
	if recoverable := request.KeepLedger && members.Council != nil; members.HasOnly(identity) && !recoverable {
		return Comeback{}, errOnlyNode
	}
	if !request.Replace {
		if err := refuseWhileRunning(ctx, members, identity); err != nil {
			return Comeback{}, err
		}
	}
	s, id, err := datadir.DrawIncarnation(c, identity, file, request.Random)
	if err != nil {
		return Comeback{}, err
	}
	comeback := Comeback{Server: id, Advice: rejoinAdvice(members)}
	if request.KeepLedger {
		if err := datadir.FinishInstall(c.DataDir); err != nil {
			return Comeback{}, err
		}
		if err := verifyKept(ctx, c.DataDir, file, request.Checking); err != nil {
			return Comeback{}, datadir.WithNextStep(c, fmt.Errorf("the ledger cannot be kept: %w", err))
		}
		return comeback, datadir.Renew(c.DataDir, s)
	}
	if err := datadir.RequireEmpty(c.DataDir, "Move it away, or keep its ledger with --keep-ledger"); err != nil {
		return Comeback{}, err
	}
	staging, err := datadir.Build(c.DataDir, datadir.BuildingFolder, file, s)
	if err != nil {
		return Comeback{}, err
	}
	if err := datadir.SaveMembers(members, staging); err != nil {
		return Comeback{}, err
	}
	return comeback, datadir.Install(staging)
}

// verifyKept checks the ledger of a data folder as a restore checks a backup.
func verifyKept(ctx context.Context, dir string, genesisFile []byte, checking backup.Progress) error {
	ledgerDir := filepath.Join(dir, datadir.LedgerFolder)
	kept, err := datadir.OpenLedger(dir, store.Options{ReadOnly: true})
	if err != nil {
		return err
	}
	defer kept.Close()
	if kept.LedgerID() != ledger.GenesisID(genesisFile) {
		return fmt.Errorf("%s holds another ledger than the genesis names", ledgerDir)
	}
	if err := refuseForked(dir, kept); err != nil {
		return err
	}
	if err := backup.VerifyLedger(ctx, backup.Source{Label: ledgerDir, Store: kept}, checking); err != nil {
		return err
	}
	return datadir.ForgetDamage(dir)
}
