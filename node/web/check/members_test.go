package check

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// trial is a bundle and the policy file that it is held against.
type trial struct {
	Name         string
	File, Policy []byte
}

func newTrial(name string, b *bundle.Bundle, policy *checkpoint.Policy) trial {
	return trial{name, must(b.Encode()), must(policy.Encode())}
}

// assembly makes random attempts at governance. Where the rules refuse one, lying nodes record it all the same.
type assembly struct {
	*ledgertest.Ledger
	*rand.Rand
	t      *testing.T
	actors []*ledgertest.Actor // former members and revoked keys too
	trials []trial
}

func pick[T any](a *assembly, from []T) T { return from[a.IntN(len(from))] }

func (a *assembly) show(name string, l *ledgertest.Ledger, note *checkpoint.Note) {
	b := l.Bundle(note)
	b.Note = note.Encode()
	a.trials = append(a.trials, newTrial(name, b, a.Genesis.Policy().Checkpoint()))
}

// settle forges a refused entry, under a note of the nodes that would be in force after it.
func (a *assembly) settle(rejection *ledger.Rejection, entry ledger.Entry, nodes ...ledger.PolicyNode) {
	if rejection != nil && rejection.Reason != ledger.QuotaUsed { // the page counts no quotas
		fork := a.Fork(a.t)
		fork.Force(entry)
		a.show(rejection.Error(), fork, fork.Note(nodes...))
	}
}

func (a *assembly) try(by *ledgertest.Actor, body proto.Message, keys ...sign.PrivateKey) {
	signed := a.Sign(by, body, keys...)
	a.settle(a.Append(signed), ledger.Entry{Signed: signed})
}

func (a *assembly) step(n int) {
	state, by := a.Policy(), pick(a, a.actors)
	policy, key, node := state.InForce, a.NewKey(), a.NewNode(fmt.Sprint("node-", n), by)
	own, _ := policy.NodeOf(by.Name)
	if next, ok := state.Next(); ok && a.IntN(3) > 0 {
		signers := pick(a, [][]ledger.PolicyNode{slices.Concat(policy.Nodes, next.Nodes), policy.Nodes[:policy.Quorum], next.Nodes})
		note, _ := state.HandoverNote(a.Note(signers...))
		a.settle(a.HandOver(signers...), ledger.Entry{Kind: ledger.KindHandover, Note: note}, next.Nodes...)
		return
	}
	switch open := state.Council.Open; a.IntN(11 + 14*min(len(open), 1)) {
	case 0:
		newcomer := a.NewActor(fmt.Sprint("n", n, ".example.org"))
		a.actors, node.Association = append(a.actors, newcomer), newcomer.Name
		a.try(by, &custodyv1.MembersPropose{AddNode: node.Record(), AddAssociation: &custodyv1.NewAssociation{
			Name: newcomer.Name, Country: "IN", GovernanceKey: newcomer.Key.Public().Bytes(), RecoveryKey: newcomer.Recovery.Public().Bytes(),
		}}, append(a.Private(node.Keys()...), newcomer.Key, newcomer.Recovery)...)
	case 1:
		a.try(by, &custodyv1.MembersPropose{RemoveAssociation: pick(a, a.actors).Name})
	case 2:
		a.try(by, &custodyv1.MembersPropose{AddNode: node.Record(), RemoveNode: pick(a, []string{own.ID, own.ID, ""})}, a.Private(node.Keys()...)...)
	case 3:
		a.try(by, &custodyv1.MembersPropose{Quorum: 1 + a.Uint32N(4)})
	case 4:
		a.try(by, &custodyv1.MembersPropose{RecoveryKey: key.Public().Bytes()}, key)
	case 5:
		keys := &custodyv1.NodeKeys{NodeId: cmp.Or(own.ID, "node-a"), LogKey: node.Log.Bytes(), CosignerKey: node.Cosigner.Bytes(), StatementKey: node.Statement.Bytes()}
		a.try(by, &custodyv1.PolicyPropose{Base: new(policy.ID())[:], Quorum: policy.Quorum, Node: keys}, a.Private(node.Keys()...)...)
	case 6:
		a.try(by, node.Record().Endpoint)
	case 7:
		a.actors = append(a.actors, by.With(key))
		signer := by.With(pick(a, []sign.PrivateKey{by.Recovery, by.Recovery, by.Key}))
		a.try(signer, &custodyv1.GovernanceKeys{Add: key.Public().Bytes(), Revoke: [][]byte{new(by.Key.Public().ID())[:]}}, key)
	case 8:
		a.Wait(pick(a, []time.Duration{7, 8, 90}) * 24 * time.Hour)
	case 9:
		a.try(by, &custodyv1.ProposalWithdraw{Proposal: a.Unique(32)})
	case 10:
		nodes := append(slices.DeleteFunc(slices.Clone(policy.Nodes), func(n ledger.PolicyNode) bool { return n == own }), node)
		r := a.Vote(a.Recovery(a.Note(), nodes...), a.actors[a.IntN(3):3]...)
		a.settle(a.Resolve(r), ledger.Entry{Kind: ledger.KindRecovery, Resolution: r.Encode()}, nodes...)
	case 11, 12:
		a.try(by, &custodyv1.ProposalWithdraw{Proposal: new(pick(a, open).Event)[:]})
	default:
		a.try(by, &custodyv1.PolicyApprove{Proposal: new(pick(a, open).Event)[:]})
	}
}

func (a *assembly) activate(r ledger.Resolution) {
	a.settle(a.Resolve(r), ledger.Entry{Kind: ledger.KindActivation, Resolution: r.Encode()})
}

// voteForVersion3 tries the activation too early and with votes, and leaves a proposal open that it must end.
func (a *assembly) voteForVersion3() {
	motion := ledgertest.Activation(3)
	a.activate(a.Vote(motion))
	adopted := a.AdoptRules(3)
	a.Do(a.Founders[2], &custodyv1.MembersPropose{Rules: motion.GetActivate()})
	a.activate(a.Vote(motion, a.Founders...))
	a.Want("", a.Resolve(adopted))
	a.show("version 3", a.Ledger, a.Note())
	a.try(a.Founders[0], &custodyv1.MembersPropose{Rules: motion.GetActivate()})
}

// randomGovernance begins on rules version 2, on version 3 by vote, or on version 3 by the genesis.
func randomGovernance(t *testing.T, seed uint64) []trial {
	var edits []func(*ledger.Genesis)
	if seed%3 == 2 {
		edits = append(edits, ledgertest.OnVersion3)
	}
	l := ledgertest.New(t, 3, edits...)
	a := &assembly{Ledger: l, Rand: rand.New(rand.NewPCG(seed, 0)), t: t, actors: slices.Clone(l.Founders)}
	l.Carry(l.ProposeNodeKeys(l.Founders[0]), l.Founders[1])
	a.activate(l.Vote(ledgertest.Activation(2), l.Founders[0]))
	a.activate(l.Vote(ledgertest.Activation(2), l.Founders...))
	if seed%3 == 1 {
		a.voteForVersion3()
	}
	for n := range 40 {
		a.step(n)
	}
	a.show(fmt.Sprint("history ", seed), l, l.Note())
	cut := l.Bundle(l.Note())
	at := 1 + a.IntN(len(cut.Entries)-1)
	cut.Entries = slices.Delete(cut.Entries, at, at+1)
	return append(a.trials, newTrial("an entry left out", cut, l.Genesis.Policy().Checkpoint()))
}

// trustTrials has outside witnesses, and a forger's ledger that is recovered to the trusted keys and away from them.
func trustTrials(t *testing.T) []trial {
	l, forged := ledgertest.New(t, 3), ledgertest.New(t, 3)
	witness, cosign := l.NewWitness()
	demanding := l.Genesis.Policy().Checkpoint().Demanding(witness)
	l.Activate()
	l.Carry(l.ProposeNodeKeys(l.Founders[0]), l.Founders[1])

	forged.Activate()
	kept, by := forged.Note(), forged.Founders[0]
	forged.Want("", forged.Resolve(forged.Vote(forged.Recovery(kept, forged.NewNode("trusted", by)), forged.Founders...)))
	trusted := forged.Policy().InForce.Checkpoint()
	forged.Want("", forged.Resolve(forged.Vote(forged.Recovery(kept, forged.NewNode("own", by)), by)))
	return []trial{
		newTrial("witnessed", l.Bundle(cosign(l.Note())), demanding),
		newTrial("not witnessed", l.Bundle(l.Note()), demanding),
		newTrial("witnessed unasked", l.Bundle(cosign(l.Note())), l.Genesis.Policy().Checkpoint()),
		newTrial("trusted keys that never signed", forged.Bundle(forged.Note()), trusted),
	}
}

// testMembers: the script and Go accept the same bundles, and find the same members.
func testMembers(t *testing.T, b *browsertest.Browser) {
	trials, accepted := trustTrials(t), 0
	for seed := range uint64(12) {
		trials = append(trials, randomGovernance(t, seed)...)
	}
	for i, got := range each[string](b, true, `({ File, Policy }) => verifyBundle(unbase64(File), { policy: parsePolicyFile(atob(Policy)) }).then(
		state => [tableId(state.policy), state.proposals.size, state.recoveries.length].join(' '), error => 'refused: ' + error.message)`, trials) {
		want := "refused"
		if r, err := bundle.Verify(trials[i].File, must(bundle.TrustPolicyFile(trials[i].Policy))); err == nil {
			want = fmt.Sprintf("%x %d %d", [32]byte(r.Policy.ID()), len(r.Governance.Council.Open), len(r.Recoveries))
			accepted++
		}
		if !strings.HasPrefix(got, want) || strings.HasPrefix(trials[i].Name, "history") && want == "refused" {
			t.Errorf("%s: %s; in Go: %s", trials[i].Name, got, want)
		}
	}
	t.Logf("%d bundles, of which %d hold", len(trials), accepted)
}

// testRecovered: a graded stone of a dealer who got new keys, on a ledger that lost an entry.
func testRecovered(t *testing.T, b *browsertest.Browser) {
	l := ledgertest.New(t, 3)
	l.Activate()
	sponsor := l.Founders[0]
	dealer, heir, keys := l.Admit(sponsor, custodyv1.Role_ROLE_RETAILER), l.Admit(sponsor, custodyv1.Role_ROLE_RETAILER), l.NewActor("")
	goods := ledgertest.Stone()
	goods.Nature, goods.Description = custodyv1.Nature_NATURE_LAB_GROWN, &custodyv1.Description{Grade: custodyv1.Grade_GRADE_PREMIUM}
	stone := l.Register(dealer, goods)
	notice := &custodyv1.PartyRecover{Party: dealer.ID[:], Key: keys.Key.Public().Bytes(), RecoveryKey: keys.Recovery.Public().Bytes()}
	l.Do(sponsor, notice, keys.Key, keys.Recovery)
	l.Do(dealer, &custodyv1.PartyObject{Party: dealer.ID[:]})
	notice.Succession = &custodyv1.Succession{Successor: heir.ID[:], Ground: 1}
	l.Do(sponsor, notice, keys.Key, keys.Recovery, heir.Key)
	notice.Complete = true
	early := l.Fork(t)
	early.Force(ledger.Entry{Signed: l.Sign(sponsor, notice, keys.Key, keys.Recovery, heir.Key)})
	l.Wait(rules.NoticePeriod)
	l.Do(sponsor, notice, keys.Key, keys.Recovery, heir.Key)
	l.Want("", l.Move(stone, dealer.With(keys.Key), heir, custodyv1.Mode_MODE_SALE))
	lost := l.Fork(t)
	lost.Register(heir, ledgertest.Stone())
	l.RecoverWithout(lost)

	b.Show(Offline(l.ID))
	shows := func(l *ledgertest.Ledger, texts ...string) {
		b.Choose("Proof file", "stone.custody", must(l.Bundle(l.Note(), stone).Encode()))
		b.Shows(texts...)
	}
	shows(l, "Verified", "premium", "Entries lost: at least 1.")
	early.Items[stone] = rules.Item{LastIndex: early.Head.Size - 1} // draws the forged entry into the bundle
	shows(early, "Refused", "without due notice")
	l.Do(heir, &custodyv1.Release{Item: l.Ref(stone), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "BE"})
	l.Do(heir, &custodyv1.Incident{Item: l.Ref(stone), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
	shows(l, "Reported stolen")
	l.Outgrow()
	shows(l, "Not checked", "release v6.0.0")
}
