package api

import (
	"context"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
)

// hasLeft reports whether the node is not among the ledger's nodes.
func (m *Mail) hasLeft() bool { return m.Association() == ledger.PartyID{} }

// admitAfterLeaving admits a call to the mailbox of a node whose copy of the ledger has ended. The node learns of no
// revocation, so it stores and deletes nothing. It learns of no new key either, so it takes a recovery key's login.
func (g *guard) admitAfterLeaving(ctx context.Context, m method) (caller, *fault) {
	if !m.fetches {
		return caller{}, &fault{code: codes.PermissionDenied, reason: contract.ReasonMethodClosed,
			message: "this node has left the ledger, and only hands out what it has"}
	}
	shown := connectionOf(ctx)
	if shown == nil || shown.claim == nil {
		return caller{}, mayAsk(caller{}, access.Mail)
	}
	claim := shown.claim
	if f := loginEnded(claim); f != nil {
		return caller{}, f
	}
	valid := false
	snapshot, err := g.reader.read(ctx, stale)
	if err == nil {
		err = closing(snapshot, func() error {
			key, ok := snapshot.Key(claim.Key)
			valid = ok && key.Party == claim.Party && key.Live() && key.Scopes != 0 && claim.Verify(key.Public) == nil
			return snapshot.Err()
		})
	}
	if err != nil {
		f, _ := infrastructureFault(err, false)
		return caller{}, f
	}
	if !valid || claim.Ledger != g.config.Ledger { // not LOGIN_INVALID: the login may count at today's nodes
		return caller{}, &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted,
			message: "this node has left the ledger, and takes only the keys that were valid then"}
	}
	return caller{kind: access.Member, party: claim.Party}, nil
}

// lacksNode reports whether none of a dealer's associations runs a node. Any node then keeps its mail.
func lacksNode(snapshot *store.Snapshot, party rules.Party) bool {
	state := snapshot.Policy()
	return state.Council != nil && !party.Association && !slices.ContainsFunc(party.Memberships, func(m rules.Membership) bool {
		sponsor, _ := snapshot.Party(m.Association)
		_, ok := state.InForce.NodeOf(sponsor.Name)
		return ok && sponsor.Left == 0
	})
}
