package adversary

import (
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/cosign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A member that claims that another node has signed more than it has cannot keep it from starting: the node believes
// its own signature only.
func TestFalseRecall(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n, trader := trading(t, 0)
	leader, followers := n.leader()
	l := n.corrupt(leader)
	victim := followers[0]
	n.goesOn(trader)
	n.stop(victim)
	lie := n.signAll(n.head(1_000_000, merkle.Hash{1}), l.member, victim)
	for i := range lie.Signatures[2:] {
		lie.Signatures[2+i].Bytes[20] ^= 1 // the liar does not have the victim's keys
	}
	l.answers(&custodyv1.HeadsResponse{Final: lie.Encode(), Yours: lie.Encode()})
	n.start(victim)
	n.runs(n.others(leader)...)
	n.goesOn(trader)
}

// A head that a member claims as its own blocks signing, also at a node that has just started, until a quorum sets
// that member aside.
func TestFalseHead(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n, trader := trading(t, 0)
	leader, honest := n.leader()
	l := n.corrupt(leader)
	before := n.goesOn(trader)
	falseRoot := merkle.Hash{1}
	l.answers(&custodyv1.HeadsResponse{Head: &custodyv1.ShownHead{Cluster: 1, Size: 1_000_000, Root: falseRoot[:]}})
	n.stop(honest[0])
	n.start(honest[0])
	size := trader.sale().Index + 1
	leading, _ := n.leader()
	n.alarmed(leading, cosign.AlarmHeadBlocks+": node "+leader.id)
	if final, _ := n.checkpoints(leading); final.Size != before.Size {
		t.Errorf("size %d is final beside the false head", final.Size)
	}

	order := &custodyv1.SetAside{NodeId: leader.id, FromMs: n.clock.millis(0), UntilMs: n.clock.millis(time.Hour)}
	resolution, err := ledger.NewResolution(&custodyv1.Motion{What: &custodyv1.Motion_SetAside{SetAside: order}})
	n.must(err)
	motion := resolution.MotionID()
	for _, m := range honest {
		event, party := ledger.EventOf(&custodyv1.Vote{Motion: motion[:]}), m.governance.Party()
		event.LedgerId, event.Party, event.Nonce = n.id[:], party[:], make([]byte, 16)
		event.OccurredAtMs, event.NotAfterMs = order.FromMs, order.UntilMs
		vote, err := ledger.Sign(event, m.governance.Key)
		n.must(err)
		resolution.Votes = append(resolution.Votes, vote)
	}
	n.must(n.dial(honest...).SubmitResolution(t.Context(), resolution.Encode(), false))
	n.final(size)
}

// A member whose clock is far off, or that says so, does not keep the others from leading.
func TestFalseClock(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n, trader := trading(t, 0)
	leader, _ := n.leader()
	l := n.corrupt(leader)
	l.answers(&custodyv1.HeadsResponse{NowMs: n.clock.millis(time.Hour)})
	l.awaitAsked(4)
	n.runs(n.others(leader)...)
	n.goesOn(trader)
}
