package localnet_test

import (
	"syscall"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// A fault is injected into a healthy cluster and undone again. The cluster must then settle.
type fault struct {
	name   string
	inject func(*cluster)
	// missing says what the fault needs and the cluster lacks; nil or "" for nothing.
	missing func(*cluster) string
}

var faults = []fault{
	{name: "kill-leader", inject: (*cluster).killLeaders},
	{name: "kill-minority", inject: (*cluster).killMinority},
	{name: "kill-all", inject: (*cluster).killAll},
	{name: "swap-builds", inject: (*cluster).swapBuilds, missing: needsMixed},
	{name: "activate", inject: (*cluster).activateAllRules, missing: needsFirstRules},
	{name: "pause-leader", inject: (*cluster).pauseLeader},
	{name: "pause-all", inject: (*cluster).pauseAll},
	{name: "low-memory", inject: (*cluster).lowMemory},
	{name: "slow-processor", inject: (*cluster).slowProcessor},
	{name: "partition", inject: (*cluster).partition},
	{name: "flapping-links", inject: (*cluster).flapLinks},
	{name: "slow-link", inject: (*cluster).catchUpOverSlowLink},
	{name: "long-absence", inject: (*cluster).longAbsence},
	{name: "low-disk", inject: (*cluster).lowDisk, missing: needsSmallDisks},
	{name: "full-disk", inject: (*cluster).fullDisk, missing: needsSmallDisks},
	{name: "slow-disk", inject: (*cluster).slowDisk, missing: needsStrace},
	{name: "io-error", inject: (*cluster).ioError, missing: needsStrace},
	{name: "flipped-byte", inject: (*cluster).flippedByte},
	{name: "lost-disk", inject: (*cluster).lostDisk},
}

func needsMixed(c *cluster) string {
	if c.mixed {
		return ""
	}
	return "mixed builds"
}

func needsFirstRules(c *cluster) string {
	if c.rules == ledger.RulesVersion1 {
		return ""
	}
	return "a ledger on rules version 1"
}

// killLeaders kills one leader after the other, and times a write that is sent right after each.
func (c *cluster) killLeaders() {
	for range 40 {
		c.hold(200*time.Millisecond, time.Second)
		leader := c.leader()
		killed := time.Now()
		leader.Kill()
		c.write()
		c.failovers = append(c.failovers, time.Since(killed))
		c.start(leader)
		c.settle()
	}
}

// minority is as many nodes as the cluster can do without.
func (c *cluster) minority() []*localnet.Node {
	nodes := []*localnet.Node{c.victim()}
	for len(nodes) < (c.nodes-1)/2 {
		nodes = append(nodes, c.others(nodes...)[c.random.IntN(c.nodes-len(nodes))])
	}
	return nodes
}

func (c *cluster) signal(signal syscall.Signal, nodes ...*localnet.Node) {
	for _, node := range nodes {
		c.must(node.Signal(signal))
	}
}

func (c *cluster) kill(nodes ...*localnet.Node) {
	c.signal(syscall.SIGKILL, nodes...)
	for _, node := range nodes {
		c.await("a killed node still runs", func() bool { return !node.Running() })
	}
}

func (c *cluster) start(nodes ...*localnet.Node) {
	for _, node := range nodes {
		c.must(node.Start())
	}
}

func (c *cluster) killMinority() {
	nodes := c.minority()
	c.kill(nodes...)
	c.write()
	c.hold(0, 4*time.Second)
	c.start(nodes...)
}

// killAll kills all nodes at once, and again while they recover.
func (c *cluster) killAll() {
	for range 3 {
		c.kill(c.Nodes()...)
		c.start(c.Nodes()...)
		c.hold(0, time.Second)
	}
}

// swapBuilds upgrades or downgrades every node in turn, after an orderly stop or a kill.
func (c *cluster) swapBuilds() {
	for _, node := range c.Nodes() {
		if c.random.IntN(2) == 0 {
			node.Kill()
		} else {
			c.must(node.Stop(c.ctx))
		}
		if node.Program == "" {
			node.Program = releasedProgram(c.t)
		} else {
			node.Program = ""
		}
		c.start(node)
		c.settle()
	}
}

// pauseLeader stops the leader until another has acknowledged a write. Reads wait for it when
// it continues, and none may miss that write.
func (c *cluster) pauseLeader() {
	leader := c.leader()
	c.signal(syscall.SIGSTOP, leader)
	c.write()
	c.hold(0, 8*time.Second)
	reader, reads := c.clientOf(leader), make(chan error, 32)
	for range cap(reads) {
		go func() { reads <- c.read(reader) }()
	}
	c.hold(50*time.Millisecond, 200*time.Millisecond)
	c.signal(syscall.SIGCONT, leader)
	for range cap(reads) {
		c.must(<-reads)
	}
}

// pauseAll stops all nodes for longer than a write may take, as a snapshot of their host does.
// With strace, slow disks make sure that it finds writes open.
func (c *cluster) pauseAll() {
	if needsStrace(c) == "" {
		for _, node := range c.Nodes() {
			defer c.tamperWithSyncs(node, "delay_exit=200ms")()
		}
	}
	for range 2 {
		c.hold(time.Second, 2*time.Second)
		c.demandRunning()
		c.signal(syscall.SIGSTOP, c.Nodes()...)
		c.hold(6*time.Second, 7*time.Second)
		c.signal(syscall.SIGCONT, c.Nodes()...)
	}
	c.hold(time.Second, time.Second)
}

// lowMemory sends a bulk load while a node's memory limit keeps its garbage collector running.
func (c *cluster) lowMemory() {
	node := c.victim()
	c.restart(node, "GOMEMLIMIT=16MiB")
	c.finish(c.trade(60))
	c.settle()
	c.restart(node)
}

func (c *cluster) restart(node *localnet.Node, environment ...string) {
	c.must(node.Stop(c.ctx))
	node.Environment = environment
	c.start(node)
	c.settle()
}

// slowProcessor sends a bulk load while the leader runs for only a fifth of the time.
func (c *cluster) slowProcessor() {
	leader, load := c.leader(), c.trade(200)
	c.await("the bulk load does not end", func() bool {
		c.signal(syscall.SIGSTOP, leader)
		pass(c.ctx, 4*pollPause)
		c.signal(syscall.SIGCONT, leader)
		select {
		case <-load.ended:
			return true
		default:
			return false
		}
	})
	c.finish(load)
}

// setLinks changes the links between some nodes and all others, in both directions.
func (c *cluster) setLinks(q quality, nodes ...*localnet.Node) {
	for _, node := range nodes {
		for _, other := range c.others(nodes...) {
			c.links[route{node, other}].set(q)
			c.links[route{other, node}].set(q)
		}
	}
}

func (c *cluster) healLinks() {
	for _, l := range c.links {
		l.set(quality{})
	}
}

func (c *cluster) partition() {
	defer c.healLinks()
	c.setLinks(quality{cut: true}, c.minority()...)
	c.write()
	c.hold(time.Second, 6*time.Second)
}

// flapLinks cuts, slows down and resets single directions at random, which also makes rings
// and bridges. Now and then a node is killed in the middle of it.
func (c *cluster) flapLinks() {
	defer c.healLinks()
	qualities := []quality{{}, {}, {}, slowLink, {cut: true}}
	for range 12 {
		for _, from := range c.Nodes() {
			for _, to := range c.others(from) {
				l := c.links[route{from, to}]
				l.set(qualities[c.random.IntN(len(qualities))])
				if c.random.IntN(8) == 0 {
					l.reset()
				}
			}
		}
		c.hold(200*time.Millisecond, 3*time.Second)
		if node := c.Nodes()[c.random.IntN(c.nodes)]; c.random.IntN(4) == 0 {
			c.kill(node)
			c.start(node)
		}
	}
}

// catchUpOverSlowLink has a follower miss more than its link carries within raft's timeout,
// by so much that the sockets' buffers cannot hold the rest.
func (c *cluster) catchUpOverSlowLink() {
	defer c.healLinks()
	node := c.follower()
	c.missBulk(node, 70)
	c.setLinks(slowLink, node)
	c.start(node)
	c.settle()
}

// longAbsence has a follower miss more than the raft log keeps, so that it must fetch and
// verify entries, the largest kind among them.
func (c *cluster) longAbsence() {
	node := c.follower()
	c.missBulk(node, 8)
	c.writePastTruncation()
	c.start(node)
}

// activateAllRules votes a ledger from rules version 1 to the newest, one version after the other.
func (c *cluster) activateAllRules() {
	c.activateWhenReady(c.activation())
	for c.rules = ledger.RulesVersion2; c.rules < ledger.RulesVersionNewest; c.rules++ {
		c.settle()
		c.activateWhenReady(c.adoptRules(c.client, c.rules+1))
	}
}
