package localnet_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// runLeaderTwice has an association run its node on two machines, and lead one honest node from each. The honest
// nodes reach each other all the time. The dealers write to both histories at once.
func (l *life) runLeaderTwice(nodes []*localnet.Node, amount int) {
	nodes = l.leaderFirst(nodes)
	liar, first, second := nodes[0], nodes[1], nodes[2]
	for _, node := range slices.Backward(nodes) { // the leader stops last, so no Raft log is longer than its own
		l.stop(node)
	}
	twin := l.spareFor(liar)
	l.shell(fmt.Sprintf("cp -a %s $(dirname %s)", liar.DataDir(), twin.config))

	// 1. Each copy reaches one honest node. The honest nodes are slow to stand for election, so both copies lead.
	const (
		asLiar   = "peer_addresses: {%s: '%s'}\n"
		asHonest = "raft: {heartbeat_timeout: 1m}\npeer_addresses: {%s: '%s'}\n"
	)
	undo := []func(){
		l.configureForNow(twin.config, fmt.Sprintf(asLiar, first.Member.Node, l.unusedAddress())),
		l.configureForNow(liar.ConfigPath(), fmt.Sprintf(asLiar, second.Member.Node, l.unusedAddress())),
		l.configureForNow(first.ConfigPath(), fmt.Sprintf(asHonest, liar.Member.Node, liar.PeerAddress)),
		l.configureForNow(second.ConfigPath(), fmt.Sprintf(asHonest, liar.Member.Node, twin.PeerAddress)),
	}
	l.mayLose, l.ranTwice = true, true
	leaveLiar := l.endWaits(liar)
	leaveCopy := localnet.AttendWaits(twin.ClientAddress, func(ctx context.Context, peer string) {
		_, _ = liar.Custodyd(ctx, "stop-waiting", peer, "--config", twin.config) // the wait may have ended meanwhile
	})
	defer leaveCopy()
	l.startCopy(liar, twin)
	copyLog := func() string {
		log, err := os.ReadFile(filepath.Join(l.machines[liar].dir, "copy.log"))
		l.must(err)
		return string(log)
	}
	// A copy refuses to start while the original answers at its old address.
	l.await("the copy does not start", func() bool { return strings.Contains(copyLog(), "msg=listening") })
	for _, node := range nodes {
		l.start(node)
	}

	// 2. Write until both honest nodes have committed something, or one has noticed the other history.
	endFlood := func() {}
	if amount == withAFlood {
		endFlood = l.floodWithCosign(liar, first, second)
	}
	l.eventually(noSilence, patienceOfOracle, func() string {
		var probes [2]probe
		var writing sync.WaitGroup
		for i, node := range nodes[1:] {
			stone := l.stone()
			writing.Go(func() { probes[i].receipt, probes[i].isFinal = l.write(stone, node) })
		}
		writing.Wait()
		l.tell("the honest nodes make a write final: %t, %t", probes[0].isFinal, probes[1].isFinal)
		if bothCommit := probes[0].receipt != nil && probes[1].receipt != nil; bothCommit || !first.Running() || !second.Running() {
			return ""
		}
		return "the two copies do not both lead; the second one's log ends:\n" + lastLines([]byte(copyLog()), 10)
	})

	// 3. The second machine goes away.
	endFlood()
	leaveLiar()
	l.endCopy()
	for _, restore := range undo {
		restore()
	}
	running := slices.DeleteFunc(slices.Clone(nodes), func(node *localnet.Node) bool { return !node.Running() })
	for _, node := range running {
		l.kill(node) // with such a long timeout, handing over the leadership takes minutes
	}
	for _, node := range running {
		l.start(node)
	}
}

const (
	withAFlood = 2
	// floodRequests is how many requests a flooding liar sends to a node at once, which is more than a connection carries.
	floodRequests = 300
)

// floodWithCosign has a leader ask its followers again and again to cosign their own heads, so that their questions to
// each other might be late. The returned function ends the flood, and may be called twice.
func (l *life) floodWithCosign(liar *localnet.Node, victims ...*localnet.Node) (end func()) {
	keys, err := identity.Load(liar.IdentityDir())
	l.must(err)
	genesis, err := ledger.DecodeGenesis(l.Genesis())
	l.must(err)
	policy := genesis.Policy()
	row, _ := policy.Node(liar.Member.Node)
	addresses, tlsKeys := map[string]string{}, map[string]consensus.KeyHash{}
	for _, node := range l.Nodes() {
		certificate, err := identity.ReadTLS(node.IdentityDir())
		l.must(err)
		addresses[node.Member.Node], tlsKeys[node.Member.Node] = node.PeerAddress, consensus.HashKey(certificate.Leaf)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	l.must(err)
	port, err := consensus.ListenPeers(consensus.PeersConfig{
		Node: row.ID, LedgerID: ledger.GenesisID(l.Genesis()), Certificate: keys.TLS, Keys: tlsKeys, Listener: listener,
		Address: func(node string) (string, error) { return addresses[node], nil },
	})
	l.must(err)

	ctx, cancel := context.WithCancel(l.ctx)
	var flooding sync.WaitGroup
	var answers atomic.Int64
	for _, victim := range victims {
		// The port makes the TLS connection.
		dial := func(ctx context.Context, node string) (net.Conn, error) { return port.DialGRPC(ctx, node) }
		conn, err := grpc.NewClient("passthrough:///"+victim.Member.Node,
			grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithContextDialer(dial))
		l.must(err)
		flooding.Go(func() {
			defer conn.Close()
			for pass(ctx, drillPause) {
				status := l.status(victim)
				if len(status.GetRoot()) == 0 {
					continue
				}
				head := checkpoint.Checkpoint{Origin: policy.Origin, Size: status.Size, Root: merkle.Hash(status.Root)}
				note := checkpoint.Note{Checkpoint: head, Signatures: []checkpoint.Signature{policy.LogKey(row).Sign(keys.Log, head, 0)}}
				request := &custodyv1.CosignRequest{Note: note.Encode()}
				var asking sync.WaitGroup
				for range floodRequests {
					asking.Go(func() {
						if _, err := custodyv1.NewPeerServiceClient(conn).Cosign(ctx, request); err == nil {
							answers.Add(1)
						}
					})
				}
				asking.Wait()
			}
		})
	}
	end = sync.OnceFunc(func() {
		cancel()
		flooding.Wait()
		l.tell("the flood has had %d answers", answers.Load())
		l.must(port.Close())
	})
	l.t.Cleanup(end)
	l.await("no request of the flood is answered", func() bool { return answers.Load() > 0 })
	return end
}

// configureForNow adds lines to a configuration file, and returns a function that takes them out again.
func (l *life) configureForNow(path, lines string) (undo func()) {
	before, err := os.ReadFile(path)
	l.must(err)
	l.must(os.WriteFile(path, []byte(string(before)+lines), 0o600))
	return func() { l.must(os.WriteFile(path, before, 0o600)) }
}
