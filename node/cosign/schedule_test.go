package cosign

import (
	"bytes"
	"context"
	"math"
	"testing"
	"testing/synctest"
	"time"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// inFinalWorld runs a test on three nodes whose first regular round has just ended.
func inFinalWorld(t *testing.T, test func(*testing.T, *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3, 2)
		w.run(w.nodes...)
		defer w.close()
		untilFinal(t, w.nodes[0], 1)
		test(t, w)
	})
}

func TestWhoeverWaitsIsServedAtOnce(t *testing.T) {
	inFinalWorld(t, func(t *testing.T, w *world) {
		for size := uint64(2); size < 20; size++ {
			w.grow(w.nodes[:2]...) // the third node is behind, and costs at most one pause
			at := w.nodes[size%2]  // the leader and a follower in turn
			at.cosigner.Want(size)
			limit := leadPoll
			if size == 2 { // it may have been the quickest until now
				limit += sparePause
			}
			if took := untilFinal(t, at, size); took >= limit {
				t.Fatalf("size %d was final at %s after %v of virtual time", size, at.id, took)
			}
		}
		w.nodes[2].apply()
		pass(2 * roundPeriod)
		if _, signed := w.nodes[2].state(); signed.Size != 19 {
			t.Errorf("the node that was behind has signed size %d, not the last one", signed.Size)
		}
		before := w.asked()
		pass(time.Minute)
		if asked := w.asked() - before; asked > 0 {
			t.Errorf("%d questions on a quiet ledger", asked)
		}
	})
}

func TestWhoSignedIsToldThatTheNoteIsCommitted(t *testing.T) {
	inFinalWorld(t, func(t *testing.T, w *world) {
		leader, follower := w.nodes[0], w.nodes[1]
		w.setCut(w.nodes[2].id, true)
		w.grow(leader, follower)
		leader.cosigner.Want(2)
		untilFinal(t, leader, 2)
		pass(leadPoll)
		if told := follower.toldFinal.Load(); told != 2 {
			t.Errorf("the leader's last call came when size %d was final, expected 2", told)
		}
	})
}

func TestWantingTheImpossibleCostsLittle(t *testing.T) {
	inFinalWorld(t, func(t *testing.T, w *world) {
		before := w.asked()
		w.nodes[0].cosigner.Want(math.MaxUint64)
		pass(time.Minute)
		if asked := w.asked() - before; asked > 0 {
			t.Errorf("%d questions for a size that the ledger does not have", asked)
		}
		for _, n := range w.nodes[1:] {
			n.mu.Lock()
			n.catching = true
			n.mu.Unlock()
		}
		w.grow(w.nodes...)
		w.nodes[0].cosigner.Want(2)
		pass(10 * retryPause)
		if rounds := (w.asked() - before) / 2; rounds < 2 || rounds > 11 {
			t.Errorf("%d rounds without a quorum in ten pauses", rounds)
		}
	})
}

// A node that comes back with an old folder must hear what it signed, also from a follower
// whose last final note was made without it.
func TestFollowerRemembersWhoSigned(t *testing.T) {
	inFinalWorld(t, func(t *testing.T, w *world) {
		follower, gone := w.nodes[1], w.nodes[2]
		w.grow(w.nodes...)
		untilFinal(t, follower, 2)
		w.setCut(gone.id, true)
		w.grow(w.nodes[:2]...)
		untilFinal(t, follower, 3)
		if yours := follower.heads(gone.id).Yours; yours == nil || parsed(yours).Size != 2 {
			t.Errorf("it signed size 2, and is told %q", yours)
		}
	})
}

func TestOnlyTheLeaderHasANodePrepareItsOwnHead(t *testing.T) {
	inFinalWorld(t, func(t *testing.T, w *world) {
		follower := w.nodes[1]
		w.grow(follower)
		own := follower.cosigner.OwnNote()
		for _, c := range []struct {
			caller       string
			size, stored uint64
		}{{"node-2", 2, 1}, {"node-0", 0, 1}, {"node-0", 3, 1}, {"node-0", math.MaxUint64, 1}, {"node-0", 2, 2}, {"node-0", 1, 2}} {
			follower.cosigner.PrepareCosign(c.caller, c.size, rootAt(t, follower, min(max(c.size, 1), 2)))
			if _, signed := follower.state(); signed.Size != c.stored || signed.Root != rootAt(t, follower, c.stored) {
				t.Errorf("%s announced size %d: stored is %v, expected its own head of size %d", c.caller, c.size, signed, c.stored)
			}
		}
		if !bytes.Equal(follower.cosigner.OwnNote(), own) {
			t.Error("it signed without being asked")
		}
	})
}

// One round trip commits a write, two cosign it, and one replicates the note. No other round may get in between.
// Now and then, a signer first waits for the regular question that is in flight to a peer.
func TestFinalWriteTakesFourRoundTrips(t *testing.T) {
	const roundTrip = 160 * time.Millisecond
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3, 2)
		w.replicating = func(uint64) { pass(roundTrip) }
		w.bend = func(_, _ string, note []byte) []byte {
			pass(roundTrip)
			return note
		}
		w.onHeads(func(_ context.Context, _, _ string, deliver deliverHeads) (*custodyv1.HeadsResponse, error) {
			pass(roundTrip)
			return deliver()
		})
		w.run(w.nodes...)
		defer w.close()
		leader := w.nodes[0]
		untilFinal(t, leader, 1)
		const writes = 18
		var delayed int
		for size := uint64(2); size < 2+writes; size++ {
			pass(roundTrip)
			w.grow(w.nodes...)
			leader.cosigner.Want(size)
			took := roundTrip + untilFinal(t, leader, size)
			if took > roundTrip*51/10 {
				t.Errorf("size %d was final after %v of virtual time", size, took)
			}
			if took > roundTrip*41/10 {
				delayed++
			}
		}
		if delayed > writes/6 {
			t.Errorf("%d of %d writes took more than four round trips", delayed, writes)
		}
	})
}
