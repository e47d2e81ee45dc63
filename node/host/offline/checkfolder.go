package offline

import (
	"errors"
	"path/filepath"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/replica/roster"
	"github.com/custodyledger/custodyledger/node/store"
)

// CheckFolder finds what node.Start would refuse the data folder for, and changes nothing. While the node runs,
// its ledger and its Raft log are locked, and are left out.
func (s Setup) CheckFolder(c config.Config) error {
	err := datadir.KnownDamage(c.DataDir)
	if err == nil {
		err = datadir.KnownStop(c.DataDir)
	}
	if err == nil && c.Follow == "" {
		err = s.checkMember(c)
	}
	if err == nil && c.Follow != "" && nodefile.Exists(filepath.Join(c.DataDir, datadir.LedgerFolder)) {
		err = checkLedger(c, func(*store.Store) error { return nil })
	}
	return datadir.WithNextStep(c, err)
}

func (s Setup) checkMember(c config.Config) error {
	if _, err := identity.LoadSigned(c.IdentityDir); err != nil {
		return err
	}
	folder, server, err := datadir.Open(c.DataDir, s.Name, ledger.GenesisID(s.GenesisFile))
	if err != nil {
		return err
	}
	if err := datadir.CheckRaftFolder(c.DataDir); err != nil {
		return err
	}
	return checkLedger(c, func(stored *store.Store) error {
		if _, err := datadir.CheckSigned(c.IdentityDir, server, stored); err != nil {
			return err
		}
		return consensus.CheckStopped(consensus.Config{
			Server: server, Cluster: clusterOf(c, stored), Mode: folder.Mode(), Ledger: stored, Dir: filepath.Join(c.DataDir, datadir.RaftFolder),
		})
	})
}

// checkLedger opens the ledger for a further check, unless the node runs.
func checkLedger(c config.Config, check func(*store.Store) error) error {
	stored, err := datadir.OpenLedger(c.DataDir, store.Options{ReadOnly: true})
	if errors.Is(err, store.ErrLocked) {
		return nil
	}
	if err != nil {
		return err
	}
	defer stored.Close()
	return check(stored)
}

// clusterOf returns the Raft cluster in which the node would start. After a recovery, its files may name a newer
// cluster than its ledger does. A file that does not hold names none.
func clusterOf(c config.Config, stored *store.Store) [32]byte {
	members := roster.New(stored)
	if resolution, err := nodefile.ReadResolution(filepath.Join(c.DataDir, datadir.RecoveryFile)); err == nil {
		_ = members.Expect(resolution.Encode())
	}
	for _, proof := range datadir.StoredProofs(c) {
		_, _ = members.Learn(proof)
	}
	return replica.ClusterNumber(stored.LedgerID(), members.State().Revision().Cluster)
}
