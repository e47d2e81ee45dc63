package enroll

import (
	"cmp"
	"context"
	"io"
	"net/mail"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const invitationDaysMax = 90

// InviteRequest asks for one invitation for each member.
type InviteRequest struct {
	Members   []Member // name and country may be empty, and a country may be given by name
	Days      int
	Role      custodyv1.Role  // if unset, the dealer chooses any role but auditor
	Address   string          // of the node; by default what the node reports
	Telephone string          // of the association; by default that in its book
	Introduce []business.Card // for the dealers' address books
	Email     string          // if set, the node mails the only member's letter there
}

// InvitePlan is a checked InviteRequest.
type InvitePlan struct {
	Warnings []business.Warning

	account *account.Account
	request InviteRequest
}

// Invited is an invitation that the node has stored.
type Invited struct {
	Number      uint64 `json:"number"`
	Name        string `json:"name,omitempty"`
	Link        string `json:"link"`
	Expires     uint64 `json:"expires_ms"`
	Association string `json:"-"`
	MailedTo    string `json:"mailed_to,omitempty"`
	NotMailed   string `json:"not_mailed,omitempty"` // why the letter was not mailed; the invitation holds all the same
}

// Letter returns the text that the dealer gets.
func (i *Invited) Letter() string {
	return i.Association + ` invites you to its custody ledger. Double-click the program custody,
choose "Join with an invitation", and paste this e-mail. Or type this in one line:

custody join ` + i.Link + "\n"
}

// PlanInvitations checks a request. It needs no passphrase.
func PlanInvitations(ctx context.Context, a *account.Account, r InviteRequest) (*InvitePlan, error) {
	if r.Days < 1 || r.Days > invitationDaysMax {
		return nil, fault.New(fault.Invalid, "days", "%d: expected 1 to %d", r.Days, invitationDaysMax)
	}
	if r.Email != "" {
		address, err := mail.ParseAddress(r.Email)
		if err != nil || len(r.Members) != 1 {
			return nil, fault.New(fault.Invalid, "email", "%.80q: expected the address of one dealer, such as shop@example.org", r.Email)
		}
		r.Email = address.Address
	}
	r.Members = slices.Clone(r.Members)
	for i, m := range r.Members {
		r.Members[i].Name = strings.Join(strings.Fields(m.Name), " ")
		if m.Country == "" {
			continue
		}
		code, ok := parse.Country(m.Country)
		if !ok {
			return nil, fault.New(fault.Invalid, "country", "%q: expected a country, such as Belgium or BE", m.Country)
		}
		r.Members[i].Country = code
	}
	if err := checkRoleExists(ctx, a, r.Role); err != nil {
		return nil, err
	}
	return &InvitePlan{Warnings: RoleWarnings(r.Role), account: a, request: r}, nil
}

// Commit stores the invitations at the association's node, and returns them in the order of the members.
func (p *InvitePlan) Commit(ctx context.Context, approval Approval) ([]*Invited, error) {
	if err := approval.check(p.Warnings); err != nil {
		return nil, err
	}
	o, err := OpenOffice(ctx, p.account)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	return o.invite(ctx, p.request)
}

// CommitAt is Commit at an office that is open.
func (p *InvitePlan) CommitAt(ctx context.Context, o *Office, approval Approval) ([]*Invited, error) {
	if err := approval.check(p.Warnings); err != nil {
		return nil, err
	}
	return o.invite(ctx, p.request)
}

// invite generates the codes. The node gets only their hashes.
func (o *Office) invite(ctx context.Context, r InviteRequest) ([]*Invited, error) {
	cards, err := o.cards(r)
	if err != nil {
		return nil, err
	}
	if err := o.checkCanMail(ctx, r.Email); err != nil {
		return nil, err
	}
	i := Invitation{Ledger: o.signer.ledger, TLSKey: o.node.TLSKey, Governance: o.governance, Addresses: []string{o.address}}
	if r.Address != "" {
		i.Addresses = []string{r.Address}
	}
	made := make([]*Invited, len(r.Members))
	stored := make([]*custodyv1.NewInvitation, len(r.Members))
	for at, m := range r.Members {
		if _, err := io.ReadFull(o.account.Random, i.Code[:]); err != nil {
			return nil, err
		}
		link, err := i.Link()
		if err != nil {
			return nil, fault.New(fault.Invalid, "address", "%w; give one address, such as node.example.org:7402", err)
		}
		hash := client.InvitationCodeHash(i.Code[:])
		made[at] = &Invited{Name: m.Name, Link: words.Join(",", link, cards), Association: o.association.Name}
		stored[at] = &custodyv1.NewInvitation{CodeHash: hash[:], Name: m.Name, Country: m.Country, Role: r.Role}
	}
	response, err := o.joinNode.Invite(ctx, stored, time.Duration(r.Days)*24*time.Hour)
	if err != nil {
		return nil, err
	}
	for at, number := range response.Numbers {
		made[at].Number = number
		made[at].Expires = response.ExpiresMs
	}
	if r.Email != "" {
		o.mailLetter(ctx, made[0], r.Email)
	}
	return made, nil
}

// cards returns the cards that follow the link: the association's own, and those of members that it introduces.
func (o *Office) cards(r InviteRequest) (string, error) {
	s, err := shop.Open(o.account)
	if err != nil {
		return "", err
	}
	defer s.Close()
	own, err := s.Settings.Letterhead()
	var cards []string
	if telephone := cmp.Or(r.Telephone, own.Telephone); telephone != "" {
		cards = append(cards, business.Card{Party: o.signer.party, Name: o.association.Name, Telephone: telephone}.String())
	}
	for _, card := range r.Introduce {
		cards = append(cards, card.String())
	}
	return strings.Join(cards, ","), err
}
