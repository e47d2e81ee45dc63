package adversary

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of a refused cosignature.
const (
	headDiffers = "HEAD_DIFFERS"
	notLeader   = "NOT_LEADER"
)

// trading is a network with two dealers and some trade that is final.
func trading(t testing.TB, quorum uint32) (*network, *trader) {
	t.Helper()
	n := serve(t, quorum)
	trader := newTrader(n)
	n.final(trader.sale().Index + 1)
	return n, trader
}

// alarmed waits until a node says in its status that it holds something against another one.
func (n *network) alarmed(m *member, subject string) {
	n.Helper()
	n.eventually(func() error {
		if alarms := n.status(m).Alarms; !slices.ContainsFunc(alarms, func(a string) bool { return strings.Contains(a, subject) }) {
			return fmt.Errorf("%s has no alarm about %s: %q", m.id, subject, alarms)
		}
		return nil
	})
}

// goesOn demands that the nodes that run still record and make final.
func (n *network) goesOn(trader *trader) *checkpoint.Note {
	n.Helper()
	return n.final(trader.sale().Index + 1)
}

// One false cosign request cannot stop honest nodes, be it from the leader: they refuse, keep both heads, and go on. The
// liar's own line under the true head of that size convicts it.
func TestFalseCosignRequest(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n, trader := trading(t, 0)
	leader, _ := n.leader()
	kept := n.signedBy(trader, leader)
	l := n.corrupt(leader)
	honest := n.others(l.member)
	before := n.goesOn(trader)
	lie := l.sign(n, n.head(kept.Size, merkle.Hash{1}))
	for _, m := range honest {
		if response := l.askCosign(m, lie); len(response.Lines) > 0 || response.Refusal != notLeader {
			t.Fatalf("%s answers somebody who does not lead with %+v", m.id, response)
		}
	}
	n.quiet(honest)
	r := l.seize(honest...)
	for _, m := range honest {
		if response := r.askCosign(m, lie); len(response.Lines) > 0 || response.Refusal != headDiffers {
			t.Fatalf("%s answers a false head with %+v", m.id, response)
		}
		n.evidenceOf(m, evidence.KindTwoHeads, l.member)
	}
	r.stepDown()
	n.runs(honest...)
	if after := n.goesOn(trader); after.Size <= before.Size {
		t.Fatalf("final went from %d to %d", before.Size, after.Size)
	}
	n.convictTwoHeads(kept, lie, l.member)
}

// A request to cosign says what is committed. From anybody but the leader, that could make a node apply an entry that the
// cluster then drops.
func TestOnlyTheLeaderSaysWhatIsCommitted(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	c := conspire(t, 0)
	r := c.one.seize(c.honest)
	size := c.status(c.honest).Size
	c.must(r.give(c.honest, false, r.say(1, c.clock.now(), kindSubmissions, events(c.registration(c.trader.a))).command))
	committedBy := func(l *liar) error {
		_, err := l.at(c.honest).Cosign(t.Context(), &custodyv1.CosignRequest{RaftIndex: r.last + 1, RaftTerm: r.term})
		c.must(err)
		if c.status(c.honest).Size == size {
			return errors.New("the entry is not applied")
		}
		return nil
	}
	if committedBy(c.two) == nil {
		t.Fatal("applied on the word of a node that does not lead")
	}
	c.eventually(func() error { return committedBy(c.one) })
}
