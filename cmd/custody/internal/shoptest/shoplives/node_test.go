package shoplives

import (
	crand "crypto/rand"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/host/paperkey"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// host is the association's machine, with the ledger's only node.
type host struct {
	t       *testing.T
	config  config.Config
	running *node.Node // nil during an outage
	relay   *relay
	backup  string // the folder of the latest one

}

func newHost(t *testing.T, confidential bool) *host {
	dir := t.TempDir()
	c := config.Default()
	c.DataDir = filepath.Join(dir, "data")
	c.IdentityDir = filepath.Join(dir, "identity")
	c.Genesis = filepath.Join(dir, "genesis.json")
	c.PeerListen = must(localnet.FreeAddress())
	c.ClientListen = must(localnet.FreeAddress())
	c.HTTPListen = "127.0.0.1:0"
	c.Raft = config.Raft{HeartbeatTimeout: 50 * time.Millisecond, WriteTimeout: timeout, ApplyTimeout: timeout}
	h := &host{t: t, config: c, relay: newRelay(t, c.ClientListen)}
	part := must(identity.Create(c.IdentityDir, identity.Request{
		ID: "node-1", Association: "guild.example.org", Country: "BE", RulesVersion: ledger.RulesVersionNewest,
		PeerAddress: c.PeerListen, ClientAddress: h.relay.Addr().String(),
		RecoverySheet: filepath.Join(dir, paperkey.SheetFile), Random: crand.Reader, Now: time.Now(),
		Passphrase: []byte(passphrase), KeyOptions: keyfile.Options{WorkFactor: keyOptions.WorkFactor},
	}))
	genesis := must(identity.Founding{Name: "trade.example.org/lives", Created: time.Now(), Confidential: confidential}.Genesis([]identity.Part{part}))
	noError(os.WriteFile(c.Genesis, genesis, 0o600))
	noError(datadir.Found(c))
	t.Cleanup(h.stop)
	h.start()
	return h
}

func (h *host) start() {
	h.running = must(node.Start(h.config, node.Options{LogFileBytes: 2 << 20}))
	deadline := time.Now().Add(timeout)
	for tick := time.Tick(10 * time.Millisecond); len(h.running.NotReady()) > 0; <-tick {
		require(time.Now().Before(deadline), "the node is not ready: %q", h.running.NotReady())
	}
}

func (h *host) stop() {
	if n := h.running; n != nil {
		h.running = nil
		noError(n.Close())
	}
}

// clerk returns an account with the association's governance key.
func (h *host) clerk() *account.Account {
	a := newAccount(h.t.TempDir())
	a.GenesisPath = h.config.Genesis
	a.KeyPath = filepath.Join(h.config.IdentityDir, "governance.key")
	return a
}

func (h *host) backUp() {
	h.backup = h.t.TempDir()
	must(offline.Backup(h.t.Context(), h.config, h.backup, nil))
}

// scrub has the node verify all mail, by a backup that is thrown away. Its own scrub would take too long to come.
func (h *host) scrub() { must(offline.Backup(h.t.Context(), h.config, h.t.TempDir(), nil)) }

// restore loses the data folder, and goes on from the latest backup.
func (h *host) restore(withRecord bool) {
	h.stop()
	noError(os.RemoveAll(h.config.DataDir))
	if withRecord {
		h.recordRecovery()
	} else {
		request := offline.RestoreRequest{From: h.backup, AcceptLoss: true, Random: crand.Reader}
		_, _, err := offline.Restore(h.t.Context(), h.config, request)
		noError(err)
	}
	h.start()
}

func (h *host) recordRecovery() {
	request := offline.RecoveryRequest{Copies: []string{h.backup}, NoCheckpoint: true, Now: time.Now()}
	resolution := must(offline.PrepareRecovery(h.t.Context(), h.config, request)).Resolution
	clerk := h.clerk()
	defer clerk.Close()
	motion := resolution.MotionID()
	resolution.Votes = append(resolution.Votes, must(must(clerk.Session()).Sign(&custodyv1.Vote{Motion: motion[:]})))
	path := filepath.Join(h.t.TempDir(), "recovery.txt")
	noError(os.WriteFile(path, resolution.File(), 0o600))
	noError(offline.BeginRecovery(h.config, path, crand.Reader))
}

// relay carries the clients' traffic, so that a kill can come between any two packets.
type relay struct {
	net.Listener

	mu     sync.Mutex
	left   int
	strike func()
}

func newRelay(t *testing.T, target string) *relay {
	r := &relay{Listener: must(net.Listen("tcp", "127.0.0.1:0"))}
	t.Cleanup(func() { r.Close() })
	go func() {
		for in, err := r.Accept(); err == nil; in, err = r.Accept() {
			out, err := net.Dial("tcp", target)
			if err != nil {
				in.Close()
				continue
			}
			go r.forward(in, out)
			go r.forward(out, in)
		}
	}()
	return r
}

// arm calls strike in place of forwarding the nth packet from now. With 0 it never does.
func (r *relay) arm(n int, strike func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.left = n
	r.strike = strike
}

func (r *relay) passes() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.left--; r.left == 0 {
		r.strike()
	}
	return r.left != 0
}

func (r *relay) forward(from, to net.Conn) {
	defer to.Close()
	packet := make([]byte, 32<<10)
	for n, err := from.Read(packet); err == nil && r.passes(); n, err = from.Read(packet) {
		if _, err := to.Write(packet[:n]); err != nil {
			return
		}
	}
}
