package node

import (
	"context"
	"crypto/rand"
	"path/filepath"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/office/joining"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// association gives the party that runs the node.
func (n *Node) association() ledger.PartyID {
	own, _ := n.own()
	member, _ := n.roster.State().InForce.Member(own.Association)
	return member.ID
}

// openJoining reads the invitations. A node that cannot read them does everything else.
func (n *Node) openJoining(genesis []byte, clock func() time.Time) custodyv1.JoinServiceServer {
	service, err := joining.Open(joining.Config{
		Dir: filepath.Join(n.config.DataDir, datadir.RequestsFolder), Genesis: genesis, Clock: clock, Random: rand.Reader,
		Keys: governanceKeys{n}, KeepExpired: !n.cosigner.Load().IsClockConfirmed(),
	})
	if err != nil {
		n.logger.Error("failed to load invitations; inviting and joining are disabled", "error", err)
		return joining.Unreadable()
	}
	return service
}

// governanceKeys is [joining.Keys].
type governanceKeys struct{ node *Node }

// Inviting returns the caller's own key or, for a reader, the oldest one, as clients choose.
func (g governanceKeys) Inviting(ctx context.Context) []byte {
	snapshot := g.node.store.Snapshot()
	defer snapshot.Close()
	own, _ := snapshot.Party(g.node.association())
	key := api.LoginKey(ctx)
	if !slices.Contains(own.Keys, key) {
		key, _ = oldestGovernanceKey(snapshot, own)
	}
	return key[:]
}

// Revoked takes an unknown key as revoked if every live one is newer than the invitation.
func (g governanceKeys) Revoked(id []byte, invitedMs uint64) bool {
	snapshot := g.node.store.Snapshot()
	defer snapshot.Close()
	if len(id) == len(sign.KeyID{}) {
		key, ok := snapshot.Key(sign.KeyID(id))
		return ok && !key.Live()
	}
	own, _ := snapshot.Party(g.node.association())
	_, added := oldestGovernanceKey(snapshot, own)
	raw, _ := snapshot.Entry(added)
	entry, err := ledger.DecodeEntry(raw)
	return err == nil && added > own.Admitted && entry.RecordedAt > invitedMs
}

func oldestGovernanceKey(snapshot *store.Snapshot, association rules.Party) (_ sign.KeyID, added uint64) {
	for _, id := range association.Keys {
		if key, ok := snapshot.Key(id); ok && !key.Recovery {
			return id, key.Added
		}
	}
	return sign.KeyID{}, 0
}
