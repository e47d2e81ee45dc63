package datadir

import (
	"fmt"
	"path/filepath"

	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
)

// wayBack is how a node gets a sound ledger again. Its methods word the next step after each kind of loss.
type wayBack int

const (
	byRejoin   wayBack = iota // other nodes have the ledger
	byCopying                 // a read-only follower copies it from its node
	byRecovery                // the ledger's only node records what its backup lacks
	byRestore                 // the same on rules version 1, which has no recovery
)

// findWayBack reads the node's files, and asks nobody.
func findWayBack(c config.Config) wayBack {
	if c.Follow != "" {
		return byCopying
	}
	self, _, genesis, err := identity.LoadWithGenesis(c)
	if err != nil {
		return byRejoin // that command says what is wrong with the identity
	}
	members := identity.NewestMembers(genesis, append(StoredProofs(c), nodefile.ReadProofs(FormerProofPaths(c)...)...))
	switch {
	case !members.HasOnly(self):
		return byRejoin
	case members.Council != nil:
		return byRecovery
	}
	return byRestore
}

// refill is the step for a data folder that is empty or missing.
func (w wayBack) refill() string {
	switch w {
	case byCopying:
		return "run `custodyd run`: the follower copies the ledger again"
	case byRecovery:
		return "bring the ledger back from its newest backup with `custodyd recover prepare --from BACKUP`, which names the further steps"
	case byRestore:
		return "put the newest backup back with `custodyd restore`"
	}
	return "run `custodyd restore`, which puts this node's newest backup back, with the members' names and the mailbox. " +
		"Only without a backup, run `custodyd rejoin`: the ledger comes back from the other nodes"
}

func (w wayBack) afterNoData(c config.Config) string {
	if !nodefile.Exists(filepath.Join(c.IdentityDir, identity.FoundedFile)) {
		return "A new ledger is founded with `custodyd init found`, once, and a node that was voted in runs `custodyd join`. " +
			"If this node has run before and its folder is lost, " + w.refill()
	}
	return "If a disk should be mounted there, mount it. If the folder is lost, " + w.refill()
}

func (w wayBack) afterDamage(c config.Config) string {
	return fmt.Sprintf("Move the data folder %s away and keep it, then %s", c.DataDir, w.refill())
}

// afterLostRaftState keeps the ledger where that is possible, because the ledger is usually whole.
func (w wayBack) afterLostRaftState(c config.Config) string {
	switch w {
	case byRecovery:
		return "Leave the data folder in place, and run `custodyd recover prepare`, which keeps the ledger and names the further steps"
	case byRestore:
		return fmt.Sprintf("Save the ledger with `custodyd backup --to BACKUP`, move the data folder %s away and keep it, "+
			"then run `custodyd restore --from BACKUP`", c.DataDir)
	}
	return "Come back with `custodyd rejoin --keep-ledger`, which verifies the ledger and keeps it"
}

func (w wayBack) afterRollback(c config.Config) string {
	switch w {
	case byRecovery:
		return "If the newer data folder still exists, put it back. Otherwise leave this one in place, and run " +
			"`custodyd recover prepare --from BACKUP`, which adds what the Raft log and the newest backup have, and names the further steps"
	case byRestore:
		return w.afterDamage(c)
	}
	return "Call the other associations. If most nodes have the newer ledger, move the data folder away, keep it, and run `custodyd rejoin`. " +
		"If not, leave it in place and see `custodyd recover --help`"
}
