package enroll

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/login"
)

// Office is a clerk's connection to the node of its own association, which keeps the
// invitations and requests.
type Office struct {
	account     *account.Account
	session     *account.Session
	joinNode    *client.JoinNode
	association client.Association
	node        ledger.PolicyNode
	address     string         // where dealers reach the node
	governance  sign.PublicKey // the key that signs admissions
}

// OpenOffice connects with the account's key, which is an association's or a reader's. The caller closes it.
func OpenOffice(ctx context.Context, a *account.Account) (*Office, error) {
	s, err := a.Session()
	if err != nil {
		return nil, err
	}
	o := &Office{account: a, session: s}
	if err := o.find(ctx); err != nil {
		return nil, err
	}
	return o, o.connect(ctx, a)
}

// Close ends the connection to the association's node.
func (o *Office) Close() { _ = o.joinNode.Close() }

// find finds the association of the key, and its node.
func (o *Office) find(ctx context.Context) error {
	members, err := o.session.AskMembers(ctx)
	if err != nil {
		return err
	}
	var ok bool
	if o.association, ok = members.Association(o.session.Author.Party().String()); !ok {
		return fault.New(NotAssociation, "", "this needs a governance key of an association; yours is a dealer's")
	}
	if o.node, ok = members.InForce.NodeOf(o.association.Name); !ok || o.association.Left > 0 {
		return fmt.Errorf("%s has no node on this ledger, so nobody can join by it; ask another association", o.association.Name)
	}
	if o.governance = o.session.Key.Private.Public(); o.isReader() {
		o.governance = o.association.Keys[0]
	}
	return nil
}

// isReader reports whether the key is one of the node's list of readers: it may invite, list and
// refuse, and admit nobody.
func (o *Office) isReader() bool {
	return o.session.Key.Party == (ledger.PartyID{}) && !slices.Contains(o.association.Keys, o.session.Key.Private.Public())
}

// connect shows the node who is calling.
func (o *Office) connect(ctx context.Context, a *account.Account) error {
	o.address = o.node.ClientAddress
	if status, err := o.session.Status(ctx); err == nil { // nodes move; the others know where to
		for _, member := range status.Members {
			if member.NodeId == o.node.ID && member.ClientAddress != "" {
				o.address = member.ClientAddress
			}
		}
	}
	party := o.session.Author.Party()
	if o.isReader() {
		party = ledger.PartyID{}
	}
	certificate, err := login.New(o.session.LedgerID(), party, o.session.Key.Private, a.Now().Add(login.Lifetime), a.Random)
	if err != nil {
		return err
	}
	addresses := []string{o.address}
	for _, address := range a.Nodes {
		id, hostPort, bound := strings.Cut(address, "=")
		if !bound {
			hostPort = id
		}
		if !bound || id == o.node.ID {
			addresses = append(addresses, hostPort)
		}
	}
	o.joinNode, err = client.NewJoinNode(client.JoinConfig{TLSKey: o.node.TLSKey, Addresses: addresses, Login: &certificate, Patience: a.Timeout, UserAgent: "custody"})
	return err
}
