package cosign

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const roundTrip = 80 * time.Millisecond

// travel delivers a question at the end of a delay, unless the question ends first.
func travel(ctx context.Context, delay time.Duration, deliver deliverHeads) (*custodyv1.HeadsResponse, error) {
	select {
	case <-time.After(delay):
		return deliver()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// wantOneHistory has the leader ask both nodes at once for their different heads, and fails if both cosign.
func wantOneHistory(t *testing.T, a, b *testNode) {
	t.Helper()
	var asking sync.WaitGroup
	var ofA, ofB string
	asking.Go(func() { ofA = a.askedByLeader(t.Context()) })
	asking.Go(func() { ofB = b.askedByLeader(t.Context()) })
	asking.Wait()
	if ofA == "" && ofB == "" {
		t.Error("both honest nodes have cosigned, so the leader has two final histories")
	}
}

// askForFirstEntry has the leader ask a node for the head that both histories share.
func (n *testNode) askForFirstEntry(t *testing.T) {
	n.cosigner.Cosign(t.Context(), "node-0", asking(n.world, "node-0", 1, rootAt(t, n, 1)))
}

func TestLinkThatStalledEarlierIsAwaitedAgain(t *testing.T) {
	inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
		var delay atomic.Int64
		w.onHeads(func(ctx context.Context, _, _ string, deliver deliverHeads) (*custodyv1.HeadsResponse, error) {
			return travel(ctx, time.Duration(delay.Load()), deliver)
		})
		delay.Store(int64(time.Hour))
		a.askForFirstEntry(t)
		b.askForFirstEntry(t)

		delay.Store(int64(roundTrip))
		pass(3 * time.Second) // the time that the specification assumes
		wantOneHistory(t, a, b)
	})
}

func TestFloodOfRequestsMakesNoPeerLookLate(t *testing.T) {
	inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
		// A connection carries a limited number of calls at a time, and the others queue.
		streams := map[string]chan struct{}{a.id: make(chan struct{}, 4), b.id: make(chan struct{}, 4)}
		var mostOpen atomic.Int64
		w.onHeads(func(ctx context.Context, from, _ string, deliver deliverHeads) (*custodyv1.HeadsResponse, error) {
			select {
			case streams[from] <- struct{}{}:
				defer func() { <-streams[from] }()
				mostOpen.Store(max(mostOpen.Load(), int64(len(streams[from]))))
				return travel(ctx, roundTrip, deliver)
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		})
		var flood sync.WaitGroup
		for range 60 {
			flood.Go(func() { a.askForFirstEntry(t) })
			flood.Go(func() { b.askForFirstEntry(t) })
		}
		flood.Wait()
		wantOneHistory(t, a, b)
		if mostOpen.Load() != 1 {
			t.Errorf("a node had %d questions in flight to its peer", mostOpen.Load())
		}
	})
}

func TestRestartShowsNoEvidence(t *testing.T) {
	for name, isPrepared := range map[string]bool{"asked": false, "prepared and asked": true} {
		t.Run(name, func(t *testing.T) {
			inSplitWorld(t, func(t *testing.T, w *world, healthy, damaged *testNode) {
				root := rootAt(t, healthy, 2)
				if isPrepared {
					damaged.cosigner.PrepareCosign("node-0", 2, root)
				}
				if refusal := damaged.cosigner.Cosign(t.Context(), "node-0", asking(w, "node-0", 2, root)).Refusal; refusal != HeadDiffers {
					t.Fatalf("the damaged node answers %q", refusal)
				}
				damaged.restart()
				healthy.wantAnswer(t, "after the damaged node's restart", "")
			})
		})
	}
}

func TestEvidenceHidesNoCosignedHead(t *testing.T) {
	for name, isEvidenceFirst := range map[string]bool{"evidence of a larger head follows": false, "the head was evidence before": true} {
		t.Run(name, func(t *testing.T) {
			inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
				contradict := func() {
					size, _ := b.Head()
					b.cosigner.Cosign(t.Context(), "node-0", asking(w, "node-0", size, rootAt(t, a, size)))
				}
				if isEvidenceFirst {
					contradict()
				}
				w.setCut(a.id, true)
				b.wantAnswer(t, "the first history", "")
				if !isEvidenceFirst {
					w.grow(w.nodes...)
					contradict()
				}
				b.restart()
				w.setCut(a.id, false)
				a.wantAnswer(t, "the second history", NotSigning)
			})
		})
	}
}

// restart replaces the node's cosigner by one that has not asked its peers yet.
func (n *testNode) restart() {
	must(n.world.t, n.cosigner.Close())
	n.start(Config{})
}
