// Package alone founds, runs and restores the node of a self-kept ledger. See cmd/internal/ownnode/DESIGN.md.
package alone

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/host/paperkey"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func configOf(d ownnode.Dir) config.Config {
	const unused = "127.0.0.1:0" // see node.Options.Private
	c := config.Default()
	c.DataDir = d.Path(ownnode.DataFolder)
	c.IdentityDir = d.Path(ownnode.IdentityFolder)
	c.Genesis = d.Path(ownnode.GenesisFile)
	c.PeerListen = unused
	c.ClientListen = unused
	c.Mailbox.Enabled = false // a backup of the book on the same disk would be none
	c.Raft.HeartbeatTimeout = 50 * time.Millisecond
	// A laptop's disk may stall, and no other node could take over.
	c.Raft.WriteTimeout = 5 * time.Minute
	c.Raft.ApplyTimeout = 5 * time.Minute
	c.Limits.CacheBytes = 8 << 20
	c.Limits.ItemCacheBytes = 8 << 20
	c.Limits.DiskReserveBytes = 0 // Server stops instead, so that callers get the reason at once
	return c
}

// Found creates a ledger on the newest rules. The caller has the governance key, and the recovery key is deleted.
func Found(d ownnode.Dir, name, country string, governance sign.PublicKey) error {
	c := configOf(d)
	now := time.Now()
	sheet := d.Path(paperkey.SheetFile)
	part, err := identity.Create(c.IdentityDir, identity.Request{
		ID: "this-computer", Association: selfkept.Host, Country: country, GovernanceKey: &governance,
		PeerAddress: selfkept.Host + ":2", ClientAddress: ownnode.Address, Random: rand.Reader, Now: now,
		RecoverySheet: sheet, RulesVersion: ledger.RulesVersionNewest,
	})
	if err != nil {
		return err
	}
	if err := os.Remove(sheet); err != nil {
		return err
	}
	genesis, err := identity.NewGenesis(selfkept.Host+"/"+name, now, 1, []identity.Part{part})
	if err != nil {
		return err
	}
	if err := errors.Join(keyfile.WriteNew(c.Genesis, genesis, 0o600), d.NoteTime(now)); err != nil {
		return err
	}
	return datadir.Found(c)
}

// Restore verifies the folder's snapshot, and makes it the node's data.
func Restore(ctx context.Context, d ownnode.Dir) error {
	from := d.Path(ownnode.SnapshotFolder)
	if err := CheckSnapshotTime(d); err != nil {
		return err
	}
	// No key is left that could record a loss.
	if _, _, err := offline.Restore(ctx, configOf(d), offline.RestoreRequest{From: from, AcceptLoss: true, Random: rand.Reader}); err != nil {
		return err
	}
	return ownnode.RemoveTree(from)
}

// CheckSnapshotTime refuses a snapshot whose ledger would take no events, not even the one that adds a new key.
func CheckSnapshotTime(d ownnode.Dir) error {
	stored, err := backup.Open(d.Path(ownnode.SnapshotFolder))
	if err != nil {
		return err
	}
	defer stored.Close()
	snapshot := stored.Snapshot()
	defer snapshot.Close()
	return ownnode.CheckLedgerTime(snapshot.Head().RecordedAt, time.Now())
}
