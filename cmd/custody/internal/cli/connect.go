package cli

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"reflect"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/version"
)

var userAgent = "custody/" + version.Release()

// madeClient is closed when the command ends, and what it learned is remembered.
type madeClient struct {
	*client.Client
	genesis  []byte
	searches bool // it was given no addresses
}

// Client makes a client of the ledger, which lasts until the command ends.
func (a *App) Client() (*client.Client, error) { return a.ClientOf(a.Nodes) }

// ClientOf makes a client that asks these nodes, or today's members if there are
// none. Every connection to a node is made here, but for those of the benchmarks to
// ledgers of their own.
func (a *App) ClientOf(nodes []string) (*client.Client, error) {
	file, _, err := a.Genesis()
	if err != nil {
		return nil, err
	}
	if a.Timeout <= 0 {
		return nil, fmt.Errorf("--timeout %v: expected a duration above 0, such as 30s", a.Timeout)
	}
	id, members := ledger.GenesisID(file), a.MembersOf(file)
	var c *client.Client
	config := client.Config{Genesis: file, Members: members.Proof, Addresses: nodes, Patience: a.Timeout, Login: a.loginOf(id, &c), UserAgent: userAgent}
	config.ToLeader = a.ToLeader
	config.Warn = func(err error) { fmt.Fprintf(a.Err, "warning: %v\n", err) }
	if folder, err := a.Home(); err == nil {
		last := account.LoadNodes(folder, id)
		config.MembersAsked = last.MembersAsked
		if last.Recoveries >= len(members.Recoveries) {
			config.FinalSeen = last.Final
		}
		if len(nodes) == 0 {
			config.Prefer, config.Known = cmp.Or(nodeHere(members.InForce.Nodes), a.lastAnswered(last)), last.Known
		}
	}
	if a.Profile != nil {
		config.Association = a.Profile.Association
	}
	if c, err = client.New(config); err == nil {
		a.clients = append(a.clients, madeClient{c, file, len(nodes) == 0})
	}
	return c, err
}

// nodeHere gives the address of the node that runs on this machine: an association's own
// people ask it first. It is empty where none does, or several do to try things out.
func nodeHere(nodes []ledger.PolicyNode) string {
	own, err := net.InterfaceAddrs()
	if err != nil {
		return ""
	}
	for _, node := range nodes {
		host, _, err := net.SplitHostPort(node.ClientAddress)
		if err != nil {
			continue
		}
		at := net.ParseIP(host)
		if at == nil || at.IsLoopback() {
			continue
		}
		for _, address := range own {
			if subnet, ok := address.(*net.IPNet); ok && subnet.IP.Equal(at) {
				return node.ClientAddress
			}
		}
	}
	return ""
}

// actingFor gives the party of --party, or else the key's own. It chooses the address book, so only
// associations go by name.
func (a *App) actingFor(own ledger.PartyID) (ledger.PartyID, error) {
	if a.PartyText == "" {
		return own, nil
	}
	if association, ok := a.knownAssociation(a.PartyText); ok {
		return association.ID, nil
	}
	return ParseParty(a.PartyText)
}

// Session is what a command that writes needs.
type Session struct {
	*client.Client
	Author *client.Author
	Key    keyfile.Key
}

// Session opens key and client.
func (a *App) Session() (*Session, error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	return a.sessionWith(c)
}

func (a *App) sessionWith(c *client.Client) (*Session, error) {
	key, err := a.OpenKey()
	if err != nil {
		return nil, err
	}
	party, err := a.PartyOf(nil)
	if err != nil {
		return nil, err
	}
	a.keepLogin(c.LedgerID(), key)
	author, err := client.NewAuthor(client.AuthorConfig{Ledger: c.LedgerID(), Party: party, Key: key.Private, Now: a.Now, Random: a.Random})
	return &Session{Client: c, Author: author, Key: key}, err
}

// PartyOf gives the party of an argument, or the one of --party or --key, for
// which no passphrase is needed.
func (a *App) PartyOf(args []string) (ledger.PartyID, error) {
	switch {
	case len(args) > 0:
		return a.Party(args[0])
	case a.PartyText != "":
		return a.actingFor(ledger.PartyID{})
	case a.KeyPath == "":
		return ledger.PartyID{}, fmt.Errorf("which party? This computer has joined no ledger; run 'custody join' with your invitation, or say --key FILE or set %s", keyVariable)
	}
	file, err := a.KeyFile()
	if err != nil {
		return ledger.PartyID{}, err
	}
	if file.Party == (ledger.PartyID{}) {
		return ledger.PartyID{}, fmt.Errorf("key %s names no party: say --party ID, or have the key added with 'custody key add'", a.KeyPath)
	}
	return file.Party, nil
}

// answeredCounts is for how long commands begin at the node that answered last. Then the
// one of the own association is tried first again, which may be back: another one learns
// who asks.
const answeredCounts = 10 * time.Minute

func (a *App) lastAnswered(last account.Nodes) string {
	if age := a.Now().Sub(last.Since); age < 0 || age > answeredCounts {
		return ""
	}
	return last.Answered
}

// refreshTimeout bounds the question for new members at the end of a command.
const refreshTimeout = 3 * time.Second

// remember keeps the members and where their nodes were reached, so that the next command finds them at once.
func (a *App) remember() {
	folder, err := a.Home()
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(a.Context(), refreshTimeout)
	defer cancel()
	for _, c := range a.clients {
		_ = c.RefreshMembers(ctx) // the next command asks again
		// Both are hints: without them the search takes longer.
		_ = a.KeepMembers(c.genesis, c.Members())
		before := account.LoadNodes(folder, c.LedgerID())
		if now := a.nodesAfter(c, before); !reflect.DeepEqual(now, before) {
			_ = account.SaveNodes(folder, c.LedgerID(), now)
		}
	}
}

func (a *App) nodesAfter(c madeClient, n account.Nodes) account.Nodes {
	if asked := c.MembersAsked(); asked.After(n.MembersAsked) || n.MembersAsked.After(a.Now()) {
		n.MembersAsked = asked
	}
	if !c.searches || c.Answered() == "" {
		return n
	}
	if c.Answered() != a.lastAnswered(n) {
		n.Answered, n.Since = c.Answered(), a.Now()
	}
	if learned := c.Learned(); len(learned) > 0 {
		n.Known = learned
	}
	if recoveries := len(c.Members().Recoveries); recoveries > n.Recoveries {
		n.Final, n.Recoveries = c.FinalSeen(), recoveries
	} else if recoveries == n.Recoveries {
		n.Final = max(n.Final, c.FinalSeen())
	}
	return n
}
