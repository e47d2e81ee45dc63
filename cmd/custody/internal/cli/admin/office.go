package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/login"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// office is a clerk's connection to the node of its own association, which keeps the
// invitations and requests.
type office struct {
	*account.Session
	kept        *client.JoinNode // what it keeps beside the ledger
	association client.Association
	node        ledger.PolicyNode
	address     string         // where dealers reach the node
	governance  sign.PublicKey // the key that signs admissions
}

func openOffice(ctx context.Context, a *cli.App) (*office, error) {
	s, err := a.Session()
	if err != nil {
		return nil, err
	}
	o := &office{Session: s}
	if err := o.find(ctx); err != nil {
		return nil, err
	}
	return o, o.connect(ctx, a)
}

// openRequests opens the office with all that the node keeps.
func openRequests(ctx context.Context, a *cli.App) (*office, []*asked, error) {
	o, err := openOffice(ctx, a)
	if err != nil {
		return nil, nil, err
	}
	kept, err := o.all(ctx)
	if err != nil {
		o.Close()
		return nil, nil, err
	}
	return o, kept, nil
}

// Close ends the connection to the association's node.
func (o *office) Close() { _ = o.kept.Close() }

// find finds the association of the key, and its node.
func (o *office) find(ctx context.Context) error {
	members, err := o.AskMembers(ctx)
	if err != nil {
		return err
	}
	var ok bool
	if o.association, ok = members.Association(o.Author.Party().String()); !ok {
		return errors.New("this needs a governance key of an association: say --key FILE; yours is a dealer's")
	}
	if o.node, ok = members.InForce.NodeOf(o.association.Name); !ok || o.association.Left > 0 {
		return fmt.Errorf("%s has no node on this ledger, so nobody can join by it; ask another association", o.association.Name)
	}
	if o.governance = o.Key.Private.Public(); o.reads() {
		o.governance = o.association.Keys[0]
	}
	return nil
}

// reads tells whether the key is one of the node's list of readers: it may invite, list and
// refuse, and admit nobody.
func (o *office) reads() bool {
	return o.Key.Party == (ledger.PartyID{}) && !slices.Contains(o.association.Keys, o.Key.Private.Public())
}

// connect shows the node who is calling.
func (o *office) connect(ctx context.Context, a *cli.App) error {
	o.address = o.node.ClientAddress
	if status, err := o.Status(ctx); err == nil { // nodes move; the others know where to
		for _, member := range status.Members {
			if member.NodeId == o.node.ID && member.ClientAddress != "" {
				o.address = member.ClientAddress
			}
		}
	}
	party := o.Author.Party()
	if o.reads() {
		party = ledger.PartyID{}
	}
	certificate, err := login.New(o.LedgerID(), party, o.Key.Private, a.Now().Add(login.Lifetime), a.Random)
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
	o.kept, err = client.NewJoinNode(client.JoinConfig{TLSKey: o.node.TLSKey, Addresses: addresses, Login: &certificate, Patience: a.Timeout, UserAgent: "custody"})
	return err
}

// asked is an invitation with its request, if one came, as the clerk's program understands
// it. What the node shows counts for nothing before that.
type asked struct {
	*custodyv1.Invitation
	request *enroll.Request // nil if none came, or problem says why
	problem error
	words   string
}

// all reads everything that the node keeps.
func (o *office) all(ctx context.Context) ([]*asked, error) {
	invitations, err := o.kept.Invitations(ctx)
	all := make([]*asked, len(invitations))
	for at, i := range invitations {
		all[at] = o.read(i)
	}
	return all, err
}

func (o *office) read(i *custodyv1.Invitation) *asked {
	r := &asked{Invitation: i}
	if i.RequestedMs == 0 {
		return r
	}
	if len(i.DealerRandom) != client.JoinRandomBytes || len(i.NodeRandom) != client.JoinRandomBytes {
		r.problem = errors.New("the node does not show what the words are made of")
		return r
	}
	r.words = enroll.SpokenWords(client.JoinHash(i.Request, [client.JoinRandomBytes]byte(i.DealerRandom), [client.JoinRandomBytes]byte(i.NodeRandom)))
	r.request, r.problem = checkRequest(o.Session, fmt.Sprintf("request %d", i.Number), i.Request)
	if r.problem == nil {
		r.problem = r.checkRole()
	}
	return r
}

func (r *asked) name() string {
	if r.request == nil {
		return r.Name
	}
	return r.request.LegalName.Value
}

// namesakes lists the numbers of other requests with the same name.
func namesakes(all []*asked, r *asked) (numbers []string) {
	for _, other := range all {
		if other != r && other.RequestedMs > 0 && sameName(other.name(), r.name()) && other.State != custodyv1.InvitationState_INVITATION_STATE_REFUSED {
			numbers = append(numbers, strconv.FormatUint(other.Number, 10))
		}
	}
	return numbers
}

func sameName(a, b string) bool {
	return strings.EqualFold(strings.Join(strings.Fields(a), " "), strings.Join(strings.Fields(b), " "))
}

// pick finds the request that a clerk means, by its number or name.
func pick(all []*asked, text string) (*asked, error) {
	var found []*asked
	var numbers []string
	for _, r := range all {
		if strconv.FormatUint(r.Number, 10) == text {
			return r, nil
		}
		if sameName(r.name(), text) && r.State == custodyv1.InvitationState_INVITATION_STATE_REQUESTED {
			found, numbers = append(found, r), append(numbers, strconv.FormatUint(r.Number, 10))
		}
	}
	switch len(found) {
	case 0:
		return nil, fmt.Errorf("there is no open request %.80q, and no file of that name; 'custody party requests' lists them", text)
	case 1:
		return found[0], nil
	}
	return nil, fmt.Errorf("%d parties ask under the name %q: say which one by its number, %s", len(found), text, strings.Join(numbers, " or "))
}
