package ledgertest_test

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestActivation(t *testing.T) {
	l, a, b, c := founded(t)
	motion, dealer := ledgertest.Activation(2), l.Admit(a, custodyv1.Role_ROLE_DEALER)
	l.Want(ledger.UnknownEventType, l.Try(a, &propose{Quorum: 3}))
	l.Want(ledger.VotesMissing, l.Resolve(l.Vote(motion, a)))
	l.Want(ledger.AlreadyApproved, l.Resolve(l.Vote(motion, a, a)))
	l.Want(ledger.NotAssociation, l.Resolve(l.Vote(motion, a, dealer)))
	l.Want(ledger.ForeignKey, l.Resolve(l.Vote(motion, a, b.With(c.Key))))
	l.Want(ledger.ResolutionInvalid, l.Resolve(l.Vote(ledgertest.Activation(3), a, b)))
	old := l.Vote(motion, a, b)
	for i := range old.Encode() {
		flipped := old.Encode()
		flipped[i] ^= 1
		if r, _, rejection := ledger.DecodeResolution(flipped); rejection == nil && l.Resolve(r) == nil {
			t.Fatalf("activated with byte %d changed", i)
		}
	}
	l.Want("", l.Approve(b, l.ProposeNodeKeys(a)))
	l.Want(ledger.PolicyPending, l.Resolve(old))
	l.Want("", l.HandOver())
	l.Wait(8 * day)
	l.Want(ledger.EventExpired, l.Resolve(old))
	open, good := l.ProposeNodeKeys(c), l.Vote(motion, a, b)
	l.Want("", l.Resolve(good))
	l.Want(ledger.ResolutionInvalid, l.Resolve(good))
	l.Want(ledger.UnknownProposal, l.Approve(a, open))

	// Who did not vote gets its recovery key by a vote.
	l.Carry(l.Do(c, &propose{RecoveryKey: c.Recovery.Public().Bytes()}, c.Recovery), a)
	second := l.NewKey()
	l.Do(c.With(c.Recovery), &custodyv1.GovernanceKeys{Add: second.Public().Bytes()}, second)
}

func TestUnknownRulesNameTheirRelease(t *testing.T) {
	l, a, b, _ := activated(t)
	l.ActivateVersion5()
	motion := ledgertest.Activation(6)
	l.Want(ledger.ResolutionInvalid, l.Resolve(l.Vote(motion)))
	l.Carry(l.Do(a, &propose{Rules: motion.GetActivate()}), b)
	got := l.Resolve(l.Vote(motion))
	if l.Want(ledger.RulesUnknown, got); !strings.Contains(got.Message, "v6.0.0") {
		t.Error(got)
	}
}

func TestActivationOfVersion3(t *testing.T) {
	l, a, b, c := activated(t)
	motion := ledgertest.Activation(3)
	l.Want(ledger.ResolutionInvalid, l.Resolve(l.Vote(motion)))
	l.Want("", l.Approve(b, l.Do(a, &propose{Rules: motion.GetActivate()})))
	l.Want(ledger.ResolutionInvalid, l.Resolve(l.Vote(motion))) // before the handover
	l.Want("", l.HandOver())
	repeated, unrelated := l.Do(c, &propose{Rules: motion.GetActivate()}), l.Do(c, &propose{Quorum: 3})
	l.Want(ledger.ResolutionInvalid, l.Resolve(l.Vote(motion, a, b)))
	l.Want("", l.Resolve(l.Vote(motion)))
	if got := l.Policy().RulesVersion(); got != ledger.RulesVersion3 {
		t.Fatalf("rules version %d is in force, want 3", got)
	}
	l.Want(ledger.ResolutionInvalid, l.Resolve(l.Vote(motion)))
	l.Want(ledger.UnknownProposal, l.Approve(a, repeated))
	l.Carry(unrelated, a)
}

func TestFoundedOnVersion3(t *testing.T) {
	l, a, b, c := founded(t, ledgertest.OnVersion3)
	voted := ledgertest.New(t, 3)
	voted.ActivateVersion3()
	if got, want := l.Policy().InForce.ID(), voted.Policy().InForce.ID(); got != want {
		t.Errorf("policy %s, want that of the same founders after a vote, %s", got, want)
	}
	l.Want(ledger.ResolutionInvalid, l.Resolve(l.Vote(ledgertest.Activation(2), a, b)))
	l.Want(ledger.ResolutionInvalid, l.Resolve(l.Vote(ledgertest.Activation(3))))
	l.Want(ledger.KeyInUse, l.Try(a, &propose{RecoveryKey: b.Recovery.Public().Bytes()}, b.Recovery))
	l.Want(ledger.MissingScope, l.Try(c.With(c.Recovery), &propose{Quorum: 3}))

	second := l.NewKey()
	l.Do(c.With(c.Recovery), &custodyv1.GovernanceKeys{Add: second.Public().Bytes()}, second)
	d, add := l.ProposeNewcomer(c.With(second), "d")
	l.Carry(add, a)
	l.Admit(d, custodyv1.Role_ROLE_AUDITOR)
	l.Want("", l.Resolve(l.Vote(l.Recovery(l.Note(), l.Policy().InForce.Nodes[:2]...), a, b, d)))
	if got := l.Policy().RulesVersion(); got != ledger.RulesVersion3 {
		t.Errorf("rules version %d after a recovery, want 3", got)
	}
	l.ActivateVersion5()
	l.Want(ledger.RulesUnknown, l.Resolve(l.AdoptRules(ledger.RulesVersionNewest+1)))
}

func TestThreeFiveThree(t *testing.T) {
	l, a, b, c := activated(t)
	quorum := func(want uint32) {
		t.Helper()
		if got := l.Policy().InForce.Quorum; got != want {
			t.Fatalf("quorum %d, want %d", got, want)
		}
	}
	d, addD := l.ProposeNewcomer(a, "d")
	e, addE := l.ProposeNewcomer(a, "e")
	l.Want("", l.Approve(b, addD))
	l.Want(ledger.UnknownParty, l.Approve(d, addE))
	l.Want(ledger.PolicyPending, l.Approve(b, addE))
	l.Want(ledger.HandoverInvalid, l.HandOver(l.Policy().InForce.Nodes[:2]...)) // the old quorum alone
	l.Want("", l.HandOver())
	quorum(3)
	l.Carry(addE, b, d)
	l.Register(l.Admit(e, custodyv1.Role_ROLE_DEALER), ledgertest.Stone())
	dropB := l.Do(a, &propose{RemoveAssociation: b.Name})
	l.Carry(l.Do(c, &propose{RemoveAssociation: a.Name}), d, e)
	l.Want(ledger.FormerMember, l.Approve(a, dropB))
	l.Carry(dropB, c, d, e) // the vote of a left with it
	quorum(2)
	spare := l.NewNode("node-c2", c)
	l.Want(ledger.ChangeInvalid, l.Try(c, &propose{AddNode: spare.Record()}, l.Private(spare.Keys()...)...))
	l.Carry(l.Do(c, &propose{AddNode: spare.Record(), RemoveNode: "node-c"}, l.Private(spare.Keys()...)...), d)
}

func TestTargetCannotVeto(t *testing.T) {
	l, a, b, c := activated(t)
	expel, key, old := l.Do(a, &propose{RemoveAssociation: c.Name}), l.NewKey(), c.Key.Public().ID()
	l.Carry(l.ProposeNodeKeys(c), b)
	l.Do(c, l.NewNode("elsewhere", c).Record().Endpoint)
	l.Want(ledger.NotConcerned, l.Try(c, &custodyv1.ProposalWithdraw{Proposal: expel[:]}))
	l.ProposeNewcomer(a, "d")
	l.Want(ledger.ChangeInvalid, l.Try(c, l.NewNode("node-d", c).Record().Endpoint))
	l.Do(c.With(c.Recovery), &custodyv1.GovernanceKeys{Add: key.Public().Bytes(), Revoke: [][]byte{old[:]}}, key)
	l.Want("", l.Approve(b, expel))
	l.Want("", l.HandOver(l.Policy().InForce.Nodes[:2]...))
	l.Want(ledger.FormerMember, l.Try(c.With(key), &propose{Quorum: 2}))
}

func TestStolenGovernanceKey(t *testing.T) {
	l, a, b, _ := activated(t)
	stolen := l.NewKey()
	thief, paper, good, bad := a.With(stolen), a.With(a.Recovery), a.Key.Public().ID(), stolen.Public().ID()
	l.Do(paper, &custodyv1.GovernanceKeys{Add: stolen.Public().Bytes()}, stolen)
	l.Want(ledger.MissingScope, l.Try(thief, &custodyv1.GovernanceKeys{Revoke: [][]byte{good[:]}}))
	l.Want(ledger.AssociationExcluded, l.Try(thief, &custodyv1.KeyRevoke{KeyId: good[:], Reason: 1}))
	_, accomplice := l.ProposeNewcomer(thief, "x")
	l.Want(ledger.AlreadyApproved, l.Approve(a, accomplice))
	for range 31 {
		l.Do(thief, l.NewNode("node-a", a).Record().Endpoint)
	}
	l.Want(ledger.QuotaUsed, l.Try(a, &propose{Quorum: 3}))
	l.Want(ledger.MissingScope, l.Try(paper, &propose{Quorum: 3}))
	l.Want(ledger.LastAdministerKey, l.Try(paper, &custodyv1.GovernanceKeys{Revoke: [][]byte{good[:], bad[:]}}))
	l.Do(paper, &custodyv1.GovernanceKeys{Revoke: [][]byte{bad[:]}})
	l.Want("", l.Approve(b, accomplice))
	l.Want(ledger.HandoverInvalid, l.HandOver()) // the stolen key's vote is gone
	l.Do(a, &custodyv1.ProposalWithdraw{Proposal: accomplice[:]})
}

func TestProposalsEndAndAdoptionsLapse(t *testing.T) {
	l, a, b, _ := activated(t)
	first, second := l.Do(a, &propose{Quorum: 3}), l.Do(a, &propose{Quorum: 3})
	l.Wait(90 * day)
	l.Want("", l.Approve(b, first))
	l.Now++
	l.Want(ledger.UnknownProposal, l.Approve(b, second))
	l.Wait(7*day - time.Millisecond)
	l.Want("", l.Fork(t).HandOver())
	l.Now++
	l.Want(ledger.HandoverInvalid, l.HandOver())
	l.Carry(l.ProposeNodeKeys(a), b)
}

func TestRecovery(t *testing.T) {
	for _, loss := range []bool{false, true} {
		l, a, b, c := activated(t)
		kept, dealer := l.Note(), l.Admit(a, custodyv1.Role_ROLE_DEALER)
		motion := l.Recovery(kept, l.Policy().InForce.Nodes[0], l.NewNode("node-b", b), l.NewNode("node-c", c))
		lost := l.Fork(t)
		lost.Register(dealer, ledgertest.Stone())
		if loss {
			motion.GetRecover().LostNote = lost.Note().Encode()
		}
		l.Want(ledger.VotesMissing, l.Resolve(l.Vote(motion, a)))
		l.Want(ledger.ResolutionInvalid, lost.Resolve(l.Vote(motion, a, b)))
		notFinal := l.Recovery(l.Note(l.Policy().InForce.Nodes[0]), l.NewNode("node-b", b))
		l.Want(ledger.ResolutionInvalid, l.Resolve(l.Vote(notFinal, a, b)))
		l.Want("", l.Resolve(l.Vote(motion, a, b)))
		l.Register(dealer, ledgertest.Stone())
		l.Carry(l.ProposeNodeKeys(b), c)
		report := must(bundle.Verify(must(l.Bundle(l.Note()).Encode()), firstPolicy(l)))
		if len(report.Recoveries) != 1 || (report.Recoveries[0].Lost == 1) != loss || (report.Checkpoint.Origin != l.Genesis.Name) != loss {
			t.Errorf("loss %v: %+v under %s", loss, report.Recoveries, report.Checkpoint.Origin)
		}
	}
}

// A forger founds a ledger of the same name, "recovers" to the keys of the trusted policy
// file, and from those to its own.
func TestRecoveryBorrowsNoTrust(t *testing.T) {
	l, a, b, c := activated(t)
	kept := l.Note()
	l.Want("", l.Resolve(l.Vote(l.Recovery(kept, l.NewNode("node-a", a), l.NewNode("node-b", b), l.NewNode("node-c", c)), a, b)))
	trusted := must(bundle.TrustPolicy(l.Policy().InForce.Checkpoint()))
	l.Want("", l.Resolve(l.Vote(l.Recovery(kept, l.NewNode("node-a", a)), a, b)))
	if _, err := bundle.Verify(must(l.Bundle(l.Note()).Encode()), trusted); err == nil {
		t.Error("it verifies under keys that signed nothing")
	}
}

func TestSetAside(t *testing.T) {
	l, a, b, _ := activated(t)
	check := func(lasts, after time.Duration, voters ...*ledgertest.Actor) *ledger.Rejection {
		order := &custodyv1.SetAside{NodeId: "node-c", FromMs: l.Now, UntilMs: l.Now + uint64(lasts.Milliseconds())}
		r := l.Vote(&custodyv1.Motion{What: &custodyv1.Motion_SetAside{SetAside: order}}, voters...)
		l.Want(ledger.ResolutionInvalid, l.Resolve(r))
		_, rejection := rules.CheckSetAside(l, l.ID, r.Encode(), l.Now+uint64(after.Milliseconds()))
		return rejection
	}
	l.Want("", check(day, day, a, b))
	l.Want(ledger.VotesMissing, check(day, 0, a))
	l.Want(ledger.ResolutionInvalid, check(day+time.Millisecond, 0, a, b))
	l.Want(ledger.EventExpired, check(day, day+time.Millisecond, a, b))
}

// The head of a node that is only adopted can block finality, and with it the node's own handover.
func TestAdoptedNodeCanBeSetAside(t *testing.T) {
	l, a, b, _ := activated(t)
	check := func() *ledger.Rejection {
		order := &custodyv1.SetAside{NodeId: "node-d", FromMs: l.Now, UntilMs: l.Now + 1000}
		r := l.Vote(&custodyv1.Motion{What: &custodyv1.Motion_SetAside{SetAside: order}}, a, b)
		_, rejection := rules.CheckSetAside(l, l.ID, r.Encode(), l.Now)
		return rejection
	}
	_, add := l.ProposeNewcomer(a, "d")
	l.Want(ledger.UnknownNode, check())
	l.Want("", l.Approve(b, add))
	l.Want("", check())
}

// TestStoredForm fails where a renamed field would keep old folders from opening.
func TestStoredForm(t *testing.T) {
	l, a, b, _ := activated(t)
	_, add := l.ProposeNewcomer(a, "d")
	l.Want("", l.Approve(b, add))
	sum := sha256.Sum256(append(rules.Encode(l.Policy()), rules.Encode(rules.Standing{Notice: &rules.Notice{}})...))
	if got := hex.EncodeToString(sum[:8]); got != "6307d7b9824aca37" {
		t.Errorf("the stored form has changed: %s", got)
	}
}

func TestNodeThatNeverStarts(t *testing.T) {
	l, a, b, c := activated(t)
	_, add := l.ProposeNewcomer(a, "d")
	l.Want("", l.Approve(b, add))
	l.Want(ledger.HandoverInvalid, l.HandOver(l.Policy().InForce.Nodes...))
	l.Want(ledger.PolicyPending, l.Try(b, &custodyv1.ProposalWithdraw{Proposal: add[:]}))
	l.Do(a, &custodyv1.ProposalWithdraw{Proposal: add[:]})
	spare := l.NewNode("node-c2", c)
	l.Want("", l.Approve(a, l.Do(c, &propose{AddNode: spare.Record(), RemoveNode: "node-c"}, l.Private(spare.Keys()...)...)))
	l.Carry(l.Do(a, &propose{RemoveAssociation: c.Name}), b)
}
