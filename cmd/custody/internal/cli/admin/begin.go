package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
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

// begin makes the keys and the request of a business, and keeps them.
func begin(ctx context.Context, a *cli.App, folder string, i *enroll.Invitation, known []*pending, f joinFlags) (*pending, error) {
	n, err := nodeOf(a, i)
	if err != nil {
		return nil, err
	}
	defer n.Close()
	found, err := n.Genesis(ctx, i.Code[:], i.Ledger)
	if err != nil {
		return nil, err
	}
	if err := check(a.Now(), found); err != nil {
		return nil, err
	}
	genesis, err := ledger.DecodeGenesis(found.Genesis)
	if err != nil {
		return nil, err
	}
	members, err := a.FindMembers(a.Context(), found.Genesis, slices.Concat(i.Addresses, a.Nodes))
	if err != nil {
		return nil, err
	}
	chosen := cmp.Or(f.role, found.Role)
	f.role = cmp.Or(chosen, custodyv1.Role_ROLE_DEALER)
	if f.role == custodyv1.Role_ROLE_AUDITOR && members.Council == nil {
		return nil, errors.New("the role auditor needs rules version 2; ask the association to list you as a reader of its node instead")
	}
	if !enroll.Admits(found.Role, f.role) {
		return nil, fmt.Errorf("this invitation is not for the role %s; leave out --role, or ask the association for one that is", words.Of(f.role))
	}
	association, err := inviting(members, i)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(a.Err, "%s invites you to the ledger %s.\n", association.Name, genesis.Name)
	name, code, err := who(a, found, f)
	if err != nil {
		return nil, err
	}
	p := &pending{Format: pendingFormat, Genesis: found.Genesis, Association: association.Name, path: pathOf(folder, i), invitation: i}
	for _, card := range f.cards {
		p.Cards = append(p.Cards, card.String())
	}
	if a.Discreet {
		if err := p.makeDiscreet(a, folder); err != nil {
			return nil, err
		}
	}
	if p.Link, err = i.Link(); err != nil {
		return nil, err
	}
	p.Random = make([]byte, client.JoinRandomBytes)
	if _, err := io.ReadFull(a.Random, p.Random); err != nil {
		return nil, err
	}
	for _, before := range known {
		if before.DiscreetOf == p.DiscreetOf && before.request.LegalName.Value == name && before.invitation.Ledger == i.Ledger && before.invitation.Governance == i.Governance &&
			enroll.Admits(chosen, before.request.Admit.Role) && before.request.NotAfter > uint64(a.Now().Add(requestRenewed).UnixMilli()) {
			return again(p, before)
		}
	}
	if err := p.make(a, folder, association, name, code, f); err != nil {
		return nil, err
	}
	if err := p.understand(); err != nil {
		return nil, err
	}
	return p, p.create()
}

// makeDiscreet has the new party be the chosen business's separate one, with the same address book.
func (p *pending) makeDiscreet(a *cli.App, folder string) error {
	if a.Profile == nil {
		return errors.New("--discreet adds a separate party id to a business that has joined; join without it first, then ask for a second invitation")
	}
	p.DiscreetOf = cmp.Or(a.Profile.DiscreetOf, a.Profile.Name)
	own, _ := a.OwnParty()
	for party, name := range a.Contacts() {
		if party != own {
			p.Cards = append(p.Cards, dealer.Card{Party: party, Name: name}.String())
		}
	}
	return stayChosen(folder)
}

// again has a new invitation bring a request that an earlier one did not, with the same keys
// and sheet.
func again(p, before *pending) (*pending, error) {
	p.Profile, p.KeyFile, p.Request, p.Recovery, p.Sheet = before.Profile, before.KeyFile, before.Request, before.Recovery, before.Sheet
	if err := p.understand(); err != nil {
		return nil, err
	}
	if err := p.create(); err != nil {
		return nil, err
	}
	return p, os.Remove(before.path)
}

// check demands that an invitation can be used, before anything is asked and made.
func check(now time.Time, found *custodyv1.GetInvitationResponse) error {
	node := time.UnixMilli(int64(found.NowMs))
	switch {
	case found.State == custodyv1.InvitationState_INVITATION_STATE_REFUSED:
		return errors.New("your association took this invitation back; ask it for a new one")
	case found.State != custodyv1.InvitationState_INVITATION_STATE_OPEN:
		return errors.New("this invitation was used already, on another computer or by another user of this one; if that was not you, call your association before it admits anybody, and ask it for a new one")
	case found.NowMs > found.ExpiresMs:
		return fmt.Errorf("this invitation ended on %s; ask your association for a new one", telling.Date(found.ExpiresMs))
	case now.Sub(node).Abs() > clockTolerance:
		return fmt.Errorf("the clock of this computer says %s, and that of your association's node %s; set the right time and time zone, and run this again", clock(now), clock(node))
	}
	return nil
}

func clock(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }

// inviting finds the association that runs the node of an invitation.
func inviting(members client.Members, i *enroll.Invitation) (client.Association, error) {
	for _, n := range members.InForce.Nodes {
		if a, ok := members.Association(n.Association); ok && n.TLSKey == i.TLSKey {
			return a, nil
		}
	}
	return client.Association{}, errors.New("the node of this invitation is not a member's; tell your association")
}

// who finds out who joins: from flags, else by asking. Without a terminal the association's
// word stands in.
func who(a *cli.App, found *custodyv1.GetInvitationResponse, f joinFlags) (name, code string, err error) {
	name, place := f.name, f.country
	found.Name = words.OneLine(found.Name) // it goes to a terminal
	if name == "" {
		if name = found.Name; a.Interactive() {
			if name, err = a.Ask("Your legal name, as in the trade register", found.Name); err != nil {
				return "", "", err
			}
		}
	}
	if name = strings.Join(strings.Fields(name), " "); name == "" {
		return "", "", errors.New("your legal name is missing: say --name 'NAME'")
	}
	if place == "" {
		if place = found.Country; a.Interactive() {
			if place, err = a.Ask("The country where you are registered", telling.Country(found.Country)); err != nil {
				return "", "", err
			}
		}
	}
	code, ok := parse.Country(place)
	if !ok {
		return "", "", fmt.Errorf("%q is not a country that this program knows: say --country with its name or its two letters, such as BE", place)
	}
	return name, code, nil
}

// make draws the keys and signs the request.
func (p *pending) make(a *cli.App, folder string, association client.Association, name, code string, f joinFlags) error {
	var err error
	called := name
	if p.DiscreetOf != "" {
		called = "discreet " + name
	}
	if p.Profile, err = freeName(folder, called); err != nil {
		return err
	}
	if p.Sheet, err = freeSheet(f.sheet, p.Profile); err != nil {
		return err
	}
	passphrase, err := keyfile.NewPassphrase(a.PassphrasePath, a.Prompt)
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
	i := p.invitation
	if p.Request, _, err = enroll.NewRequest(client.AdmissionConfig{
		Ledger: i.Ledger, Association: association.ID, Governance: i.Governance,
		Applicant: client.Applicant{Scopes: ledger.ScopesAll, Country: code, Role: f.role},
		Now:       a.Now(), Random: a.Random, NotAfter: requestValidFor,
	}, name, first, recovery); err != nil {
		return err
	}
	key := keyfile.Key{Private: first, Party: ledger.NewPartyID(first.Public().ID()), ReferenceSecret: keyfile.ReferenceSecretOf(recovery)}
	if p.KeyFile, err = keyfile.Encode(key, passphrase, keyfile.Options{WorkFactor: f.workFactor}); err != nil {
		return err
	}
	p.Recovery, p.key = enroll.EncodePaperKey(recovery), &key
	return nil
}

// freeName makes the name of a profile from a legal name.
func freeName(folder, legal string) (string, error) {
	parts := strings.FieldsFunc(strings.ToLower(legal), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	name := []rune(strings.Join(parts, "-"))
	name = name[:min(len(name), 40)]
	if len(name) == 0 {
		name = []rune("business")
	}
	profiles, err := account.ListProfiles(folder)
	if err != nil {
		return "", err
	}
	joining, err := all(folder)
	if err != nil {
		return "", err
	}
	return free(string(name), func(name string) bool {
		return slices.ContainsFunc(profiles, func(p *account.Profile) bool { return p.Name == name }) ||
			slices.ContainsFunc(joining, func(p *pending) bool { return p.Profile == name })
	}), nil
}

// freeSheet is where the recovery sheet goes: never in place of another file.
func freeSheet(path, name string) (string, error) {
	taken := func(path string) bool { _, err := os.Lstat(path); return err == nil }
	if path != "" && taken(path) {
		return "", fmt.Errorf("--sheet: %s already exists; name another file", path)
	}
	if path == "" {
		path = free("recovery-"+name, func(name string) bool { return taken(name + ".txt") }) + ".txt"
	}
	return filepath.Abs(path)
}

// free gives the name, or the first one with a number that is not taken.
func free(name string, taken func(string) bool) string {
	for number, try := 2, name; ; number++ {
		if !taken(try) {
			return try
		}
		try = fmt.Sprintf("%s-%d", name, number)
	}
}
