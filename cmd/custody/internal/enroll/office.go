package enroll

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
)

// Office is a clerk's connection to the node of its own association, which keeps the
// invitations and requests.
type Office struct {
	account     *account.Account
	client      *client.Client
	signer      signer
	reader      bool // the key is on the node's list of readers: it may invite, list and refuse, and admit nobody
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
	o := &Office{account: a, client: s.Client, signer: signerOf(s)}
	if err := o.find(ctx, s.Key.Party); err != nil {
		return nil, err
	}
	party := o.signer.party
	if o.reader {
		party = ledger.PartyID{}
	}
	certificate, err := a.NewLogin(s.LedgerID(), party, s.Key.Private, a.Now().Add(login.Lifetime))
	if err != nil {
		return nil, err
	}
	return o, o.connect(ctx, &certificate)
}

// OpenOfficeByLogin is OpenOffice with the stored login, so that the key stays locked until something is signed.
// A reader's key that acts for no party gets the association of the node that answers.
func OpenOfficeByLogin(ctx context.Context, a *account.Account, c *client.Client) (*Office, error) {
	file, err := a.KeyFile()
	if err != nil {
		return nil, err
	}
	association, err := a.OwnAssociation(ctx, c)
	if err != nil {
		return nil, err
	}
	o := &Office{account: a, client: c, signer: signer{c.LedgerID(), association.ID, file.Public}}
	if err := o.find(ctx, file.Party); err != nil {
		return nil, err
	}
	certificate, err := a.CurrentLogin(c.LedgerID())
	if err != nil {
		return nil, err
	}
	return o, o.connect(ctx, certificate)
}

// signer is who would sign an admission.
type signer struct {
	ledger ledger.LedgerID
	party  ledger.PartyID
	key    sign.PublicKey
}

func signerOf(s *account.Session) signer {
	return signer{s.LedgerID(), s.Author.Party(), s.Key.Private.Public()}
}

// Node returns the association's node.
func (o *Office) Node() ledger.PolicyNode { return o.node }

// Close ends the connection to the association's node.
func (o *Office) Close() { _ = o.joinNode.Close() }

// find finds the association of the key, and its node.
func (o *Office) find(ctx context.Context, keyParty ledger.PartyID) error {
	members, err := o.client.AskMembers(ctx)
	if err != nil {
		return err
	}
	var ok bool
	if o.association, ok = members.Association(o.signer.party.String()); !ok {
		return fault.New(NotAssociation, "", "this needs a governance key of an association; yours is a dealer's")
	}
	if o.node, ok = members.InForce.NodeOf(o.association.Name); !ok || o.association.Left > 0 {
		return fmt.Errorf("%s has no node on this ledger, so nobody can join by it; ask another association", o.association.Name)
	}
	o.reader = keyParty == (ledger.PartyID{}) && !slices.Contains(o.association.Keys, o.signer.key)
	if o.governance = o.signer.key; o.reader {
		o.governance = o.association.Keys[0]
	}
	return nil
}

// connect shows the node who is calling.
func (o *Office) connect(ctx context.Context, certificate *tls.Certificate) (err error) {
	a := o.account
	o.address = o.node.ClientAddress

	// Another association's node would look like an impostor.
	isOtherNode := map[string]bool{}
	if status, err := o.client.Status(ctx); err == nil { // nodes move; the others know where to
		for _, member := range status.Members {
			if member.NodeId == o.node.ID {
				o.address = cmp.Or(member.ClientAddress, o.address)
			} else {
				isOtherNode[member.ClientAddress] = true
			}
		}
	}
	addresses := []string{o.address}
	for _, address := range a.Nodes {
		id, hostPort, bound := strings.Cut(address, "=")
		if !bound {
			hostPort = id
		}
		if id == o.node.ID || !bound && !isOtherNode[hostPort] {
			addresses = append(addresses, hostPort)
		}
	}
	o.joinNode, err = client.NewJoinNode(client.JoinConfig{TLSKey: o.node.TLSKey, Addresses: addresses, Login: certificate, Patience: a.Timeout, UserAgent: "custody"})
	return err
}
