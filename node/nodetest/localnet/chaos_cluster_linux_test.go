package localnet_test

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// recoveryTimeout is when a cluster counts as hung.
	recoveryTimeout = 2 * time.Minute
	pollPause       = 25 * time.Millisecond
	smallDiskBytes  = 768 << 20
)

// setup is what a cluster is made of. What the machine cannot do is left out.
type setup struct {
	seed       uint64
	nodes      int
	smallDisks bool   // a file system in memory for each node, which can be filled
	mixed      bool   // the first node begins with the released build
	rules      uint32 // the version that the ledger is founded on; default the newest
}

// cluster is a network under a paced load, whose nodes reach each other through proxies.
// Only the test's goroutine touches the nodes.
type cluster struct {
	*network
	setup
	random    *rand.Rand
	links     map[route]*link
	history   history
	stopLoad  func()
	failovers []time.Duration // from each kill of a leader to the next acknowledged write
}

type route struct{ from, to *localnet.Node }

func startCluster(ctx context.Context, t testing.TB, s setup) *cluster {
	t.Helper()
	if s.mixed {
		releasedProgram(t) // before the time for the start runs
	}
	ctx, cancel := context.WithCancel(ctx)
	t.Cleanup(cancel)
	c := &cluster{setup: s, random: rand.New(rand.NewPCG(s.seed, 0)), links: map[route]*link{}}
	members := append(localnet.MadeUp(),
		localnet.Member{Node: "dubai", Association: "dubai.example.org", Country: "AE"},
		localnet.Member{Node: "gaborone", Association: "gaborone.example.org", Country: "BW"})
	c.network = launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: t.TempDir(), Program: program, Members: members[:s.nodes], RulesVersion: s.rules})
	}, func(net *localnet.Net) {
		c.network = &network{Net: net, t: t, ctx: ctx}
		t.Cleanup(c.keepLogs)
		c.prepare()
	})
	c.ctx = ctx // each wait has a limit of its own
	c.admit()
	c.startLoad()
	t.Cleanup(func() { cancel(); c.stopLoad() })
	return c
}

func (c *cluster) prepare() {
	for _, from := range c.Nodes() {
		for _, to := range c.others(from) {
			c.links[route{from, to}] = &link{}
		}
	}
	for _, node := range c.Nodes() {
		lines := "peer_addresses:\n"
		for _, to := range c.others(node) {
			address, err := proxy(c.ctx, to.PeerAddress, c.links[route{node, to}], c.links[route{to, node}])
			c.must(err)
			lines += fmt.Sprintf("  %s: %s\n", to.Member.Node, address)
		}
		c.must(node.Configure(lines))
		c.smallDisks = c.smallDisks && mountSmall(c.t, node.DataDir(), smallDiskBytes) == nil
	}
	if c.mixed {
		c.Nodes()[0].Program = releasedProgram(c.t)
	}
}

// releasedProgram builds the custodyd of the previous release from the repository's history.
func releasedProgram(t testing.TB) string {
	t.Helper()
	skipUnlessWholeNodes(t)
	suitetest.NeedLong(t)
	return programtest.ReleasedNode(t)
}

// keepLogs saves the logs of a run that failed, and shows how they end.
func (n *network) keepLogs() {
	if !n.t.Failed() {
		return
	}
	dir, err := os.MkdirTemp("", "custody-chaos-")
	n.must(err)
	for _, node := range n.Nodes() {
		log, _ := node.Log() // there is none before the first start
		path := filepath.Join(dir, node.Member.Node+".log")
		n.must(os.WriteFile(path, log, 0o600))
		n.t.Logf("%s ends:\n%s", path, lastLines(log, 8))
	}
}

func lastLines(log []byte, count int) string {
	lines := strings.Split(strings.TrimSpace(string(log)), "\n")
	return strings.Join(lines[max(0, len(lines)-count):], "\n")
}

func (n *network) others(nodes ...*localnet.Node) []*localnet.Node {
	return slices.DeleteFunc(slices.Clone(n.Nodes()), func(n *localnet.Node) bool { return slices.Contains(nodes, n) })
}

// leader waits for one. Unlike that of a network, it passes over nodes that do not answer.
func (c *cluster) leader() (leader *localnet.Node) {
	c.await("no node leads", func() bool {
		return slices.ContainsFunc(c.Nodes(), func(node *localnet.Node) bool {
			leader = node
			return c.status(node).GetState() == custodyv1.NodeState_NODE_STATE_LEADER
		})
	})
	return leader
}

func (c *cluster) follower() *localnet.Node { return c.others(c.leader())[c.random.IntN(c.nodes-1)] }

// victim is the leader half of the time.
func (c *cluster) victim() *localnet.Node {
	if c.random.IntN(2) == 0 {
		return c.leader()
	}
	return c.follower()
}

// hold keeps a fault up for a random time.
func (c *cluster) hold(least, most time.Duration) {
	pass(c.ctx, least+time.Duration(c.random.Float64()*float64(most-least)))
}

// status is nil if the node does not answer.
func (n *network) status(node *localnet.Node) *custodyv1.GetStatusResponse {
	ctx, cancel := context.WithTimeout(n.ctx, time.Second)
	defer cancel()
	status, _ := node.Status(ctx)
	return status
}

// get fetches a page of a node; ok tells whether it came with status 200.
func get(node *localnet.Node, path string) (page string, ok bool) {
	response, err := (&http.Client{Timeout: 10 * time.Second}).Get("http://" + node.HTTPAddress + path)
	if err != nil {
		return "", false
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return string(body), err == nil && response.StatusCode == http.StatusOK
}

func (n *network) await(failure string, condition func() bool) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.ctx, recoveryTimeout)
	defer cancel()
	for !condition() {
		if !pass(ctx, pollPause) {
			n.t.Fatalf("%s: %v", failure, context.Cause(ctx))
		}
	}
}

func (n *network) awaitPage(node *localnet.Node, path, text string) {
	n.t.Helper()
	n.await(fmt.Sprintf("%s of node %s does not say %q", path, node.Member.Node, text), func() bool {
		page, _ := get(node, path)
		return strings.Contains(page, text)
	})
}

// endedSaying demands that a node ends by itself, and that its last error says what to do.
func (n *network) endedSaying(node *localnet.Node, advice string) {
	n.t.Helper()
	n.await("node "+node.Member.Node+" still runs", func() bool { return !node.Running() })
	log, err := node.Log()
	n.must(err)
	end := lastLines(log, 20)
	if at := strings.LastIndex(end, "msg=stopped"); at < 0 || !strings.Contains(end[at:], advice) {
		n.t.Errorf("node %s ended without saying %q:\n%s", node.Member.Node, advice, end)
	}
}

// settle demands that the cluster takes a write, and that every node gets it, is ready and votes.
func (c *cluster) settle() {
	c.t.Helper()
	c.demandRunning()
	c.write()
	size := c.history.reached(0)
	for _, node := range c.Nodes() {
		c.await("node "+node.Member.Node+" does not catch up", func() bool {
			c.demandRunning()
			_, ready := get(node, "/readyz")
			status := c.status(node)
			return ready && status.GetSize() >= size && slices.ContainsFunc(status.Members, func(m *custodyv1.MemberStatus) bool {
				return m.ServerId == status.ServerId && m.Voter
			})
		})
	}
}

func (c *cluster) demandRunning() {
	for _, node := range c.Nodes() {
		if !node.Running() {
			c.t.Fatalf("node %s has ended by itself", node.Member.Node)
		}
	}
}

// check ends a run: a last write must become final, and all that clients were told must hold.
func (c *cluster) check() {
	c.t.Helper()
	c.settle()
	c.stopLoad()
	last := c.newStone()
	c.await("a write does not become final", func() bool {
		_, proof, _ := c.client.AppendFinal(c.ctx, last)
		return proof != nil
	})
	c.settle()
	c.checkHistory(c.verify())
}
