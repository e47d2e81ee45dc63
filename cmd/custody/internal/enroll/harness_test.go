package enroll

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/office/joining"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var testKeyOptions = KeyOptions{Passphrase: []byte("a passphrase"), WorkFactor: 2}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantCode(t *testing.T, err error, code fault.Code) {
	t.Helper()
	if got := fault.CodeOf(err); got != code {
		t.Fatalf("error %v has code %q, want %q", err, got, code)
	}
}

// guild is an association with its node and its clerk's computer.
type guild struct {
	*apitest.World
	t      *testing.T
	server *apitest.Server
	clerk  *account.Account

	others []*apitest.Server
	disk   store.Options
}

func honest(s *joining.Service) custodyv1.JoinServiceServer { return s }

func newGuild(t *testing.T, wrap func(*joining.Service) custodyv1.JoinServiceServer) *guild {
	t.Parallel()
	g := &guild{World: apitest.New(t), t: t}
	g.serve(g.listen(), wrap)
	g.clerk = g.computerWithGenesis()
	key := keyfile.Key{Private: g.Governance[0], Party: g.Association(0).Party()}
	noError(t, g.clerk.CreateKeyFile(g.clerk.KeyPath, key, testKeyOptions.WorkFactor))
	return g
}

func (g *guild) serve(listeners []net.Listener, wrap func(*joining.Service) custodyv1.JoinServiceServer) {
	service := must(joining.Open(joining.Config{Dir: g.t.TempDir(), Genesis: g.File, Clock: g.Now, Random: rand.Reader}))
	g.server = g.ServeOn(0, g.Backend, listeners[0], func(c *api.Config) {
		c.Joining = wrap(service)
		c.Association = g.Association(0).Party
	})
	g.others = nil
	for i, listener := range listeners[1:] {
		g.others = append(g.others, g.ServeOn(i+1, g.Backend, listener, nil))
	}
}

// backUp returns a function that restarts the nodes with the ledger as it is now, and with no record of that.
// Their mail stays.
func (g *guild) backUp() (restore func()) {
	dir := rand.Text()
	noError(g.t, g.Backend.Store.Checkpoint(dir))
	return func() {
		var listeners []net.Listener
		for _, s := range slices.Insert(g.others, 0, g.server) {
			apitest.Stop(s.Server, time.Second)
			listeners = append(listeners, must(net.Listen("tcp", s.Address)))
		}
		noError(g.t, g.Backend.Store.Close())
		g.Backend.Store = must(store.Open(dir, g.disk))
		g.serve(listeners, honest)
	}
}

// listen opens a port for each node, and founds the ledger again with those addresses: offices and recoveries
// dial what the genesis says.
func (g *guild) listen() (listeners []net.Listener) {
	for _, node := range g.Genesis.Nodes {
		listener := must(net.Listen("tcp", "127.0.0.1:0"))
		listeners = append(listeners, listener)
		g.File = bytes.Replace(g.File, []byte(node.ClientAddress), []byte(listener.Addr().String()), 1)
	}
	g.Backend.Advance(time.Since(g.Now())) // nodes check logins by the real clock
	g.File = bytes.Replace(g.File, fmt.Append(nil, g.Genesis.CreatedMs), fmt.Append(nil, g.Backend.Time()), 1)
	g.Genesis = must(ledger.DecodeGenesis(g.File))
	g.Ledger = ledger.GenesisID(g.File)
	g.disk = storetest.NewCrashable().Options()
	noError(g.t, store.Create("ledger", g.File, g.disk))
	g.Backend.Store = must(store.Open("ledger", g.disk))
	g.t.Cleanup(func() { noError(g.t, g.Backend.Store.Close()) })
	must(g.Backend.Store.Apply(ledger.Position{Cluster: [32]byte{1}, Term: 1, Index: 1}, nil))
	return listeners
}

// computer returns an account with an empty settings folder.
func (g *guild) computer() *account.Account {
	env := map[string]string{account.HomeVariable: g.t.TempDir(), "CUSTODY_AGENT": "off"}
	a := &account.Account{
		Now: g.Now, Random: rand.Reader, Nodes: []string{g.server.Address}, Timeout: 30 * time.Second,
		Env:    func(name string) string { return env[name] },
		Prompt: func(string) ([]byte, error) { return slices.Clone(testKeyOptions.Passphrase), nil },
	}
	g.t.Cleanup(a.Close)
	return a
}

func (g *guild) computerWithGenesis() *account.Account {
	a := g.computer()
	a.KeyPath = filepath.Join(must(a.Home()), "key")
	a.GenesisPath = filepath.Join(must(a.Home()), "genesis.json")
	noError(g.t, os.WriteFile(a.GenesisPath, g.File, 0o600))
	return a
}

func (g *guild) office() *Office {
	o := must(OpenOffice(g.t.Context(), g.clerk))
	g.t.Cleanup(o.Close)
	return o
}

func (g *guild) invite() JoinRequest {
	request := InviteRequest{Members: []Member{{Name: "Example Gems", Country: "Belgium"}}, Days: 1}
	made := must(must(PlanInvitations(g.t.Context(), g.clerk, request)).Commit(g.t.Context(), Approval{}))
	return JoinRequest{Invitation: must(ReadInvitation(made[0].Link))}
}

// start begins a join by a new invitation.
func (g *guild) start(a *account.Account) *Join {
	plan := must(PlanJoin(g.t.Context(), a, g.invite()))
	return must(plan.Commit(Applicant{Name: plan.Name, Country: plan.Country, Key: testKeyOptions}))
}

// send takes a join as far as it goes without the association.
func (g *guild) send(j *Join) (*JoinStatus, *RecoverySheet) {
	sheet := must(j.Prepare())
	noError(g.t, j.SheetShown(""))
	return must(j.Send(g.t.Context())), sheet
}

// member returns the computer and the sheet of an admitted business.
func (g *guild) member() (*account.Account, RecoverySheet) {
	ctx := g.t.Context()
	a := g.computer()
	j := g.start(a)
	status, sheet := g.send(j)
	must(must(g.office().PlanAdmission(ctx, status.Name, AdmissionOptions{Words: status.Words})).Commit(ctx, Approval{}))
	must(j.Send(ctx))
	return a, *sheet
}
