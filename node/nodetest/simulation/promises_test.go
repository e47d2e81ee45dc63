package simulation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/consensus/consensustest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// scenario runs a script on three nodes under load. All checks of the search apply too.
func scenario(t *testing.T, script func(*cluster)) {
	simulate(t, 1, 3, func(c *cluster) { c.underLoad(c.random("load"), time.Second, func() { script(c) }) })
}

func (c *cluster) atMost(what string, took, bound time.Duration) {
	if took > bound {
		c.violation("availability: %s took %v, the bound is %v", what, took, bound)
	}
}

// writeFor makes a write every second, none of which may take longer than bound, and
// returns how many terms have passed.
func (c *cluster) writeFor(length, bound time.Duration) (terms uint64) {
	before := c.term()
	for end := time.Now().Add(length); time.Now().Before(end) && sleep(c.ctx, time.Second); {
		c.atMost("a write", c.record(c.newStone()), bound)
	}
	return c.term() - before
}

func (c *cluster) term() (highest uint64) {
	for _, p := range c.serving() {
		highest = max(highest, p.replica.Status().RaftTerm)
	}
	return highest
}

func TestWritesResumeAfterLeaderKills(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	const kills = 200
	simulate(t, 1, 3, func(c *cluster) {
		r := c.random("kills")
		var took []time.Duration
		for kill := range kills {
			leader := c.leader()
			if kill%2 == 0 { // one follower's log is shorter, so it cannot win
				c.network.SetLink(leader.name, pick(r, c.others(leader)...).name, lossy)
				c.record(c.newStone())
			}
			release := leader.keepDown(errKilled)
			took = append(took, c.record(c.newStone()))
			c.heal()
			release()
			c.converge(c.members)
			sleep(c.ctx, upTo(r, time.Second))
		}
		c.recoverAndCheck()
		slices.Sort(took)
		c.trace("kill to next write: median %v, p95 %v, max %v", took[kills/2], took[kills*95/100], took[kills-1])
		c.atMost("the 95th percentile", took[kills*95/100], 1500*time.Millisecond)
		c.atMost("the slowest", took[kills-1], 10*time.Second)
	})
}

// The count covers the files of raft and of the ledger, while running and while starting.
func TestCrashAtTheNthWrite(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	simulate(t, 1, 3, func(c *cluster) {
		for n := range int64(200) {
			m := c.members[n/10%3]
			m.writesLeft.Store(n + 1)
			c.until("crash", func() bool {
				if m.serving() != nil {
					c.submit(c.leader(), c.newStone())
				}
				return m.writesLeft.Load() <= 0
			})
			if n%10 == 9 {
				c.recoverAndCheck()
			}
		}
	})
}

func TestPowerCutRightAfterAcknowledgement(t *testing.T) {
	suitetest.NeedLong(t)
	scenario(t, func(c *cluster) {
		for range 20 {
			c.record(c.newStone())
			for _, m := range c.members {
				m.kill(errPowerCut)
			}
		}
	})
}

// An orderly stop does not wait for the answers to raft's requests.
func TestLeaderStopsBesideASilentNode(t *testing.T) {
	scenario(t, func(c *cluster) {
		leader := c.leader()
		c.separate(cut, c.others(leader)[0])
		sleep(c.ctx, time.Second)
		p, began := leader.serving(), time.Now()
		p.terminate <- struct{}{}
		c.until("stop", func() bool { return !p.alive() })
		c.atMost("the stop", time.Since(began), 3*time.Second)
	})
}

func TestLeaderWithAFaultyDiskStops(t *testing.T) {
	suitetest.NeedLong(t)
	for name, fault := range map[string]struct {
		inject func(*process)
		stops  time.Duration
	}{
		"hangs":       {func(p *process) { p.diskHangs.Store(true) }, 6 * time.Second},
		"fsync fails": {func(p *process) { p.drive.SetSyncMode(consensustest.SyncFails) }, time.Second},
		"log full":    {func(p *process) { p.drive.Fill() }, time.Second},
		"ledger full": {func(p *process) { p.ledgerFull.Store(true) }, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			scenario(t, func(c *cluster) {
				p, began := c.leader().serving(), time.Now()
				p.quarantined.Store(true)
				p.faultyDisk.Store(true)
				fault.inject(p)
				c.submit(p.member, c.newStone())
				c.until("stop", func() bool { return !p.alive() })
				c.atMost("the stop", time.Since(began), fault.stops)
				c.record(c.newStone())
				c.atMost("the next write", time.Since(began), 15*time.Second)
			})
		})
	}
}

func TestFailedRestoreStopsTheNode(t *testing.T) {
	simulate(t, 1, 3, func(c *cluster) {
		p := c.others(c.leader())[0].serving()
		c.separate(lossy, p.member)
		for range c.trailingLogs + 2*c.pointerEntries {
			c.record(c.newStone())
		}
		p.faultyDisk.Store(true)
		p.ledgerFull.Store(true)
		c.network.Heal()
		c.until("stop", func() bool { return !p.alive() })
		if cause := context.Cause(p.ctx); !errors.Is(cause, syscall.ENOSPC) || !strings.Contains(cause.Error(), "pointer") {
			c.t.Errorf("the node ended with: %v", cause)
		}
		c.recoverAndCheck()
	})
}

func TestLostJournalFileNeedsANewServerID(t *testing.T) {
	scenario(t, func(c *cluster) {
		old := c.leader().serving()
		release := old.keepDown(errKilled)
		old.damaged.Store(true)
		old.withDisks(func() { old.member.drive.RemoveNewestFile() })
		release()
		c.until("restart", func() bool { return old.serving() != nil })
		if old.serving().id == old.id {
			c.t.Error("it runs under its old id")
		}
	})
}

func TestLastingFaults(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	const slowSync = 100 * time.Millisecond
	type nodes = []*member // the leader first
	for name, fault := range map[string]struct {
		inject func(*cluster, nodes)
		write  time.Duration
		terms  uint64
	}{
		"slow disk of a follower": {func(_ *cluster, m nodes) { m[1].logDelay.Store(int64(slowSync)) }, slowSync / 5, 0},
		"slow disk of the leader": {func(_ *cluster, m nodes) { m[0].logDelay.Store(int64(slowSync)) }, 5 * slowSync, 0},
		"cut to a follower":       {func(c *cluster, m nodes) { c.setLinks(m[:1], m[1:2], cut) }, time.Second, 0},
		"cut from a follower":     {func(c *cluster, m nodes) { c.setLinks(m[1:2], m[:1], cut) }, time.Second, 0},
		"leader hears nobody":     {func(c *cluster, m nodes) { c.setLinks(m[1:], m[:1], cut) }, 10 * time.Second, 5},
		"nobody hears the leader": {func(c *cluster, m nodes) { c.setLinks(m[:1], m[1:], cut) }, 10 * time.Second, 5},
		"bridge": {func(c *cluster, m nodes) {
			c.setLinks(m[:1], m[1:2], cut)
			c.setLinks(m[1:2], m[:1], cut)
		}, time.Second, 0},
		"50 to 300 ms round trips at 256 kbit": {func(c *cluster, m nodes) {
			c.setLinks(m, m, consensustest.Link{Delay: 25 * time.Millisecond, Jitter: 125 * time.Millisecond, BytesPerSecond: 32_000})
		}, 10 * time.Second, 5},
	} {
		t.Run(name, func(t *testing.T) {
			scenario(t, func(c *cluster) {
				fault.inject(c, append(nodes{c.leader()}, c.others(c.leader())...))
				if terms := c.writeFor(20*time.Second, fault.write); terms > fault.terms {
					c.t.Errorf("%d elections", terms)
				}
			})
		})
	}
}

// Each of five nodes reaches only its two neighbours, so each sees another majority.
func TestRing(t *testing.T) {
	suitetest.NeedLong(t)
	simulate(t, 1, 5, func(c *cluster) {
		c.underLoad(c.random("load"), time.Second, func() {
			for i := range c.members {
				c.setLinks(c.members[i:i+1], []*member{c.members[(i+2)%5], c.members[(i+3)%5]}, cut)
			}
			if terms := c.writeFor(20*time.Second, time.Second); terms > 0 {
				c.t.Errorf("%d elections", terms)
			}
		})
	})
}

// A leader whose links flap for ten minutes loses its office once and disturbs nobody again.
func TestFlappingLink(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	simulate(t, 1, 3, func(c *cluster) {
		r, flapping, terms := c.random("flaps"), c.leader(), uint64(0)
		c.underLoad(r, 20*time.Second, func() {
			for end := time.Now().Add(10 * time.Minute); time.Now().Before(end) && c.ctx.Err() == nil; {
				for _, link := range []consensustest.Link{cut, healthy} {
					c.separate(link, flapping)
					terms += c.writeFor(upTo(r, 5*time.Second), 10*time.Second)
				}
			}
		})
		if terms > 5 {
			c.t.Errorf("%d elections", terms)
		}
	})
}

func TestTwoRejoinsAtOnce(t *testing.T) {
	simulate(t, 1, 5, func(c *cluster) {
		c.underLoad(c.random("load"), time.Second, func() {
			followers := c.others(c.leader())
			followers[0].lose(lostEverything)
			followers[1].lose(lostRaftLog)
			c.writeFor(5*time.Second, time.Second)
		})
		if members := c.leader().serving().replica.Status().Members; len(members) != 5 {
			c.t.Errorf("the members are %v", members)
		}
	})
}

// However long the majority was away, every node can say within 10 s of its return what became
// of a write whose outcome was unknown, and the answer stands.
func TestUnknownOutcomeIsSettledInTenSeconds(t *testing.T) {
	simulate(t, 1, 3, func(c *cluster) {
		// A second is the worst: every node has just asked for votes in vain.
		for _, away := range []time.Duration{0, time.Second, 3 * time.Second, time.Minute} {
			for _, cut := range []func(leader *member){
				func(m *member) { c.separate(lossy, m) },                      // the others go on without the write
				func(m *member) { c.setLinks(c.others(m), c.members, lossy) }, // they store it, and nobody hears of that
			} {
				leader, event := c.leader(), c.newStone()
				cut(leader)
				if c.submit(leader, event) {
					c.violation("a write was acknowledged without a majority")
				}
				sleep(c.ctx, away)
				c.network.Heal()
				healed, answers := time.Now(), map[bool]int{}
				for _, m := range c.members {
					answers[c.isRecorded(m, event.ID())]++
				}
				c.atMost(fmt.Sprint("the answer after ", away), time.Since(healed), 10*time.Second)
				c.recoverAndCheck()
				if answers[leader.serving().hasFinal(event.ID())] != len(c.members) {
					c.violation("the answers %v did not stand", answers)
				}
			}
		}
	})
}

// isRecorded asks a node until it gives a linearizable answer.
func (c *cluster) isRecorded(m *member, event ledger.EventID) (found bool) {
	c.until("answer", func() bool {
		p := m.serving()
		if p == nil {
			return false
		}
		ctx, cancel := p.beginRequest()
		defer cancel()
		snapshot, err := p.replica.Read(ctx, nil)
		if err == nil {
			defer snapshot.Close()
			_, found, err = snapshot.Receipt(event)
		}
		return err == nil
	})
	return found
}
