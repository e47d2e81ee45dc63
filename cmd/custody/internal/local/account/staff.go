package account

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
)

// staffAssociationOf returns a client.Config.ReadOnlyAt that keeps the reads of an association's clerks and readers at
// its own node. Another node would learn whom and what they investigate. For a business, the function returns "".
func (a *Account) staffAssociationOf(c **client.Client) func(context.Context) (string, error) {
	var ofReader atomic.Pointer[string]
	return func(ctx context.Context) (string, error) {
		if a.KeyPath == "" {
			return "", nil
		}
		file, err := a.KeyFile()
		if err != nil {
			return "", err
		}
		party, err := a.actingFor(file.Party)
		if err != nil {
			return "", err
		}
		if a.Profile != nil && a.Profile.Party == party {
			return "", nil
		}

		// The association or its key may be newer than the members that this computer has saved.
		members := (*c).Members()
		if associationOf(members, party, file.Public) == "" {
			members, _ = (*c).RecentMembers(ctx) // two histories are reported where it matters
		}
		isReader := party == ledger.PartyID{} && len(members.InForce.Nodes) > 1
		if name := associationOf(members, party, file.Public); name != "" || !isReader {
			return name, nil
		}

		if ofReader.Load() == nil {
			name, err := associationOfReader(ctx, *c)
			if err != nil {
				return "", err
			}
			ofReader.Store(&name)
		}
		return *ofReader.Load(), nil
	}
}

// associationOf returns the name of the association that is the party or has the key, or "" if there is none.
func associationOf(members client.Members, party ledger.PartyID, key sign.PublicKey) string {
	for _, association := range members.Associations {
		if association.ID == party || slices.Contains(association.Keys, key) {
			return association.Name
		}
	}
	return ""
}

// associationOfReader returns the association of the node that answers, if that node lists the client's key as a
// reader. The key does not say where it is listed, so the node first gets a question that reveals nothing.
func associationOfReader(ctx context.Context, c *client.Client) (string, error) {
	status, err := c.Status(ctx)
	if err != nil {
		return "", err
	}
	node, _ := c.Members().InForce.Node(status.NodeId)
	_, err = c.GetPartyAt(ctx, status.NodeId, c.Genesis().Associations[0].AssociationID())
	return node.Association, err
}
