package simulation

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/consensus/consensustest"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// From firstRestoreSeed on, every tenth seed puts one node's disks back to older images.
const firstRestoreSeed = 2_000_010

func restoresImages(seed uint64) bool { return seed >= firstRestoreSeed && seed%10 == 0 }

// restores is the state of a run in which a node forgets. Raft assumes that no node does, so entries that were
// only committed may be lost. What must still hold is that no two histories become final.
type restores struct {
	operatorsWait atomic.Bool // nobody ends a wait for a peer
	forgetful     atomic.Bool // a node was restored, and the cluster has not passed its checks since
	brokeRaft     atomic.Bool // one of raft's promises has failed because of that
	expectsFork   atomic.Bool // two final histories end the run without failing it
	forked        atomic.Bool
}

// excuses reports whether a restored node explains a violation.
func (r *restores) excuses(c *cluster, violation string) bool {
	if !r.forgetful.Load() {
		return false
	}
	if !r.brokeRaft.Swap(true) {
		c.trace("after the restore: %s", violation)
	}
	return true
}

// finalHistory is the longest ledger that a quorum has signed.
type finalHistory struct {
	mu      sync.Mutex
	entries [][]byte
}

// noteFinal checks a note that a leader has gathered a quorum for, against all earlier ones.
func (c *cluster) noteFinal(leader *process, raw []byte) {
	size := must(checkpoint.ParseNote(raw)).Size
	snapshot := leader.store.Snapshot()
	defer snapshot.Close()
	c.finals.mu.Lock()
	defer c.finals.mu.Unlock()
	if !leader.alive() {
		return
	}
	// Entries are chained by their hashes, so the last entry that both histories have speaks for all before it.
	known := uint64(len(c.finals.entries))
	if last := min(size, known); last > 0 && !bytes.Equal(must(snapshot.Entry(last-1)), c.finals.entries[last-1]) {
		c.restores.forked.Store(true)
		c.restores.brokeRaft.Store(true)
		if !c.restores.expectsFork.Load() {
			c.fail("final stays final: %s has a quorum for %d entries, of another history than the %d that were final", leader.name, size, known)
		}
		return
	}
	for index := known; index < size; index++ {
		c.finals.entries = append(c.finals.entries, bytes.Clone(must(snapshot.Entry(index))))
	}
}

// image is a copy of a node's disks.
type image struct {
	drive *consensustest.Drive
	disk  *storetest.Crashable
}

func (m *member) takeImage() (taken image) {
	m.withDisks(func() { taken.drive = m.drive.Image(func() { taken.disk = m.disk.Crash() }) })
	return taken
}

// restore ends the node's life, and has the next one begin with older disks.
func (m *member) restore(old image) {
	defer m.keepDown(errPowerCut)()
	m.withDisks(func() {
		m.cluster.restores.forgetful.Store(true)
		m.drive, m.disk = old.drive, old.disk
		m.signedSize.Store(0)
		m.damaged.Store(true)
	})
	m.cluster.trace("%s goes back to its image", m.name)
}

// restoreImages runs rounds in which one node goes back to an older image, mixed with outages. It ends early if a round
// has cost committed entries, because the nodes then disagree until their operators act.
func (c *cluster) restoreImages(operatorsWait bool) {
	c.restores.operatorsWait.Store(operatorsWait)
	outages := slices.DeleteFunc(slices.Clone(faults), func(f fault) bool { return f.losesState })
	for round := range roundsOfSeed {
		r := c.random("restore", round)
		c.withClients(r, 100*time.Millisecond*time.Duration(len(c.members)), func() {
			var injections sync.WaitGroup
			all := []fault{{name: "disk goes back to an older image", inject: injection.goBackToImage}}
			for range pick(r, 0, 0, 1, 2) {
				all = append(all, pick(r, outages...))
			}
			for _, f := range all {
				i := injection{cluster: c, r: c.random(r.Uint64())}
				injections.Go(func() { i.run(f) })
			}
			injections.Wait()
			c.heal()
			sleep(c.ctx, 3*time.Second) // in which a second history could become final
		})
		if !c.checkAfterRestore() {
			return
		}
	}
}

// checkAfterRestore is recoverAndCheck for a cluster that may have lost committed entries. It reports whether it has not.
func (c *cluster) checkAfterRestore() bool {
	event := c.newStone()
	c.until("final write on every node", func() bool {
		c.submit(c.leader(), event)
		isFinalEverywhere := !slices.ContainsFunc(c.members, func(m *member) bool {
			p := m.serving()
			return p == nil || !p.hasFinal(event.ID())
		})
		return isFinalEverywhere || c.restores.brokeRaft.Load()
	})
	if !c.restores.brokeRaft.Load() {
		c.recoverAndCheck()
	}
	if c.restores.brokeRaft.Load() {
		return false
	}
	c.restores.forgetful.Store(false)
	return true
}

// goBackToImage takes an image of the victim, and restores it later. Usually a minority misses what the victim
// acknowledges meanwhile, and the nodes that do not miss it are away at some time after the restore.
func (i injection) goBackToImage() {
	old := i.victim.takeImage()
	others := i.others(i.victim)
	i.r.Shuffle(len(others), func(a, b int) { others[a], others[b] = others[b], others[a] })
	laggards, signers := others[:len(others)/2], others[len(others)/2:]

	bringBackLaggards := i.takeAway(laggards)
	i.linger(pick(i.r, 100*time.Millisecond, time.Second, 4*time.Second))
	switch i.r.IntN(3) {
	case 0: // the signers are away from before the restore
		defer i.takeAway(signers)()
		i.victim.restore(old)
		bringBackLaggards()
	case 1: // the signers go away after they may have answered the restored node
		i.victim.restore(old)
		bringBackLaggards()
		i.linger(600 * time.Millisecond)
		defer i.takeAway(signers)()
	case 2: // the signers lose power first, and with it what they had not stored
		i.victim.restore(old)
		for _, m := range signers {
			m.kill(errPowerCut)
		}
		bringBackLaggards()
		i.linger(time.Second)
		defer i.takeAway(signers)()
	}
	i.linger(6 * time.Second)
}

// takeAway stops nodes or cuts them off, until the returned function is called.
func (i injection) takeAway(members []*member) (bringBack func()) {
	if i.r.IntN(2) == 0 {
		i.separate(cut, members...)
		return func() { i.separate(healthy, members...) }
	}
	var releases []func()
	for _, m := range members {
		releases = append(releases, m.keepDown(pick(i.r, errKilled, errPowerCut)))
	}
	return func() {
		for _, release := range releases {
			release()
		}
	}
}

// TestRestoredSigners has some nodes make an entry final while the rest are down, and then restores signers from
// older images. The last case pins the limit that docs/reference/guarantees.md admits.
func TestRestoredSigners(t *testing.T) {
	suitetest.NeedLong(t)
	for _, test := range []struct {
		waits    bool
		restored int
		forks    bool
	}{
		{waits: false, restored: 1, forks: true},
		{waits: true, restored: 1, forks: false},
		{waits: true, restored: 2, forks: true},
	} {
		t.Run(fmt.Sprintf("%+v", test), func(t *testing.T) {
			simulate(t, 1, 3, func(c *cluster) {
				c.restores.operatorsWait.Store(test.waits)
				c.restores.expectsFork.Store(true)
				signers, laggard := c.members[:2], c.members[2]
				images := []image{signers[0].takeImage(), signers[1].takeImage()}

				bringBackLaggard := laggard.keepDown(errKilled)
				c.converge(signers)
				var bringBackSigners []func()
				for _, m := range signers {
					bringBackSigners = append(bringBackSigners, m.keepDown(errPowerCut))
				}
				for i, m := range signers[:test.restored] {
					m.restore(images[i])
					bringBackSigners[i]()
				}
				bringBackLaggard()

				event := c.newStone()
				forked := c.within(time.Minute, func() bool {
					c.submit(c.leader(), event)
					return c.restores.forked.Load()
				})
				if forked != test.forks {
					t.Errorf("two final histories: %t", forked)
				}
				if !forked { // the peer that remembers unmasks the restored node, which rejoins
					bringBackSigners[1]()
					c.restores.forgetful.Store(false)
					c.recoverAndCheck()
				}
			})
		})
	}
}
