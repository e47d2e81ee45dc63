package simulation

import (
	"context"
	cryptorand "crypto/rand"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/consensus/consensustest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// patience bounds every wait, in virtual time.
const patience = 3 * time.Minute

var sleep = consensustest.Sleep

// cluster is the nodes of one ledger, their network, and what their clients were told.
type cluster struct {
	t        *testing.T
	seed     uint64
	ctx      context.Context // ends with the run, or at the first violation
	end      context.CancelFunc
	running  sync.WaitGroup
	network  *consensustest.Network
	members  []*member                 // changed between rounds only
	leaving  *member                   // in this round; may be nil
	machines atomic.Pointer[[]*member] // with those that have left
	history  *history
	finals   finalHistory
	restores restores

	genesis       *ledger.Genesis
	genesisFile   []byte
	founder       trade.Dealer
	seller, buyer trade.Dealer

	// Small, so that files fill up and logs are truncated every few seconds.
	journalFileBytes             int
	pointerEntries, trailingLogs uint64

	lives, operations, faults atomic.Int64
}

// simulate runs a script on a new cluster in virtual time.
func simulate(t *testing.T, seed uint64, nodes int, script func(*cluster)) {
	cryptotest.SetGlobalRandom(t, seed)
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, seed, nodes)
		defer c.close()
		for _, m := range c.members {
			c.running.Go(m.supervise)
		}
		c.seller, c.buyer = c.admit("seller"), c.admit("buyer")
		c.recoverAndCheck()
		script(c)
		if !c.restores.brokeRaft.Load() {
			c.audit()
		}
		if *child && !t.Failed() { // how the goroutines of killed processes wind down is not under test
			c.printTotals()
			os.Exit(0)
		}
	})
}

func newCluster(t *testing.T, seed uint64, nodes int) *cluster {
	c := &cluster{t: t, seed: seed}
	c.ctx, c.end = context.WithCancel(context.Background())
	c.machines.Store(new([]*member))
	c.history = newHistory(c.violation)
	c.network = consensustest.NewNetwork(c.random("network"), func(err error) { c.violation("election: %v", err) })
	r := c.random("sizes")
	c.journalFileBytes, c.pointerEntries, c.trailingLogs = pick(r, 4<<10, 16<<10, 128<<10), pick[uint64](r, 8, 64), pick[uint64](r, 16, 64, 512)
	c.genesis = &ledger.Genesis{
		Format: ledger.GenesisFormat, Name: "simulation.example.org/trade", CreatedMs: uint64(time.Now().UnixMilli()),
		RulesVersion: ledger.RulesVersion1, Quorum: uint32(nodes/2 + 1),
	}
	var governance sign.PrivateKey
	for i := range nodes {
		governance = newKey()
		c.addFounder(i, governance)
	}
	c.genesisFile = must(c.genesis.Encode())
	c.founder = must(trade.DealerOf(ledger.GenesisID(c.genesisFile), "association", governance))
	for _, m := range c.members {
		m.drive, m.disk = consensustest.NewDrive(c.journalFileBytes), c.newLedgerDisk()
	}
	return c
}

func (c *cluster) addFounder(i int, governance sign.PrivateKey) {
	_, node := c.addMember(fmt.Sprintf("node-%c.example.org", 'a'+i), governance)
	c.genesis.Nodes = append(c.genesis.Nodes, node)
	c.genesis.Associations = append(c.genesis.Associations, ledger.Association{
		Name: node.Association, Country: "BE", GovernanceKeys: []string{ledger.KeyText(governance.Public())},
	})
}

// addMember makes the next machine, with keys in store for every change to come.
func (c *cluster) addMember(association string, governance sign.PrivateKey) (*member, ledger.Node) {
	i := len(*c.machines.Load())
	name := fmt.Sprintf("node-%c", 'a'+i)
	var keys cosign.Keys
	for range 1 + changesOfSeed {
		keys = cosign.Keys{Log: append(keys.Log, newKey()), Cosigner: append(keys.Cosigner, newKey()), Statement: append(keys.Statement, newKey())}
	}
	node := ledger.Node{
		ID: name, Association: association, Incarnation: fmt.Sprintf("%016x", i+1), TLSKeySHA256: fmt.Sprintf("%064x", i+1),
		PeerAddress: name + ".example.org:7000", ClientAddress: name + ".example.org:8000", LogKey: ledger.KeyText(keys.Log[0].Public()),
		CosignerKey: ledger.KeyText(keys.Cosigner[0].Public()), StatementKey: ledger.KeyText(keys.Statement[0].Public()),
	}
	m := &member{
		cluster: c, name: name, id: must(consensus.ParseServerID(node.ServerID())), mode: consensus.ModeFound, random: c.random(name),
		keys: keys, association: association, governance: governance,
	}
	c.members = append(c.members, m)
	c.machines.Store(new(append(slices.Clone(*c.machines.Load()), m)))
	return m, node
}

func (c *cluster) newLedgerDisk() *storetest.Crashable {
	disk := storetest.NewCrashable()
	return must(disk, store.Create(ledgerFolder, c.genesisFile, disk.Options()))
}

// close lets time pass for raft's untracked goroutines, each of which waits for a timeout.
func (c *cluster) close() {
	c.printTotals()
	c.end()
	c.running.Wait()
	time.Sleep(time.Minute)
}

func (c *cluster) printTotals() {
	fmt.Fprintf(c.t.Output(), totalsFormat, c.lives.Load(), c.operations.Load(), c.faults.Load())
}

// random returns a generator that depends only on the seed and its purpose.
func (c *cluster) random(purpose ...any) *rand.Rand {
	return rand.New(rand.NewChaCha8(sha256.Sum256(fmt.Appendln(nil, c.seed, purpose))))
}

func (c *cluster) trace(format string, args ...any) {
	if c.ctx.Err() == nil {
		fmt.Fprintln(c.t.Output(), time.Now().Format("04:05.000"), fmt.Sprintf(format, args...))
	}
}

// violation fails the run and ends it. The text begins with the name of the check.
func (c *cluster) violation(format string, args ...any) {
	if !c.restores.excuses(c, fmt.Sprintf(format, args...)) {
		c.fail(format, args...)
	}
}

// fail is violation for a check that holds even after a node has forgotten what it acknowledged.
func (c *cluster) fail(format string, args ...any) {
	if c.ctx.Err() == nil {
		c.trace(violationPrefix+format, args...)
		c.t.Fail()
		c.end()
	}
}

// within waits for a condition, and reports whether it came true in time.
func (c *cluster) within(limit time.Duration, ok func() bool) bool {
	for deadline := time.Now().Add(limit); !ok(); {
		if time.Now().After(deadline) || !sleep(c.ctx, 10*time.Millisecond) {
			return false
		}
	}
	return true
}

// until demands that a condition comes true. Only the script's goroutine calls it.
func (c *cluster) until(what string, ok func() bool) {
	if !c.within(patience, ok) {
		for _, p := range c.serving() {
			c.trace("%v %q %q", p.replica.Status(), p.replica.NotReady(), p.cosigner.Alarms())
		}
		c.fail("recovery: no %s within %v", what, patience)
	}
	if c.t.Failed() {
		c.t.FailNow()
	}
}

// serving returns the processes that have started and not ended.
func (c *cluster) serving() (up []*process) {
	for _, m := range c.members {
		if p := m.serving(); p != nil {
			up = append(up, p)
		}
	}
	return up
}

// leader returns the node that leads in the highest term, or the first if none leads.
func (c *cluster) leader() *member {
	leader, highest := c.members[0], uint64(0)
	for _, p := range c.serving() {
		if term, ok := p.replica.Leading(); ok && term > highest {
			leader, highest = p.member, term
		}
	}
	return leader
}

func (c *cluster) others(than ...*member) []*member {
	return slices.DeleteFunc(slices.Clone(c.members), func(m *member) bool { return slices.Contains(than, m) })
}

// setLinks changes the links from some nodes to others, in that direction only.
func (c *cluster) setLinks(from, to []*member, link consensustest.Link) {
	for _, a := range from {
		for _, b := range to {
			c.network.SetLink(a.name, b.name, link)
		}
	}
}

// separate changes the links between some nodes and the rest, in both directions.
func (c *cluster) separate(link consensustest.Link, some ...*member) {
	c.setLinks(some, c.others(some...), link)
	c.setLinks(c.others(some...), some, link)
}

func newKey() sign.PrivateKey { return must(sign.GenerateKey(cryptorand.Reader)) }

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func upTo(r *rand.Rand, limit time.Duration) time.Duration {
	return time.Duration(r.Int64N(int64(limit)))
}

// must is for steps that no injected fault can make fail.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
