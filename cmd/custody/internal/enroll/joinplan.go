package enroll

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// clockTolerance is how far the clocks of a computer and a node may be apart before the
	// ledger refuses what is signed on the computer.
	clockTolerance = ledger.OccurredAheadMax
	// requestValidFor is how long an association has for its answer.
	requestValidFor = 60 * 24 * time.Hour
	// requestRenewed is how near to its end a request is not sent again.
	requestRenewed = 14 * 24 * time.Hour
)

// JoinRequest asks to join by an invitation. With Account.Discreet it adds a separate party to the chosen business.
type JoinRequest struct {
	Invitation *Invitation
	Cards      []business.Card // that came with the invitation
	Role       custodyv1.Role  // by default as invited, or else dealer
}

// JoinPlan is a usable invitation. No key exists yet.
type JoinPlan struct {
	Association string
	Ledger      string
	Role        custodyv1.Role
	// Name and Country are the association's suggestions, and may be empty.
	Name, Country string
	// Again says that Name is a business on this computer whose admission the ledger has lost. Under that name it
	// joins as the same party, which takes Applicant.RecoveryKey.
	Again bool

	account *account.Account
	request JoinRequest // with the invitation's role, if it had none
	genesis []byte
	sponsor ledger.PartyID
	lost    *account.Profile // set with Again
}

// Applicant is what a business enters to join.
type Applicant struct {
	Name    string
	Country string // name or ISO 3166-1 code
	// SheetFile is remembered for a caller that saves the recovery sheet. By default it is named after the business.
	SheetFile   string
	Key         KeyOptions
	RecoveryKey string // from the sheet; see JoinPlan.Again
	// OwnRole is the role of a shop on its own: one of declaration.Roles, or "" for a dealer.
	OwnRole string

	role custodyv1.Role // OwnRole, once check has read it
}

// check validates and normalizes the name, the country and the role.
func (applicant *Applicant) check() (err error) {
	applicant.Name = strings.Join(strings.Fields(applicant.Name), " ")
	if applicant.Name == "" {
		return fault.New(fault.Missing, "name", "your legal name is missing; give it as in the trade register")
	}
	if err := words.CheckName(applicant.Name); err != nil {
		return fault.New(fault.Invalid, "name", "this is too long: %v", err)
	}
	country, ok := parse.Country(applicant.Country)
	if !ok {
		return fault.New(fault.Invalid, "country",
			"%q is not a country that this program knows; give its name or its two letters, such as BE", applicant.Country)
	}
	applicant.Country = country
	applicant.role, err = declaration.ParseRole(applicant.OwnRole)
	return err
}

// PlanJoin checks an invitation at its node. Call FindJoin first, in case this computer has used it already.
func PlanJoin(ctx context.Context, a *account.Account, r JoinRequest) (*JoinPlan, error) {
	i := r.Invitation
	n, err := dialInviter(a, i)
	if err != nil {
		return nil, err
	}
	defer n.Close()
	found, err := n.Genesis(ctx, i.Code[:], i.Ledger)
	if err != nil {
		return nil, err
	}
	if err := checkUsable(a.Now(), found); err != nil {
		return nil, err
	}
	genesis, err := ledger.DecodeGenesis(found.Genesis)
	if err != nil {
		return nil, err
	}
	members, err := a.FindMembers(ctx, found.Genesis, slices.Concat(i.Addresses, a.Nodes))
	if err != nil {
		return nil, err
	}
	r.Role = cmp.Or(r.Role, found.Role)
	role := cmp.Or(r.Role, custodyv1.Role_ROLE_DEALER)
	if role == custodyv1.Role_ROLE_AUDITOR && members.Council == nil {
		return nil, errors.New("the role auditor needs rules version 2; ask the association to list you as a reader of its node instead")
	}
	if !Admits(found.Role, role) {
		return nil, fault.New(RoleNotInvited, "", "this invitation is not for the role %s", words.Of(role))
	}
	association, err := findInviter(members, i)
	if err != nil {
		return nil, err
	}
	plan := &JoinPlan{
		Association: association.Name, Ledger: genesis.Name, Role: role, Name: words.OneLine(found.Name), Country: found.Country,
		account: a, request: r, genesis: found.Genesis, sponsor: association.ID,
	}
	plan.findLostMember(ctx)
	return plan, nil
}

// Commit generates the keys and the request, and saves them. It sends nothing.
func (plan *JoinPlan) Commit(applicant Applicant) (*Join, error) {
	if err := applicant.check(); err != nil {
		return nil, err
	}
	folder, err := plan.account.Home()
	if err != nil {
		return nil, err
	}
	p, err := plan.newPendingJoin(folder)
	if err != nil {
		return nil, err
	}
	known, err := loadPendingJoins(folder)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(known, func(earlier *pendingJoin) bool {
		return earlier.DiscreetOf == p.DiscreetOf && plan.canReuse(earlier, applicant.Name)
	})
	switch {
	case at >= 0:
		err = p.replace(known[at])
	case plan.Again && strings.EqualFold(applicant.Name, plan.Name):
		err = plan.renew(p, folder, applicant)
	default:
		err = plan.generate(p, folder, applicant)
	}
	if err != nil {
		return nil, err
	}
	return &Join{plan.account, folder, p}, nil
}

func (plan *JoinPlan) newPendingJoin(folder string) (_ *pendingJoin, err error) {
	i := plan.request.Invitation
	p := &pendingJoin{Format: pendingFormat, Genesis: plan.genesis, Association: plan.Association, path: pendingPath(folder, i), invitation: i}
	for _, card := range plan.request.Cards {
		p.Cards = append(p.Cards, card.String())
	}
	if plan.account.Discreet {
		if err := p.makeDiscreet(plan.account, folder); err != nil {
			return nil, err
		}
	}
	p.Link, err = i.Link()
	if err != nil {
		return nil, err
	}
	p.Random = make([]byte, client.JoinRandomBytes)
	_, err = io.ReadFull(plan.account.Random, p.Random)
	return p, err
}

// canReuse reports whether the request of an earlier join can be sent with this invitation.
func (plan *JoinPlan) canReuse(earlier *pendingJoin, name string) bool {
	i := plan.request.Invitation
	return earlier.request.LegalName.Value == name &&
		earlier.invitation.Ledger == i.Ledger && earlier.invitation.Governance == i.Governance &&
		Admits(plan.request.Role, earlier.request.Admit.Role) &&
		earlier.request.NotAfter > uint64(plan.account.Now().Add(requestRenewed).UnixMilli())
}

// replace saves p with the keys, request and sheet of an earlier join, and deletes that.
func (p *pendingJoin) replace(earlier *pendingJoin) error {
	p.Profile = earlier.Profile
	p.KeyFile = earlier.KeyFile
	p.Request = earlier.Request
	p.Recovery = earlier.Recovery
	p.Sheet = earlier.Sheet
	if err := p.decode(); err != nil {
		return err
	}
	if err := p.create(); err != nil {
		return err
	}
	return os.Remove(earlier.path)
}

// generate saves p with new keys and a signed request.
func (plan *JoinPlan) generate(p *pendingJoin, folder string, applicant Applicant) error {
	a := plan.account
	name := applicant.Name
	var err error
	profile := name
	if p.DiscreetOf != "" {
		profile = "discreet " + name
	}
	if p.Profile, err = unusedProfileName(folder, profile); err != nil {
		return err
	}
	if p.Sheet, err = UnusedSheetPath(applicant.SheetFile, p.Profile); err != nil {
		return err
	}
	passphrase, err := applicant.Key.passphrase(a)
	if err != nil {
		return err
	}
	first, err := sign.GenerateKey(a.Random)
	if err != nil {
		return err
	}
	recovery, err := sign.GenerateKey(a.Random)
	if err != nil {
		return err
	}
	if p.Request, err = plan.signRequest(applicant, first, recovery); err != nil {
		return err
	}
	key := keyfile.Key{Private: first, Party: ledger.NewPartyID(first.Public().ID()), ReferenceSecret: keyfile.ReferenceSecretOf(recovery)}
	if p.KeyFile, err = keyfile.Encode(key, passphrase, keyfile.Options{WorkFactor: applicant.Key.WorkFactor}); err != nil {
		return err
	}
	p.Recovery = EncodePaperKey(recovery)
	p.key = &key
	if err := p.decode(); err != nil {
		return err
	}
	return p.create()
}

func (plan *JoinPlan) signRequest(applicant Applicant, first, recovery sign.PrivateKey) ([]byte, error) {
	a := plan.account
	i := plan.request.Invitation
	request, _, err := NewRequest(client.AdmissionConfig{
		Ledger: i.Ledger, Association: plan.sponsor, Governance: i.Governance,
		Applicant: client.Applicant{Scopes: ledger.ScopesAll, Country: applicant.Country, Role: plan.Role},
		Now:       a.Now(), Random: a.Random, NotAfter: requestValidFor,
	}, applicant.Name, first, recovery)
	return request, err
}

// makeDiscreet makes the new party the chosen business's separate one, with the same address book.
func (p *pendingJoin) makeDiscreet(a *account.Account, folder string) error {
	if a.Profile == nil {
		return fault.New(NotJoined, "discreet", "this adds a separate party id to a business that has joined")
	}
	p.DiscreetOf = cmp.Or(a.Profile.DiscreetOf, a.Profile.Name)
	if a.BookPath() == "" {
		return pinProfile(folder)
	}
	s, err := shop.Open(a)
	if err != nil {
		return err
	}
	defer s.Close()
	for party, name := range s.Names() {
		if party != s.Party {
			p.Cards = append(p.Cards, business.Card{Party: party, Name: name}.String())
		}
	}
	return pinProfile(folder)
}

func checkUsable(now time.Time, found *custodyv1.GetInvitationResponse) error {
	node := time.UnixMilli(int64(found.NowMs))
	switch {
	case found.State == custodyv1.InvitationState_INVITATION_STATE_REFUSED:
		return fault.New(InvitationWithdrawn, "", "your association took this invitation back; ask it for a new one")
	case found.State != custodyv1.InvitationState_INVITATION_STATE_OPEN:
		return fault.New(InvitationUsed, "", "this invitation was used already, on another computer or by another user of this one; "+
			"if that was not you, call your association before it admits anybody, and ask it for a new one")
	case found.NowMs > found.ExpiresMs:
		return fault.New(InvitationExpired, "", "this invitation ended on %s; ask your association for a new one", telling.Date(found.ExpiresMs))
	case now.Sub(node).Abs() > clockTolerance:
		return fault.New(WrongClock, "", "the clock of this computer says %s, and that of your association's node %s; "+
			"set the right time and time zone, and try again", formatClock(now), formatClock(node))
	}
	return nil
}

func formatClock(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }

// findInviter finds the association that runs the node of an invitation.
func findInviter(members client.Members, i *Invitation) (client.Association, error) {
	for _, n := range members.InForce.Nodes {
		if a, ok := members.Association(n.Association); ok && n.TLSKey == i.TLSKey {
			return a, nil
		}
	}
	return client.Association{}, errors.New("the node of this invitation is not a member's; tell your association")
}

// UnusedSheetPath returns where the recovery sheet goes: never in place of another file.
func UnusedSheetPath(path, name string) (string, error) {
	taken := func(path string) bool { _, err := os.Lstat(path); return err == nil }
	if path != "" && taken(path) {
		return "", fault.New(fault.Invalid, "sheet", "%s already exists; name another file", path)
	}
	if path == "" {
		path = unusedName("recovery-"+name, func(name string) bool { return taken(name + ".txt") }) + ".txt"
	}
	return filepath.Abs(path)
}
