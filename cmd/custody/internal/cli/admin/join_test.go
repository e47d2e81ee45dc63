package admin

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/office/joining"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// guild is an association with its node.
type guild struct {
	*apitest.World
	server *apitest.Server
	office *joining.Service
}

func newGuild(t *testing.T) *guild {
	w := apitest.New(t)
	office, err := joining.Open(joining.Config{Dir: t.TempDir(), Genesis: w.File, Clock: w.Now, Random: rand.Reader})
	if err != nil {
		t.Fatal(err)
	}
	g := &guild{World: w, office: office}
	g.server = w.Serve(0, w.Backend, func(c *api.Config) { c.Joining = office })
	return g
}

// invite returns the link of a new invitation.
func (g *guild) invite(t *testing.T) string {
	t.Helper()
	pin, err := hex.DecodeString(g.Genesis.Nodes[0].TLSKeySHA256)
	if err != nil {
		t.Fatal(err)
	}
	i := enroll.Invitation{Ledger: g.Ledger, TLSKey: [sha256.Size]byte(pin), Governance: g.Governance[0].Public(), Addresses: []string{g.server.Address}}
	_, _ = rand.Read(i.Code[:])
	hash := client.InvitationCodeHash(i.Code[:])
	if _, err := g.office.Invite(t.Context(), &custodyv1.InviteRequest{
		Invitations: []*custodyv1.NewInvitation{{CodeHash: hash[:], Name: "Example Gems", Country: "BE"}}, ValidForMs: 1e9,
	}); err != nil {
		t.Fatal(err)
	}
	link, err := i.Link()
	if err != nil {
		t.Fatal(err)
	}
	return link
}

// interrupter cancels a command as soon as it prints.
type interrupter context.CancelFunc

func (cancel interrupter) Write(b []byte) (int, error) {
	cancel()
	return len(b), nil
}

func TestInterruptedJoinSaysHowToResume(t *testing.T) {
	g := newGuild(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	env := map[string]string{"CUSTODY_HOME": t.TempDir(), "CUSTODY_NODE": g.server.Address}
	var stderr strings.Builder
	a := &cli.App{In: strings.NewReader(""), Out: interrupter(cancel), Err: &stderr, Account: account.Account{
		Now: g.Now, Random: rand.Reader,
		Env:    func(name string) string { return env[name] },
		Prompt: func(string) ([]byte, error) { return []byte("a passphrase"), nil },
	}}
	args := []string{"join", g.invite(t), "--work-factor", "2", "--sheet", filepath.Join(t.TempDir(), "sheet.txt")}
	code := a.Run(ctx, args, Join(a))
	if code != cli.ExitLocal || !strings.Contains(stderr.String(), "Nothing is lost: 'custody join' goes on.") {
		t.Errorf("exit code %d: %s", code, &stderr)
	}
}

func TestJoinWarnsOfUnusedNode(t *testing.T) {
	var out strings.Builder
	a := &cli.App{Err: &out}
	a.Nodes = []string{"unused"}
	if err := join(a, Join(a), "custody-join:broken", joinFlags{}); err == nil || !strings.Contains(out.String(), "--node") {
		t.Errorf("got %v and %q, want an error after a warning", err, &out)
	}
}
