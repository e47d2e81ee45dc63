package cosign

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

const year = 365 * 24 * time.Hour

// skew gives a node that has not run yet a clock whose error the test can set.
func (n *testNode) skew(offset time.Duration) *atomic.Int64 {
	wrongBy := new(atomic.Int64)
	wrongBy.Store(int64(offset))
	n.clock = func() time.Time { return time.Now().Add(time.Duration(wrongBy.Load())) }
	n.start(Config{})
	return wrongBy
}

// wantDatedNow has the leader ask a node for a signature, and demands that its date is about right.
func wantDatedNow(t *testing.T, w *world, n *testNode) {
	t.Helper()
	w.grow(w.nodes...)
	size, root := n.Head()
	if refusal := n.cosigner.Cosign(t.Context(), "node-0", asking(w, "node-0", size, root)).Refusal; refusal != "" {
		t.Fatal(refusal)
	}
	if off := time.Until(time.Unix(int64(cosignedAt(t, n)), 0)); off > clockOffMax || off < -time.Second {
		t.Errorf("the signature is dated %v from now", off)
	}
}

func TestWrongClockDatesNoSignature(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	for name, story := range map[string]func(t *testing.T, w *world, n *testNode){
		"ahead from the start": func(t *testing.T, w *world, n *testNode) {
			wrongBy := n.skew(year)
			must(t, n.cosigner.Recall(t.Context()))
			wantDatedNow(t, w, n)
			wrongBy.Store(0)
			pass(time.Minute)
			wantDatedNow(t, w, n)
		},
		"a jump between two comparisons": func(t *testing.T, w *world, n *testNode) {
			wrongBy := n.skew(0)
			must(t, n.cosigner.Recall(t.Context()))
			wrongBy.Store(int64(year))
			wantDatedNow(t, w, n)
		},
		"a jump while no peer answers": func(t *testing.T, w *world, n *testNode) {
			wrongBy := n.skew(0)
			w.run(n)
			w.cutOff(n, true)
			pass(time.Hour)
			wrongBy.Store(int64(year))
			w.cutOff(n, false)
			pass(2 * repeatPeriod) // after one period, the next question is only just due
			wantDatedNow(t, w, n)
		},
		"one peer is behind": func(t *testing.T, w *world, n *testNode) {
			w.nodes[2].skew(-year)
			w.run(n)
			wantDatedNow(t, w, n)
		},
		"the only peer that still answers is behind": func(t *testing.T, w *world, n *testNode) {
			w.nodes[0].skew(-year)
			w.run(n)
			w.cutOff(w.nodes[2], true)
			pass(time.Hour)
			wantDatedNow(t, w, n)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, 3, 2)
				defer w.close()
				story(t, w, w.nodes[1])
			})
		})
	}
}

func (w *world) cutOff(n *testNode, isCut bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut[n.id] = isCut
}

// A promise with a past deadline convicts its node, and one from the future accuses the leader of backdating.
func TestWrongClockPromisesNothing(t *testing.T) {
	for _, offset := range []time.Duration{-year, year} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, 3, 2)
			defer w.close()
			wrongBy := w.nodes[1].skew(offset)
			w.run(w.nodes...)
			if w.nodes[1].cosigner.Promise(ledger.EventID{1}) != nil {
				t.Errorf("a promise by a clock that is off by %v", offset)
			}
			wrongBy.Store(0)
			for _, n := range w.nodes {
				if n.cosigner.Promise(ledger.EventID{1}) == nil {
					t.Errorf("%s promises nothing, although its clock is right", n.id)
				}
			}
		})
	}
}

func TestClockAlarmEndsWhenItsNodeLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3, 2)
		staying, leaving := w.nodes[0], w.nodes[2]
		leaving.clock = func() time.Time { return time.Now().Add(time.Hour) }
		leaving.start(Config{})
		members := &changingMembers{}
		members.Store(&rules.PolicyState{InForce: w.genesis.Policy()})
		staying.start(Config{Members: members})
		w.run(w.nodes...)
		defer w.close()
		hasAlarm := func() bool {
			return slices.ContainsFunc(staying.cosigner.Alarms(), func(alarm string) bool { return strings.HasPrefix(alarm, AlarmClock) })
		}
		until(t, hasAlarm)

		remaining := w.genesis.Policy()
		remaining.Nodes = remaining.Nodes[:2]
		members.Store(&rules.PolicyState{InForce: remaining})
		until(t, func() bool { return !hasAlarm() })
	})
}

type changingMembers struct {
	atomic.Pointer[rules.PolicyState]
}

func (m *changingMembers) State() rules.PolicyState { return *m.Load() }

// A node that wakes after five minutes may have been replaced by a copy, which has cosigned larger heads since.
func TestSilenceHoldsBackTheDate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3, 2)
		defer w.close()
		n := w.nodes[0]
		members := &changingMembers{}
		members.Store(&rules.PolicyState{InForce: w.genesis.Policy()})
		n.start(Config{Members: members})
		must(t, n.cosigner.Recall(t.Context()))
		answered := time.Now()
		wantDate := func(when string, want time.Time) {
			t.Helper()
			_, err := n.cosigner.signAlone(n.Head())
			must(t, err)
			if got := cosignedAt(t, n); got != uint64(want.Unix()) {
				t.Errorf("%s: dated %d, expected %d", when, got, want.Unix())
			}
		}

		w.cutOff(n, true)
		pass(5 * time.Minute)
		wantDate("while no peer answers", answered.Add(10*time.Second))

		alone := w.genesis.Policy()
		alone.Nodes, alone.Quorum = alone.Nodes[:1], 1
		members.Store(&rules.PolicyState{InForce: alone})
		wantDate("once the ledger has only this node", time.Now())
	})
}

func TestWokenNodeHearsOfItsCopyBeforeItSigns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 4, 3) // these quorums need no comparison of heads
		defer w.close()
		frozen := w.nodes[0]
		must(t, frozen.cosigner.Recall(t.Context()))
		pass(5 * time.Minute)
		w.grow(w.nodes[1:]...)
		w.nodes[1].cosigner.notes.remember(frozen.id, parsed(asking(w, frozen.id, 2, rootAt(t, w.nodes[1], 2))))
		if _, err := frozen.cosigner.signAlone(frozen.Head()); !errors.Is(err, errNotSigning) {
			t.Errorf("signing the outdated head: %v", err)
		}
	})
}
