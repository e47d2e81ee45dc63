package simulation

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/consensus/consensustest"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/replica/roster"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

const (
	ledgerFolder = "ledger"
	// syncTime is how long a healthy disk takes.
	syncTime = 500 * time.Microsecond
	// operatorPause is the time between two looks of a node's operator.
	operatorPause = 500 * time.Millisecond
)

// The ways in which a life is ended from outside. Only a power cut loses the page cache.
var (
	errKilled   = errors.New("killed")
	errPowerCut = errors.New("power cut")
	errStopped  = errors.New("stopped in order")
)

// process is one life of a node. Goroutines cannot be killed, so after its death they wind
// down unheard: the next life has copies of the disks, and nothing they say counts.
type process struct {
	*member
	id        consensus.ServerID
	mode      consensus.Mode
	drive     *consensustest.Drive
	disk      *storetest.Crashable
	endpoint  *consensustest.Endpoint
	ctx       context.Context // ends at its death, with the cause
	cancel    context.CancelCauseFunc
	terminate chan struct{} // capacity 1: SIGTERM

	faultyDisk atomic.Bool // so it may end with a disk's error
	ledgerFull atomic.Bool
	diskHangs  atomic.Bool

	oldProgram bool
	roster     *roster.Roster
	store      *store.Store
	cosigner   *cosign.Cosigner
	listening  atomic.Bool // store and cosigner are set
	replica    *replica.Replica
	started    atomic.Bool // replica is set
}

func (p *process) alive() bool { return p.ctx.Err() == nil }

func (p *process) run() {
	if err := p.start(); err != nil {
		p.fatal(err)
	} else if p.joining.Load() {
		p.cluster.running.Go(p.join)
	}
	select {
	case <-p.ctx.Done():
	case <-p.terminate:
	}
	if p.cosigner != nil {
		p.cosigner.Close()
	}
	if p.replica != nil {
		if err := p.replica.Close(); err != nil {
			p.fatal(err)
		}
	}
	p.die(errStopped)
	if p.store != nil {
		time.Sleep(2 * time.Minute) // until no call reads it any more
		p.store.Close()
	}
}

// start has the order of a real node's start.
func (p *process) start() (err error) {
	options := p.disk.WatchedOptions(p.countWrite)
	options.MemTableBytes, options.CacheBytes, options.Fatal = 256<<10, 1<<20, p.fatal
	if p.store, err = store.Open(ledgerFolder, options); err != nil {
		return err
	}
	if head, _ := p.store.SignedHead(); head.Size < p.signedSize.Load() {
		p.violation("signed heads", fmt.Errorf("it signed size %d and remembers %d", p.signedSize.Load(), head.Size))
	}
	p.roster = roster.New(p.store)
	var governing replica.Governing
	if changesMembers(p.cluster.seed) && !p.oldProgram {
		governing = peers{p}
		p.pin(p.roster.Nodes(p.now()))
	}
	if err := p.startCosigner(); err != nil {
		return err
	}
	p.replica, err = replica.Start(replica.Config{
		Server: p.id, Mode: p.mode, Store: p.store, Peers: peers{p}, Statement: p.keys.Statement, Governing: governing, Roster: p.roster,
		MayLead: p.cosigner.MayLead, ConfirmedTime: p.cosigner.ConfirmedTime, Clock: p.now, Fatal: p.fatal, Logger: p.logger(),
	}.Adapt(p.adapt))
	if err != nil {
		return err
	}
	p.started.Store(true)
	p.cosigner.Run()
	if governing != nil {
		p.cluster.running.Go(p.followRoster)
	}
	return nil
}

func (p *process) startCosigner() (err error) {
	p.cosigner, err = cosign.New(cosign.Config{
		Node: p.name, Server: p.id.String(), LedgerID: p.store.LedgerID(), Genesis: p.cluster.genesis, GenesisFile: p.cluster.genesisFile,
		Keys: p.keys, Ledger: cosignedLedger{p.store, p}, Peers: peers{p}, Snapshot: p.store.Snapshot, Members: p.roster,
		Rejoining: p.joining.Load(), Stop: p.fatal, Clock: p.now, Logger: p.logger(),
		Keep: func(name string, _ []byte) (bool, error) {
			p.violation("signed heads", fmt.Errorf("it has evidence against an honest node: %s", name))
			return true, nil
		},
	})
	if err != nil {
		return err
	}
	p.listening.Store(true)
	p.cluster.running.Go(p.attendWaits)
	return p.cosigner.Recall(p.ctx)
}

// attendWaits is an operator who soon ends each wait for a peer, unless the run has patient operators.
func (p *process) attendWaits() {
	for sleep(p.ctx, operatorPause) {
		if p.cluster.restores.operatorsWait.Load() {
			continue
		}
		for _, peer := range slices.Concat(p.cosigner.WaitsFor(), p.cosigner.SigningWaitsFor()) {
			if _, err := p.cosigner.StopWaiting(peer); err != nil {
				p.fatal(err)
			}
		}
	}
}

func (p *process) adapt(config consensus.Config) consensus.Config {
	config.PointerEntries, config.TrailingLogs = p.cluster.pointerEntries, p.cluster.trailingLogs
	watched := watchedLedger{config.Ledger, config.Machine, p}
	config.Ledger, config.Machine = watched, watched
	return p.drive.Substitute(config, p.endpoint, consensustest.Hooks{
		Write:  p.countWrite,
		Wait:   p.waitForDisk,
		Forgot: func(err error) { p.violation("durable log", err) },
	})
}

func (p *process) logger() *slog.Logger {
	if !*logs {
		return nil
	}
	return slog.New(slog.NewTextHandler(p.cluster.t.Output(), nil)).With("node", p.name)
}

// join asks every node in turn to take this server in. If the answer is lost, the server
// may be elected before it hears of its vote.
func (p *process) join() {
	for sleep(p.ctx, 200*time.Millisecond) {
		for _, other := range p.roster.State().InForce.Nodes {
			if p.elected() || other.ID != p.name && (peers{p}).rejoin(other.ID) == nil {
				p.joining.Store(false)
				return
			}
		}
	}
}

// wait blocks for a disk's delay, or to the end of a pause.
func (p *process) wait(delay time.Duration) { sleep(p.ctx, max(delay, p.endpoint.Paused())) }

func (p *process) waitForDisk() {
	if p.diskHangs.Load() {
		<-p.ctx.Done()
	}
	p.wait(syncTime + time.Duration(p.logDelay.Load()))
}

func (p *process) countWrite() {
	if p.alive() && p.writesLeft.Add(-1) == 0 {
		var cause error
		p.withDisks(func() { cause = pick(p.random, errKilled, errPowerCut, errPowerCut) })
		p.die(cause)
	}
}

// die ends the life at this instant, and leaves its disks to the next one.
func (p *process) die(cause error) {
	m := p.member
	m.mu.Lock()
	defer m.mu.Unlock()
	if !p.alive() {
		return
	}
	m.cluster.trace("%s ends: %v", m.name, cause)
	survivingPercent := 100
	switch {
	case cause == errPowerCut:
		survivingPercent = pick(m.random, 0, 0, 50, 100)
	case errors.Is(cause, cosign.ErrRolledBack):
		m.loss = lostEverything
	case errors.Is(cause, consensus.ErrStateLost):
		m.loss = pick(m.random, lostRaftLog, lostEverything)
	}
	m.drive = p.drive.Crash(cause == errPowerCut, m.random, func() {
		p.cancel(cause)
		m.disk = p.disk.CrashPartly(survivingPercent, m.random)
	})
}

// fatal ends a process that asks for it. That is a violation unless a fault explains it.
func (p *process) fatal(err error) {
	explained := p.faultyDisk.Load()
	switch {
	case errors.Is(err, consensus.ErrDiverged), errors.Is(err, cosign.ErrForked):
		explained = false
	case errors.Is(err, consensus.ErrStateLost), errors.Is(err, cosign.ErrRolledBack):
		explained = p.damaged.Load()
	case errors.Is(err, consensus.ErrRestartNeeded):
		explained = true
	}
	if !explained {
		p.violation("needless stop", err)
	}
	p.die(err)
}

func (p *process) violation(check string, err error) {
	if p.alive() {
		p.cluster.violation("%s: %s: %v", check, p.name, err)
	}
}
