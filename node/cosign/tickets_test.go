package cosign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// An image is a copy of a node's disk.
type image struct {
	size, finalSize, signedAt uint64
	final, signerState        []byte
	signed                    *checkpoint.Checkpoint
}

func (n *testNode) image() image {
	n.mu.Lock()
	defer n.mu.Unlock()
	return image{n.size, n.finalSize, n.signedAt, n.final, n.signerState, n.signed}
}

func (n *testNode) restore(i image) {
	must(n.world.t, n.cosigner.Close())
	n.mu.Lock()
	n.size, n.finalSize, n.signedAt, n.final, n.signerState, n.signed = i.size, i.finalSize, i.signedAt, i.final, i.signerState, i.signed
	n.mu.Unlock()
	n.start(Config{})
}

// wantStart lets the node ask its peers for a minute, and checks for whom it still waits then.
func (n *testNode) wantStart(t *testing.T, waitsFor ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err := n.cosigner.Recall(ctx)
	if got := n.cosigner.WaitsFor(); !slices.Equal(got, waitsFor) || (err == nil) != (len(waitsFor) == 0) {
		t.Fatalf("%s waits for %q, expected %q: %v", n.id, got, waitsFor, err)
	}
}

func (n *testNode) untilHolders(t *testing.T, holders ...string) {
	t.Helper()
	until(t, func() bool {
		state := n.cosigner.PeerState()
		return slices.Equal(state.TicketHolders, holders) && slices.Equal(state.BoundTo, holders)
	})
}

// wantFinal adds an entry, and waits until it is final at the nodes.
func (w *world) wantFinal(t *testing.T, nodes ...*testNode) {
	t.Helper()
	w.grow(nodes...)
	for _, n := range nodes {
		size, _ := n.Head()
		untilFinal(t, n, size)
	}
}

// inTicketWorld runs a test on three nodes, of which c is away, and a and b hold each other's tickets. a leads.
func inTicketWorld(t *testing.T, test func(t *testing.T, w *world, a, b, c *testNode)) {
	inFinalWorld(t, func(t *testing.T, w *world) {
		a, b, c := w.nodes[0], w.nodes[1], w.nodes[2]
		w.setCut(c.id, true)
		a.untilHolders(t, b.id)
		b.untilHolders(t, a.id)
		test(t, w, a, b, c)
	})
}

func TestSurvivorsRestartOnTheirTickets(t *testing.T) {
	inTicketWorld(t, func(t *testing.T, w *world, a, b, c *testNode) {
		for _, restarted := range [][]*testNode{{a}, {b}, {a, b}, {a}} {
			for _, n := range restarted {
				n.restart()
			}
			for _, n := range restarted {
				n.wantStart(t)
				n.cosigner.Run()
			}
			w.wantFinal(t, a, b)
		}

		// Once the third node is back, nobody is bound, and any node can fail.
		w.setCut(c.id, false)
		a.untilHolders(t)
		b.untilHolders(t)
		w.setCut(b.id, true)
		w.wantFinal(t, a, c)
	})
}

func TestMetricsOfAWaitingNodeNameTheDeadPeer(t *testing.T) {
	inTicketWorld(t, func(t *testing.T, w *world, a, b, c *testNode) {
		w.wantFinal(t, a, b)
		size, _ := a.Head()
		want := func(isBReachable int) {
			t.Helper()
			registry := prometheus.NewRegistry()
			registry.MustRegister(stateMetrics{a.cosigner})
			families, err := registry.Gather()
			must(t, err)
			got := map[string]int{}
			for _, family := range families {
				for _, metric := range family.Metric {
					name := family.GetName()
					for _, label := range metric.Label {
						name += " " + label.GetValue()
					}
					got[name] = int(metric.Gauge.GetValue())
				}
			}
			if !maps.Equal(got, map[string]int{
				"custody_final_size":             int(size),
				"custody_peer_reachable " + b.id: isBReachable, "custody_peer_holds_ticket " + b.id: 1,
				"custody_peer_reachable " + c.id: 0, "custody_peer_holds_ticket " + c.id: 0,
			}) {
				t.Errorf("at size %d, the metrics are %v", size, got)
			}
		}
		want(1)
		w.setCut(b.id, true)
		a.restart()
		a.wantStart(t, b.id, c.id)
		want(0)
	})
}

func TestOneBrokenLinkGivesNoTickets(t *testing.T) {
	inFinalWorld(t, func(t *testing.T, w *world) {
		w.onHeads(func(_ context.Context, from, to string, deliver deliverHeads) (*custodyv1.HeadsResponse, error) {
			if from != "node-0" && to != "node-0" {
				return nil, errCut
			}
			return deliver()
		})
		pass(time.Minute)
		for _, n := range w.nodes {
			if state := n.cosigner.PeerState(); len(state.BoundTo) > 0 {
				t.Errorf("%s: %v", n.id, state)
			}
		}
	})
}

func TestOnlyAnImageWithTheCurrentTicketStarts(t *testing.T) {
	inFinalWorld(t, func(t *testing.T, w *world) {
		a, b, c := w.nodes[0], w.nodes[1], w.nodes[2]
		before := b.image()
		w.setCut(c.id, true)
		b.untilHolders(t, a.id)
		first := b.image()
		w.setCut(c.id, false)
		b.untilHolders(t)
		between := b.image()
		w.setCut(c.id, true)
		b.untilHolders(t, a.id)
		current := b.image()

		b.restore(current)
		b.wantStart(t)
		// The holder deletes the ticket when an image asks without it, so the last image comes too late as well.
		for _, outdated := range []image{first, before, between, current} {
			b.restore(outdated)
			b.wantStart(t, c.id)
		}
	})
}

func TestImageWithATicketStillFindsThatItIsOld(t *testing.T) {
	inTicketWorld(t, func(t *testing.T, w *world, a, b, _ *testNode) {
		old := b.image()
		w.wantFinal(t, a, b)
		b.restore(old)
		if err := b.cosigner.Recall(t.Context()); !errors.Is(err, ErrRolledBack) {
			t.Errorf("the old image starts with %v", err)
		}
	})
}

func TestRestoredHolderCostsOnlyTheTicket(t *testing.T) {
	inFinalWorld(t, func(t *testing.T, w *world) {
		a, b, c := w.nodes[0], w.nodes[1], w.nodes[2]
		before := b.image()
		w.setCut(c.id, true)
		a.untilHolders(t, b.id)
		b.restore(before)
		a.restart()
		a.wantStart(t, c.id)
		a.untilHolders(t)
	})
}

func TestNewServerHasNoTickets(t *testing.T) {
	inTicketWorld(t, func(t *testing.T, w *world, a, b, c *testNode) {
		must(t, b.cosigner.Close())
		b.start(Config{Server: "a rejoined server"})
		a.restart()
		a.wantStart(t, c.id)
		b.wantStart(t, c.id)
	})
}

func TestHolderThatIsSetAsideVouchesForNobody(t *testing.T) {
	inTicketWorld(t, func(t *testing.T, w *world, a, b, c *testNode) {
		must(t, a.cosigner.Close())
		a.start(Config{IsSetAside: func(node string) bool { return node == b.id }})
		a.wantStart(t, c.id)
	})
}

// A dishonest holder would confirm any ticket, so the node's own disk must say that it has heard the missing peer.
func TestHearingTheMissingPeerDeletesTheTickets(t *testing.T) {
	for name, hear := range map[string]func(t *testing.T, n *testNode){
		"a question":           func(t *testing.T, n *testNode) { n.heads("node-2") },
		"a request to cosign":  func(t *testing.T, n *testNode) { n.cosigner.Cosign(t.Context(), "node-2", nil) },
		"a request to prepare": func(t *testing.T, n *testNode) { n.cosigner.PrepareCosign("node-2", 1, rootAt(t, n, 1)) },
	} {
		t.Run(name, func(t *testing.T) {
			inTicketWorld(t, func(t *testing.T, w *world, a, b, c *testNode) {
				ticket, _ := a.cosigner.ticketFor(b.id)
				w.onHeads(func(_ context.Context, _, _ string, deliver deliverHeads) (*custodyv1.HeadsResponse, error) {
					response, err := deliver()
					response.Ticket = ticket
					return response, err
				})
				a.restart()
				hear(t, a)
				a.restart()
				a.wantStart(t, c.id)
			})
		})
	}
}

func TestNoAnswerWhileTheTicketsCannotBeDeleted(t *testing.T) {
	inTicketWorld(t, func(t *testing.T, w *world, a, _, c *testNode) {
		a.isDiskBroken.Store(true)
		if response, err := a.cosigner.Heads(c.id, nil); !errors.Is(err, errDisk) || response != nil {
			t.Errorf("answered %v, %v", response, err)
		}
	})
}

func TestNoTicketHidesAHeardHead(t *testing.T) {
	inFinalWorld(t, func(t *testing.T, w *world) {
		a, b, c := w.nodes[0], w.nodes[1], w.nodes[2]
		w.grow(c)
		_, err := c.cosigner.signAlone(c.Head())
		must(t, err)
		w.setCut(c.id, true)
		pass(time.Minute)
		a.untilHolders(t)

		a.apply()
		a.untilHolders(t, b.id)
	})
}

func TestBoundNodeWaitsForItsHolder(t *testing.T) {
	for name, leader := range map[string]string{"as the leader": "node-0", "as a follower": "node-2"} {
		for _, isEndedByHand := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, ended by hand: %t", name, isEndedByHand), func(t *testing.T) {
				inTicketWorld(t, func(t *testing.T, w *world, a, b, c *testNode) {
					if ended, _ := a.cosigner.StopWaiting(b.id); ended {
						t.Error("a wait has ended for a holder that answers")
					}
					w.setCut(b.id, true)
					w.setCut(c.id, false)
					w.setLeader(leader)
					w.grow(a, c)
					pass(time.Minute)
					if a.finalNow() != 1 || !strings.Contains(a.alarm(AlarmHolderSilent), b.id) {
						t.Fatalf("size %d is final, with the alarms %q", a.finalNow(), a.cosigner.Alarms())
					}

					if !isEndedByHand {
						w.setCut(b.id, false)
					} else if ended, err := a.cosigner.StopWaiting(b.id); !ended || err != nil {
						t.Fatal(ended, err)
					}
					w.wantFinal(t, a, c)
					until(t, func() bool { return a.alarm(AlarmHolderSilent) == "" })
				})
			})
		}
	}
}

func TestFiveNodesStartOverWhenAHolderFallsSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 5, 3)
		w.run(w.nodes...)
		defer w.close()
		n := w.nodes[0]
		w.setCut("node-4", true)
		n.untilHolders(t, "node-1", "node-2", "node-3")
		w.setCut("node-3", true)
		n.untilHolders(t, "node-1", "node-2")
		n.restart()
		n.wantStart(t)
		n.cosigner.Run()
		w.wantFinal(t, w.nodes[:3]...)

		// Too few remain to start over, and a start needs every holder.
		w.setCut("node-2", true)
		pass(time.Minute)
		n.untilHolders(t, "node-1", "node-2")
		n.restart()
		n.wantStart(t, "node-2", "node-3", "node-4")
	})
}

func TestPeersThatAStartNeedsWithoutTickets(t *testing.T) {
	for _, test := range []struct{ nodes, quorum, needed int }{{3, 2, 2}, {5, 3, 4}, {4, 3, 2}, {5, 4, 2}, {3, 3, 1}, {7, 5, 3}} {
		t.Run(fmt.Sprintf("%d of %d", test.quorum, test.nodes), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, test.nodes, uint32(test.quorum))
				defer w.close()
				n := w.nodes[0]
				var away []string
				for _, peer := range w.nodes[test.needed:] {
					w.setCut(peer.id, true)
					away = append(away, peer.id)
				}
				n.wantStart(t, away...)
				w.setCut(away[0], false)
				n.wantStart(t)
				if needed := n.cosigner.PeerState().Needed; int(needed) != test.needed {
					t.Errorf("it says that it needs %d peers", needed)
				}
			})
		})
	}
}

func TestQuorumsThatShareTwoNodesUseNoTickets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 4, 3)
		defer w.close()
		w.setCut("node-3", true)
		for _, n := range w.nodes[:3] {
			n.wantStart(t)
			n.cosigner.Run()
		}
		pass(time.Minute)
		w.wantFinal(t, w.nodes[:3]...)
		if state := w.nodes[0].cosigner.PeerState(); len(state.BoundTo) > 0 || !slices.Equal(state.Unreachable, []string{"node-3"}) {
			t.Error(state)
		}
	})
}

func FuzzSavedState(f *testing.F) {
	f.Add([]byte(`{"version":1,"evidence_size":2,"server":"s","own_tickets":{"node-1":"T"}}`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		disk := &testNode{signerState: raw}
		var first, second savedState
		if first.load(disk, "s") != nil {
			return
		}
		must(t, first.update(func(*saved) {}))
		must(t, second.load(disk, "s"))
		if got, want := fmt.Sprint(second.get()), fmt.Sprint(first.get()); got != want {
			t.Errorf("saved %s, and read %s", want, got)
		}
	})
}
