package cosign

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// inSplitWorld runs a test on two honest nodes, to which the leader node-0 has given different second entries.
// No node runs its own goroutines, so the test decides every message.
func inSplitWorld(t *testing.T, test func(t *testing.T, w *world, a, b *testNode)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3, 2)
		defer w.close()
		a, b := w.nodes[1], w.nodes[2]
		b.forked = 1
		for _, n := range w.nodes {
			must(t, n.cosigner.Recall(t.Context()))
			_, err := n.cosigner.signAlone(n.Head()) // the first signature after a start has checks of its own
			must(t, err)
		}
		w.grow(w.nodes...)
		test(t, w, a, b)
	})
}

// askedByLeader has the leader ask a node to cosign that node's own head, and returns the refusal.
func (n *testNode) askedByLeader(ctx context.Context) string {
	size, root := n.Head()
	return n.cosigner.Cosign(ctx, "node-0", asking(n.world, "node-0", size, root)).Refusal
}

func (n *testNode) wantAnswer(t *testing.T, when, want string) {
	t.Helper()
	if refusal := n.askedByLeader(t.Context()); refusal != want {
		t.Errorf("%s: %s answers %q, expected %q", when, n.id, refusal, want)
	}
}

// alarm returns the node's alarm of a kind, or "".
func (n *testNode) alarm(kind string) string {
	for _, alarm := range n.cosigner.Alarms() {
		if strings.HasPrefix(alarm, kind+":") {
			return alarm
		}
	}
	return ""
}

// onHeads sets what happens to each question for heads.
func (w *world) onHeads(intercept func(ctx context.Context, from, to string, deliver deliverHeads) (*custodyv1.HeadsResponse, error)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.heads = intercept
}

// boasts makes a node answer with a head that no ledger has.
func (w *world) boasts(liar string, cluster uint32) {
	w.onHeads(func(_ context.Context, _, to string, deliver deliverHeads) (*custodyv1.HeadsResponse, error) {
		response, err := deliver()
		if to == liar {
			response.Head = &custodyv1.ShownHead{Cluster: cluster, Size: 1e12, Root: make([]byte, merkle.HashSize)}
		}
		return response, err
	})
}

func TestSecondHistoryGetsNoCosignature(t *testing.T) {
	inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
		a.wantAnswer(t, "the first history", "")
		b.wantAnswer(t, "the second history", NotSigning)
		if alarm := b.alarm(AlarmHeadBlocks); !strings.Contains(alarm, "node "+a.id) || !strings.Contains(alarm, "gov set-aside") {
			t.Errorf("the alarm is %q", alarm)
		}

		// Nothing that the node gives out has its cosignature.
		policy := w.genesis.Policy()
		own, _ := policy.Node(b.id)
		refused := b.cosigner.Cosign(t.Context(), "node-0", asking(w, "node-0", 2, merkle.Hash{1}))
		for _, raw := range [][]byte{b.cosigner.OwnNote(), b.heads("node-0").Own, refused.Own} {
			if _, err := policy.CosignerKey(own).Verify(parsed(raw)); !errors.Is(err, checkpoint.ErrUnsigned) {
				t.Errorf("%v:\n%s", err, raw)
			}
		}
	})
}

func TestHeadInAQuestionCountsAfterItsNodeFallsSilent(t *testing.T) {
	inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
		a.wantAnswer(t, "the first history", "")
		w.setCut(a.id, true)
		b.wantAnswer(t, "the second history", NotSigning)
	})
}

func TestLeaderComparesToo(t *testing.T) {
	inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
		b.wantAnswer(t, "the first history", "")
		w.setLeader(a.id)
		if err := a.round(); !errors.Is(err, errNotSigning) || a.finalNow() > 0 {
			t.Errorf("a round on the second history: %v, and size %d is final", err, a.finalNow())
		}
	})
}

func TestDelayedAnswerHidesNoNewerHead(t *testing.T) {
	inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
		w.onHeads(func(_ context.Context, from, _ string, deliver deliverHeads) (*custodyv1.HeadsResponse, error) {
			response, err := deliver()
			if from == b.id {
				a.wantAnswer(t, "while its old answer travels", "")
			}
			return response, err
		})
		<-b.cosigner.askFully(a.id)
		w.setCut(a.id, true)
		b.wantAnswer(t, "the second history", NotSigning)
	})
}

func TestLeaderThatHangsUpSkipsNoComparison(t *testing.T) {
	inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
		ctx, hangUp := context.WithCancel(t.Context())
		w.onHeads(func(_ context.Context, _, _ string, deliver deliverHeads) (*custodyv1.HeadsResponse, error) {
			hangUp()
			pass(questionTimeout / 2)
			return deliver()
		})
		if refusal := b.askedByLeader(ctx); refusal != NotSigning {
			t.Errorf("answered %q", refusal)
		}
		pass(2 * questionTimeout)
		if b.cosigner.isUnreachable(a.id) {
			t.Error("the other node counts as late")
		}
	})
}

func TestSlowPeerIsAwaitedOnlyOnce(t *testing.T) {
	inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
		var delay atomic.Int64
		w.onHeads(func(ctx context.Context, _, _ string, deliver deliverHeads) (*custodyv1.HeadsResponse, error) {
			return travel(ctx, time.Duration(delay.Load()), deliver)
		})
		const slow, quick = 1900 * time.Millisecond, 300 * time.Millisecond
		for i, step := range []struct{ delay, waited time.Duration }{{slow, time.Second}, {slow, 0}, {quick, 0}, {quick, quick}} {
			delay.Store(int64(step.delay))
			began := time.Now() // virtual time
			a.wantAnswer(t, "beside a slow peer", "")
			waited := time.Since(began)
			pass(2 * questionTimeout)
			if waited != step.waited {
				t.Errorf("signature %d waited for %v, expected %v", i, waited, step.waited)
			}
		}
	})
}

func TestHeadsThatAreIgnored(t *testing.T) {
	for name, test := range map[string]struct {
		nodes           int
		quorum, cluster uint32
		isSetAside      bool
		want            string
	}{
		"a false head blocks":            {nodes: 3, quorum: 2, cluster: 2, want: NotSigning},
		"among five nodes too":           {nodes: 5, quorum: 3, cluster: 2, want: NotSigning},
		"of an earlier cluster":          {nodes: 3, quorum: 2, cluster: 1},
		"of a node that is set aside":    {nodes: 3, quorum: 2, cluster: 2, isSetAside: true},
		"where quorums share more nodes": {nodes: 4, quorum: 3, cluster: 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, test.nodes, test.quorum)
				defer w.close()
				n := w.nodes[1]
				n.start(Config{
					Members:    fixedMembers{InForce: w.genesis.Policy(), Council: &rules.Council{Cluster: 2}},
					IsSetAside: func(node string) bool { return test.isSetAside && node == "node-2" },
				})
				must(t, n.cosigner.Recall(t.Context()))
				n.wantAnswer(t, "the first head after the start", "")
				w.boasts("node-2", test.cluster)
				<-n.cosigner.askFully("node-2")
				n.wantAnswer(t, "beside a head of 10^12 entries", test.want)
			})
		})
	}
}

func TestHeadWithinTheFinalSizeIsIgnored(t *testing.T) {
	inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
		must(t, w.nodes[0].round())
		b.wantAnswer(t, "another history of the final size", "")
		w.grow(w.nodes[:2]...)
		a.wantAnswer(t, "the next head", "")
	})
}

func TestRejoinedNodeWithdrawsItsHead(t *testing.T) {
	inSplitWorld(t, func(t *testing.T, w *world, a, b *testNode) {
		b.wantAnswer(t, "its own history", "")
		a.wantAnswer(t, "beside another history", NotSigning)
		must(t, b.cosigner.Close())
		b.forked, b.signed = 0, nil
		b.start(Config{})
		a.wantAnswer(t, "after the rejoin", "")
		if alarm := a.alarm(AlarmHeadBlocks); alarm != "" {
			t.Error(alarm)
		}
	})
}

// A restarted node compares heads once even where quorums share more than one node.
func TestSetAsideEndsTheBlockOfARestartedNode(t *testing.T) {
	for nodes, quorum := range map[int]uint32{3: 2, 4: 3} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, nodes, quorum)
			defer w.close()
			var isSetAside atomic.Bool
			n := w.nodes[1]
			n.start(Config{IsSetAside: func(node string) bool { return isSetAside.Load() && node == "node-2" }})
			w.boasts("node-2", 1)
			w.run(n)
			n.wantAnswer(t, "beside a false head", NotSigning)
			if alarm := n.alarm(AlarmHeadBlocks); alarm != "" {
				t.Errorf("a node that may only be lagging says: %s", alarm)
			}
			until(t, func() bool { return strings.Contains(n.alarm(AlarmHeadBlocks), "node node-2") })
			isSetAside.Store(true)
			until(t, func() bool { return n.alarm(AlarmHeadBlocks) == "" })
			n.wantAnswer(t, "once the liar is set aside", "")
		})
	}
}

func TestQuorumsThatMayShareOneNode(t *testing.T) {
	policy := func(quorum uint32, ids string) (p ledger.Policy) {
		p.Quorum = quorum
		for _, id := range ids {
			p.Nodes = append(p.Nodes, ledger.PolicyNode{ID: string(id)})
		}
		return p
	}
	for name, test := range map[string]struct {
		state rules.PolicyState
		want  bool
	}{
		"2 of 3":                 {rules.PolicyState{InForce: policy(2, "abc")}, true},
		"3 of 5":                 {rules.PolicyState{InForce: policy(3, "abcde")}, true},
		"2 of 2":                 {rules.PolicyState{InForce: policy(2, "ab")}, false},
		"3 of 4":                 {rules.PolicyState{InForce: policy(3, "abcd")}, false},
		"4 of 5":                 {rules.PolicyState{InForce: policy(4, "abcde")}, false},
		"3 of 4, one replaced":   {rules.PolicyState{InForce: policy(3, "abce"), Previous: policy(3, "abcd"), Since: 7}, true},
		"3 of 3, adopted 2 of 3": {rules.PolicyState{InForce: policy(3, "abc"), Adopted: &rules.PolicyProposal{Quorum: 2}}, true},
	} {
		if got := quorumsMayShareOneNode(test.state); got != test.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

// A newcomer, node-2, replaces node-3. It starts while node-0 is down, which a majority allows.
func TestNewcomerThatMissesItsHandoverNeedsEveryPeer(t *testing.T) {
	for name, signsHandover := range map[string]bool{"a true newcomer": true, "an image from before the handover": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, 4, 3)
				defer w.close()
				n := w.nodes[2]
				before, after := w.genesis.Policy(), w.genesis.Policy()
				before.Nodes, before.Quorum = slices.Delete(before.Nodes, 2, 3), 2
				after.Nodes, after.Quorum = after.Nodes[:3], 2
				for _, node := range w.genesis.Policy().Nodes {
					before.Associations = append(before.Associations, ledger.Member{Name: node.Association})
				}
				after.Nodes[2].PeerAddress, after.Nodes[2].TLSKey = "192.0.2.2:7401", [32]byte{2}
				replacement := rules.Actions{AddNode: &after.Nodes[2], RemoveAssociation: before.Nodes[2].Association}
				members := &changingMembers{}
				members.Store(&rules.PolicyState{InForce: before, Council: &rules.Council{
					Cluster: 1, Adopted: &rules.Adoption{Proposal: rules.Proposal{Actions: replacement}, Lapses: 1 << 62},
				}})
				n.policy = &before
				n.start(Config{Members: members})
				w.setCut("node-0", true)
				must(t, n.cosigner.Recall(t.Context()))
				if signsHandover {
					_, err := n.cosigner.signAlone(n.Head())
					must(t, err)
				}

				n.policy = &after
				members.Store(&rules.PolicyState{InForce: after, Previous: before, Since: 1, Council: &rules.Council{Cluster: 1}})
				w.grow(w.nodes...)
				pass(recallLate)
				_, err := n.cosigner.signAlone(n.Head())
				if signsHandover {
					must(t, err)
					return
				}
				if alarm := n.alarm(AlarmRecall); !errors.Is(err, errNotSigning) || !strings.Contains(alarm, "node-0 did not answer") {
					t.Errorf("in force beside a silent peer: %v, with the alarm %q", err, alarm)
				}
				w.setCut("node-0", false)
				n.cosigner.Run()
				until(t, func() bool { return n.alarm(AlarmRecall) == "" })
				_, err = n.cosigner.signAlone(n.Head())
				must(t, err)
			})
		})
	}
}
