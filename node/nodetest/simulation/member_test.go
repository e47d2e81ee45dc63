package simulation

import (
	"context"
	cryptorand "crypto/rand"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/consensus/consensustest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// member is one node across its lives: its disks, its clock and its operator.
type member struct {
	cluster *cluster
	name    string
	keys    cosign.Keys
	process atomic.Pointer[process] // the latest life

	association string
	governance  sign.PrivateKey
	keysUsed    int         // which set of keys the ledger has
	old         atomic.Bool // its next life knows only rules version 1

	clockOffset atomic.Int64  // a time.Duration
	logDelay    atomic.Int64  // a time.Duration, added to each write of raft
	applyDelay  atomic.Int64  // a time.Duration, added to each apply
	writesLeft  atomic.Int64  // if positive, the process dies at that disk write
	holds       atomic.Int32  // while positive, it is not restarted
	quarantined atomic.Bool   // it is not restarted until the others have recovered
	damaged     atomic.Bool   // so it may report lost state
	joining     atomic.Bool   // it has no vote yet
	signedSize  atomic.Uint64 // of the last head that it signed

	mu     sync.Mutex // held while a life begins or ends
	random *rand.Rand
	id     consensus.ServerID
	mode   consensus.Mode
	drive  *consensustest.Drive
	disk   *storetest.Crashable
	loss   loss // to be repaired before the next life
}

// loss is what a node has to rejoin without.
type loss int

const (
	lostNothing loss = iota
	lostRaftLog
	lostEverything
)

// supervise restarts the node whenever it has ended.
func (m *member) supervise() {
	c := m.cluster
	r := c.random(m.name, "supervisor")
	for sleep(c.ctx, upTo(r, 300*time.Millisecond)) {
		if p := m.newLife(); p != nil {
			c.running.Go(p.run)
			<-p.ctx.Done()
		}
	}
}

// newLife returns nil while the node is kept down.
func (m *member) newLife() *process {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.holds.Load() > 0 || m.quarantined.Load() {
		return nil
	}
	if m.loss != lostNothing {
		m.reincarnate()
	}
	c := m.cluster
	p := &process{member: m, oldProgram: m.old.Load(), id: m.id, mode: m.mode, drive: m.drive, disk: m.disk, terminate: make(chan struct{}, 1)}
	p.ctx, p.cancel = context.WithCancelCause(c.ctx)
	p.endpoint = c.network.Attach(p.ctx, p.id)
	m.process.Store(p)
	c.lives.Add(1)
	c.trace("%s starts", p.id)
	return p
}

// reincarnate does what `custodyd rejoin` does. The caller holds mu.
func (m *member) reincarnate() {
	m.id, m.mode = must(consensus.NewServerID(m.name, cryptorand.Reader)), consensus.ModeRejoin
	m.drive = consensustest.NewDrive(m.cluster.journalFileBytes)
	if m.loss == lostEverything {
		m.disk = m.cluster.newLedgerDisk()
		m.signedSize.Store(0)
	}
	m.loss = lostNothing
	m.damaged.Store(false)
	m.joining.Store(true)
}

// withDisks changes the node's disks while no life begins or ends.
func (m *member) withDisks(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

// serving returns the node's process if it has started and not ended.
func (m *member) serving() *process {
	if p := m.process.Load(); p != nil && p.started.Load() && p.alive() {
		return p
	}
	return nil
}

// elected reports whether the node takes itself for the leader, ready or not.
func (m *member) elected() bool {
	p := m.serving()
	return p != nil && p.replica.Leader() == m.name
}

func (m *member) now() time.Time { return time.Now().Add(time.Duration(m.clockOffset.Load())) }

func (m *member) kill(cause error) { m.process.Load().die(cause) }

// keepDown ends the node's life. The next one begins after release.
func (m *member) keepDown(cause error) (release func()) {
	m.withDisks(func() { m.holds.Add(1) })
	m.kill(cause)
	return func() { m.holds.Add(-1) }
}

// lose ends the node's life and has it rejoin.
func (m *member) lose(what loss) {
	defer m.keepDown(errKilled)()
	m.withDisks(func() { m.loss = what })
}

// heal ends the faults of the node's machine. A process with a faulty disk is restarted.
func (m *member) heal() {
	for _, fault := range []*atomic.Int64{&m.clockOffset, &m.logDelay, &m.applyDelay, &m.writesLeft} {
		fault.Store(0)
	}
	if p := m.process.Load(); p != nil && p.faultyDisk.Load() {
		p.die(errKilled)
	}
}
