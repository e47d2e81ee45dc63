package account

import (
	"bytes"
	"context"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/settings"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Members returns the newest members that this computer has proof of, and asks nobody.
func (a *Account) Members() (client.Members, error) {
	genesis, _, err := a.Genesis()
	if err != nil {
		return client.Members{}, err
	}
	return a.MembersOf(genesis), nil
}

// MembersOf is Members for any valid genesis file. A damaged proof counts as none.
func (a *Account) MembersOf(genesis []byte) client.Members {
	m := a.storedMembers(genesis)
	for _, c := range a.madeClients() {
		if bytes.Equal(c.genesis, genesis) && c.Members().Succeeds(m) {
			m = c.Members()
		}
	}
	return m
}

func (a *Account) storedMembers(genesis []byte) client.Members {
	var proof []byte
	if folder, err := a.Home(); err == nil {
		proof, _ = keyfile.ReadLimited(settings.MembersPath(folder, ledger.GenesisID(genesis)), bundle.BytesMax)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(proof) > 0 && bytes.Equal(proof, a.stored.Proof) {
		return a.stored
	}
	var err error
	if a.stored, err = client.ReadMembers(genesis, proof); err != nil {
		a.stored, _ = client.ReadMembers(genesis, nil)
	}
	return a.stored
}

// KeepMembers stores their proof, unless a newer one or one of another history is there.
func (a *Account) KeepMembers(genesis []byte, m client.Members) error {
	if m.Proof == nil || !m.Succeeds(a.storedMembers(genesis)) {
		return nil
	}
	folder, err := a.Home()
	if err != nil {
		return err
	}
	return SaveMembers(folder, ledger.GenesisID(genesis), m.Proof)
}

// AskMembers is Members after asking the nodes. It is not an error if none answers.
func (a *Account) AskMembers(ctx context.Context) (client.Members, error) {
	c, err := a.Client()
	if err != nil {
		return client.Members{}, err
	}
	return c.AskMembers(ctx)
}

// FindMembers is AskMembers for a ledger that this computer has not joined yet.
func (a *Account) FindMembers(ctx context.Context, genesis []byte, addresses []string) (client.Members, error) {
	m, err := client.FindMembers(ctx, genesis, a.MembersOf(genesis).Proof, addresses...)
	if err != nil {
		return m, err
	}
	return m, a.KeepMembers(genesis, m)
}

// Association finds one of today's members by its name or party id.
func (a *Account) Association(ctx context.Context, text string) (client.Association, error) {
	m, err := a.AskMembers(ctx)
	if err != nil {
		return client.Association{}, err
	}
	return AssociationAmong(m, text)
}

// AssociationAmong is like Account.Association for members that are known.
func AssociationAmong(m client.Members, text string) (client.Association, error) {
	found, ok := m.Association(text)
	if ok && found.Left == 0 {
		return found, nil
	}
	names := telling.List(words.Nearest(text, AssociationNames(m)), "and")
	if ok {
		return found, fmt.Errorf("%s left the ledger on %s; choose among %s", found.Name, telling.Day(found.Left), names)
	}
	return found, fmt.Errorf("association %q: the ledger's associations are %s; choose one of these", text, names)
}

// OwnAssociation returns the association that the account acts for. A key that names no party acts for the
// association that it governs, or else is a reader's, of the association whose node answers.
func (a *Account) OwnAssociation(ctx context.Context, c *client.Client) (client.Association, error) {
	members, err := c.AskMembers(ctx)
	if err != nil {
		return client.Association{}, err
	}
	party, err := a.OwnParty()
	name := party.String()
	if fault.CodeOf(err) == KeyWithoutParty {
		name, err = a.associationOfKey(ctx, c, members)
	}
	if err != nil {
		return client.Association{}, err
	}
	found, ok := members.Association(name)
	if !ok {
		return found, fault.New(NoAssociation, "", "this needs a governance key of an association, or a key of its node's readers")
	}
	return found, nil
}

func (a *Account) associationOfKey(ctx context.Context, c *client.Client, members client.Members) (string, error) {
	file, err := a.KeyFile()
	if err != nil {
		return "", err
	}
	if name := associationOf(members, ledger.PartyID{}, file.Public); name != "" {
		return name, nil
	}
	status, err := c.Status(ctx)
	node, _ := members.InForce.Node(status.GetNodeId())
	return node.Association, err
}

// knownAssociation asks nobody, and finds former members too.
func (a *Account) knownAssociation(text string) (client.Association, bool) {
	m, _ := a.Members() // without a genesis there are none
	return m.Association(text)
}

// AssociationNames returns the names of the associations in force.
func AssociationNames(m client.Members) (names []string) {
	for _, known := range m.InForce.Associations {
		names = append(names, known.Name)
	}
	return names
}

// RulesVersion returns the version in force. It asks the nodes unless the newest is known to be.
func (a *Account) RulesVersion(ctx context.Context) uint32 {
	m, _ := a.Members() // what is wrong with genesis or nodes shows when something is sent
	if m.RulesVersion() < ledger.RulesVersionNewest {
		m, _ = a.AskMembers(ctx)
	}
	return m.RulesVersion()
}

// NeedVersion2 is NeedRules for version 2.
func (a *Account) NeedVersion2(ctx context.Context, what string) error {
	return a.NeedRules(ctx, ledger.RulesVersion2, what)
}

// NeedRules returns the error of RequireRules for the version in force.
func (a *Account) NeedRules(ctx context.Context, version uint32, what string) error {
	if m, _ := a.Members(); m.RulesVersion() >= version || a.RulesVersion(ctx) >= version {
		return nil
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	status, err := c.Status(ctx) // the activation may not be final yet
	if err != nil {
		return err
	}
	return RequireRules(status.RulesVersion, version, what)
}

// RequireRules returns nil if the version in force is at least the needed one. Otherwise its
// OldRules error says that what needs that version, and which votes are missing.
func RequireRules(inForce, needed uint32, what string) error {
	if inForce >= needed {
		return nil
	}
	var votes []string
	for version := inForce + 1; version <= needed; version++ {
		votes = append(votes, fmt.Sprint("version ", version))
	}
	return fault.New(OldRules, "", "%s needs rules version %d, and this ledger follows version %d; the associations must vote for %s",
		what, needed, inForce, strings.Join(votes, ", then for "))
}
