package trade

import (
	"context"
	"encoding/json"
	"net"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
)

// silent gives the address of a server that takes connections and never says anything.
func silent(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	return listener.Addr().String()
}

// TestStatusAsAnswersCome: a node that gives no answer does not keep those that do from
// being shown, and --timeout is how long it has.
func TestStatusAsAnswersCome(t *testing.T) {
	w := apitest.New(t)
	dealer := w.Dealer()
	shop := newShop(t, w, dealer.Party(), w.KeyOf(dealer.Party()), discreet(w, 0))
	ctx, interrupt := context.WithCancel(t.Context())
	var shown strings.Builder
	code, _ := shop.run(ctx, writing(func(b []byte) {
		if shown.Write(b); strings.Contains(shown.String(), "node antwerp") {
			interrupt() // the silent one has an hour, and is given up here
		}
	}), "status", "--node", silent(t), "--timeout", "1h")
	if code != cli.ExitDone || !strings.Contains(shown.String(), "each member sees its own trade\n") {
		t.Errorf("exit code %d, %s", code, shown.String())
	}
	stdout, _ := shop.must(cli.ExitDone, "status", "--node", silent(t))
	if !strings.Contains(stdout, "no answer") {
		t.Errorf("of the silent one it says %s", stdout)
	}
}

// TestStatusReaders: JSON has all nodes in the order of the command line, and who may read.
func TestStatusReaders(t *testing.T) {
	w := apitest.New(t, ledgertest.OnVersion5) // open reads need open trade
	dealer := w.Dealer()
	local := w.Serve(0, w.Backend, func(c *api.Config) { c.LocalReads = true })
	open := w.Serve(1, w.Backend, func(c *api.Config) { c.OpenReads, c.LocalReads = true, true })
	shop := newShop(t, w, dealer.Party(), w.KeyOf(dealer.Party()), local, open, discreet(w, 2))
	stdout, _ := shop.must(cli.ExitDone, "status", "-o", "json")
	var r statusResult
	if err := json.Unmarshal([]byte(stdout), &r); err != nil {
		t.Fatal(err)
	}
	for i, want := range []nodeResult{{LocalReads: true}, {LocalReads: true, OpenReads: true}, {}} {
		if got := r.Nodes[i]; !strings.HasPrefix(got.Address, w.Genesis.Nodes[i].ID) || got.OpenReads != want.OpenReads || got.LocalReads != want.LocalReads {
			t.Errorf("node %d says %+v", i, got)
		}
	}
}
