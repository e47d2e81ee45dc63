package simulation

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/consensus/consensustest"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

var (
	healthy = consensustest.Link{}
	cut     = consensustest.Link{Cut: true}
	lossy   = consensustest.Link{LossPercent: 100}
)

// A fault lasts until its function returns, or to the end of the round.
type fault struct {
	name   string
	inject func(injection)
	// losesState marks faults of which a round has one at most: raft survives no more.
	losesState bool
}

var faults = []fault{
	{"crash", injection.crash, false},
	{"crash at disk writes", injection.crashAtWrites, false},
	{"crash of all at disk writes", injection.crashAllAtWrites, false},
	{"power cut at all nodes", injection.blackout, false},
	{"orderly restart", injection.restart, false},
	{"pause", injection.pause, false},
	{"clock jump", injection.jumpClock, false},
	{"slow disk", injection.slowDisk, false},
	{"failing disk", injection.failDisk, false},
	{"partition", injection.partition, false},
	{"one-way cuts", injection.cutOneWay, false},
	{"delay, loss and repeats", injection.disturbLinks, false},
	{"transfer with late answers", injection.transferWithLateAnswers, false},
	{"transfer to silent nodes", injection.transferToSilentNodes, false},
	{"shifting majority", injection.shiftMajority, false},
	{"deposed leader with a slow clock", injection.deposeWithSlowClock, false},
	{"rejoin", injection.rejoin, true},
	{"damaged file", injection.damageFile, true},
	{"lying disk", injection.lie, true},
}

// round injects up to four faults at overlapping times, while a change of members, if any, goes
// on. Then no node loses its state: one change at a time is what raft survives.
func (c *cluster) round(number int, change func()) {
	r := c.random("round", number)
	pause := pick[time.Duration](r, 30, 100, 200) * time.Millisecond * time.Duration(len(c.members))
	c.underLoad(r, pause, func() {
		var injections sync.WaitGroup
		count, losing := pick(r, 1, 1, 2, 3, 4), change != nil
		for range count {
			f, i := pick(r, faults...), injection{cluster: c, r: c.random(r.Uint64()), alone: count == 1 && change == nil}
			if f.losesState && losing {
				continue
			}
			losing = losing || f.losesState
			injections.Go(func() { i.run(f) })
		}
		if change != nil {
			var healing sync.WaitGroup
			defer healing.Wait()
			healing.Go(func() {
				injections.Wait()
				c.heal()
			})
			change()
		}
		injections.Wait()
		sleep(c.ctx, upTo(r, 500*time.Millisecond))
	})
}

// injection is one occurrence of a fault.
type injection struct {
	*cluster
	r      *rand.Rand
	victim *member // the leader half of the time
	alone  bool    // in its round, so bounds on time apply
}

func (i injection) run(f fault) {
	i.linger(time.Second)
	leader := i.leader()
	i.victim = pick(i.r, leader, pick(i.r, i.others(leader)...))
	i.faults.Add(1)
	i.trace("fault: %s (victim %s, leader %s)", f.name, i.victim.name, leader.name)
	f.inject(i)
}

func (i injection) linger(limit time.Duration) { sleep(i.ctx, upTo(i.r, limit)) }

func (i injection) crash() {
	defer i.victim.keepDown(pick(i.r, errKilled, errPowerCut))()
	i.linger(4 * time.Second)
}

// crashAtWrites strikes several times, and so also hits the recovery from a crash.
func (i injection) crashAtWrites() {
	for range 1 + i.r.IntN(6) {
		i.victim.writesLeft.Store(1 + i.r.Int64N(120))
		i.within(2*time.Second, func() bool { return i.victim.writesLeft.Load() <= 0 })
	}
}

func (i injection) crashAllAtWrites() {
	var all sync.WaitGroup
	for _, m := range i.members {
		all.Go(injection{cluster: i.cluster, r: i.random(i.r.Uint64()), victim: m}.crashAtWrites)
	}
	all.Wait()
}

func (i injection) blackout() {
	for _, m := range i.members {
		m.kill(errPowerCut)
	}
	i.linger(2 * time.Second)
}

func (i injection) restart() {
	p := i.victim.process.Load()
	select {
	case p.terminate <- struct{}{}:
	default:
	}
	if !i.within(patience, func() bool { return !p.alive() }) {
		i.violation("recovery: %s does not stop", p.name)
	}
}

// pause stays below the watchdog's limit, since the timers of a paused process run on here.
func (i injection) pause() {
	length := upTo(i.r, 3*time.Second)
	i.victim.process.Load().endpoint.Pause(length)
	sleep(i.ctx, length)
}

func (i injection) jumpClock() {
	i.victim.clockOffset.Store(int64(pick(i.r, -time.Hour, -40*time.Second, -3*time.Second, 3*time.Second, 20*time.Second, 40*time.Second)))
	i.linger(6 * time.Second)
}

func (i injection) slowDisk() {
	pick(i.r, &i.victim.logDelay, &i.victim.applyDelay).Store(int64(upTo(i.r, 800*time.Millisecond)))
	i.linger(3 * time.Second)
}

func (i injection) failDisk() {
	p := i.victim.process.Load()
	p.faultyDisk.Store(true)
	pick(i.r,
		p.drive.Fill,
		func() { p.ledgerFull.Store(true) },
		func() { p.drive.SetSyncMode(consensustest.SyncFails) },
		func() { p.diskHangs.Store(true) },
	)()
	i.within(6*time.Second, func() bool { return !p.alive() })
	i.linger(time.Second)
	i.victim.kill(errPowerCut) // takes what a failed fsync left in the page cache
}

func (i injection) partition() {
	side := []*member{i.victim, pick(i.r, i.members...)}
	i.separate(pick(i.r, cut, lossy), side...)
	i.linger(5 * time.Second)
	i.separate(healthy, side...)
}

func (i injection) cutOneWay() {
	for range 1 + i.r.IntN(2*len(i.members)) {
		i.network.SetLink(pick(i.r, i.members...).name, pick(i.r, i.members...).name, pick(i.r, cut, lossy))
	}
	i.linger(4 * time.Second)
}

func (i injection) disturbLinks() {
	i.setLinks(i.members, i.members, consensustest.Link{
		Jitter: pick[time.Duration](i.r, 5, 50, 300) * time.Millisecond, LossPercent: pick(i.r, 0, 2, 20), RepeatPercent: pick(i.r, 10, 50),
	})
	i.linger(4 * time.Second)
}

// transfer asks a node to hand leadership on, and does not wait.
func (c *cluster) transfer(from *member) {
	if p := from.serving(); p != nil {
		c.running.Go(func() { p.replica.HandOn(p.ctx) })
	}
}

// transferWithLateAnswers leaves a leader unaware for a while that it has a successor.
func (i injection) transferWithLateAnswers() {
	for range 3 {
		leader := i.leader()
		i.setLinks(i.others(leader), []*member{leader}, consensustest.Link{Delay: upTo(i.r, 450*time.Millisecond)})
		i.linger(100 * time.Millisecond)
		i.transfer(leader)
		i.within(time.Second, func() bool { return i.leader() != leader })
		i.submit(i.leader(), i.newStone())
		i.read(leader)
		i.separate(healthy, leader)
		i.linger(500 * time.Millisecond)
	}
}

// transferToSilentNodes cuts off a minority, which may include raft's choice of successor.
func (i injection) transferToSilentNodes() {
	const bound = 8 * time.Second // a call to a silent node takes ten
	// After a clock jump, nodes decline to lead until they have compared clocks again.
	calm := i.alone && !slices.ContainsFunc(i.serving(), func(p *process) bool { return len(p.cosigner.Alarms()) > 0 })
	leader := i.leader()
	i.separate(cut, i.others(leader)[:(len(i.members)-1)/2]...)
	i.transfer(leader)
	sleep(i.ctx, time.Millisecond)
	event := i.newStone()
	if !i.within(bound, func() bool { return i.submit(i.leader(), event) }) && calm {
		i.violation("availability: no write within %v of a transfer", bound)
	}
}

// shiftMajority has a leader with a slow disk commit with one half of its followers, lose
// its power, and come back with the other half.
func (i injection) shiftMajority() {
	leader := i.leader()
	followers, half := i.others(leader), len(i.members)/2
	i.separate(lossy, followers[half:]...)
	leader.logDelay.Store(int64(upTo(i.r, 2*time.Second)))
	i.linger(2 * time.Second)
	leader.kill(errPowerCut)
	leader.logDelay.Store(0)
	i.separate(healthy, leader)
	i.separate(lossy, followers[:half]...)
	sleep(i.ctx, 3*time.Second)
}

// deposeWithSlowClock cuts off two leaders in a row, the second before it has replicated
// anything. That one comes back with a clock by which it refuses the entries of the first.
func (i injection) deposeWithSlowClock() {
	first := i.leader()
	followers := i.others(first)
	for _, m := range followers {
		m.logDelay.Store(int64(30 * time.Millisecond))
	}
	i.separate(lossy, first)
	i.submit(first, i.newStone())
	var elected int
	if !i.within(3*time.Second, func() bool {
		elected = slices.IndexFunc(followers, (*member).elected)
		return elected >= 0
	}) {
		return
	}
	second := followers[elected]
	i.separate(healthy, first)
	i.separate(lossy, second)
	i.within(3*time.Second, func() bool { return i.submit(first, i.newStone()) })
	second.clockOffset.Store(int64(-time.Minute))
	i.separate(healthy, second)
	i.linger(3 * time.Second)
}

func (i injection) rejoin() {
	i.victim.lose(pick(i.r, lostRaftLog, lostEverything))
	i.linger(2 * time.Second)
	i.transfer(i.leader())
	i.linger(time.Second)
}

// damageFile ends with a restart, so that no damage stays hidden until a later round.
func (i injection) damageFile() {
	m := i.victim
	m.withDisks(func() {
		m.damaged.Store(true)
		pick(i.r, m.drive.FlipInJournal, m.drive.FlipInDatabase, func(*rand.Rand) { m.drive.RemoveNewestFile() })(i.r)
	})
	i.linger(pick(i.r, time.Millisecond, 2*time.Second))
	m.kill(errKilled)
}

// lie has one of a node's disks ignore syncs until a power cut. The node may not notice, and
// its vote could then undo a commit. So it stays down until the others have all entries.
func (i injection) lie() {
	m := i.victim
	var before *storetest.Crashable
	m.withDisks(func() {
		m.quarantined.Store(true)
		m.damaged.Store(true)
		if i.r.IntN(2) == 0 {
			m.drive.SetSyncMode(consensustest.SyncLies)
		} else {
			before = m.disk.Crash()
		}
	})
	i.linger(time.Second)
	m.kill(errPowerCut)
	m.withDisks(func() {
		m.drive.SetSyncMode(consensustest.SyncWorks)
		if before != nil {
			m.disk = before
			m.signedSize.Store(0)
		}
	})
}
