package trade

import (
	"bytes"
	"context"
	"crypto/rand"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// discreet gives a node of the world that shows each caller what concerns it.
func discreet(w *apitest.World, node int) *apitest.Server {
	return w.Serve(node, w.Backend, func(c *api.Config) {
		c.Finality, c.StatementSigner = w.Backend, apitest.StatementSigner{World: w, Nodes: []int{0, 1}}
	})
}

// computer has a key, and is where command lines run.
type computer struct {
	t      *testing.T
	folder string
	global []string
}

func newShop(t *testing.T, w *apitest.World, party ledger.PartyID, key sign.PrivateKey, nodes ...*apitest.Server) computer {
	t.Helper()
	s := computer{t: t, folder: t.TempDir()}
	const passphrase = "four stones in a row"
	if err := keyfile.Create(s.path("shop.key"), keyfile.Key{Private: key, Party: party}, []byte(passphrase), keyfile.Options{WorkFactor: 4}); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string][]byte{"genesis.json": w.File, "passphrase": []byte(passphrase + "\n")} {
		if err := os.WriteFile(s.path(name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s.global = []string{"--genesis", s.path("genesis.json"), "--key", s.path("shop.key"), "--passphrase-file", s.path("passphrase")}
	for _, n := range nodes {
		s.global = append(s.global, "--node", n.Node+"="+n.Address)
	}
	return s
}

func (s computer) path(name string) string { return filepath.Join(s.folder, name) }

// run runs a command line of this package.
func (s computer) run(ctx context.Context, out io.Writer, args ...string) (code int, stderr string) {
	var errs bytes.Buffer
	a := &cli.App{In: strings.NewReader(""), Out: out, Err: &errs, Account: account.Account{Now: time.Now, Random: rand.Reader, Env: func(name string) string {
		return map[string]string{account.HomeVariable: s.folder}[name]
	}}}
	code = a.Run(ctx, append(s.global, args...), Watch(a), Reconcile(a), Report(a), Lineage(a), Paper(a), Status(a), Show(a), History(a))
	return code, errs.String()
}

// must runs a command line that has to end with a code, and gives what it wrote.
func (s computer) must(code int, args ...string) (stdout, stderr string) {
	s.t.Helper()
	var out bytes.Buffer
	got, stderr := s.run(s.t.Context(), &out, args...)
	if got != code {
		s.t.Fatalf("custody %s: exit code %d, expected %d\n%s%s", strings.Join(args, " "), got, code, &out, stderr)
	}
	return out.String(), stderr
}
