package ledgertest

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Activation is the motion for a rules version.
func Activation(version uint32) *custodyv1.Motion {
	return &custodyv1.Motion{What: &custodyv1.Motion_Activate{Activate: &custodyv1.RulesRelease{Version: version, Release: fmt.Sprintf("v%d.0.0", version)}}}
}

// Recovery is the motion that continues this ledger, of which a checkpoint was final, with some nodes.
func (l *Ledger) Recovery(kept *checkpoint.Note, nodes ...ledger.PolicyNode) *custodyv1.Motion {
	root := l.Root()
	record := &custodyv1.RecoveryRecord{
		Cluster: l.Policy().Council.Cluster + 1, Size: l.Head.Size, Root: root[:], AtMs: l.Now, KeptNote: kept.Encode(), Quorum: uint32(len(nodes)/2 + 1),
	}
	for _, hash := range must(merkle.ConsistencyProof(l, kept.Size, l.Head.Size)) {
		record.KeptProof = append(record.KeptProof, hash[:])
	}
	for _, n := range nodes {
		record.Nodes = append(record.Nodes, n.Record())
	}
	return &custodyv1.Motion{What: &custodyv1.Motion_Recover{Recover: record}}
}

// Vote collects the votes of some associations for a motion.
func (l *Ledger) Vote(motion *custodyv1.Motion, voters ...*Actor) ledger.Resolution {
	r := must(ledger.NewResolution(motion))
	id := r.MotionID()
	for _, a := range voters {
		if motion.GetActivate() == nil {
			r.Votes = append(r.Votes, l.Sign(a, &custodyv1.Vote{Motion: id[:]}))
		} else {
			r.Votes = append(r.Votes, l.Sign(a, &custodyv1.Vote{Motion: id[:], RecoveryKey: a.Recovery.Public().Bytes()}, a.Recovery))
		}
	}
	return r
}

// Resolve records an activation or a recovery, or refuses it.
func (l *Ledger) Resolve(r ledger.Resolution) *ledger.Rejection {
	s := l.Sequencer()
	appended, rejection := s.Resolve(l.Genesis, r.Encode(), l.Root(), l.Now)
	return l.take(s, rejection, appended)
}

// Activate brings rules version 2 into force by the votes of all founders.
func (l *Ledger) Activate() {
	l.t.Helper()
	l.Want("", l.Resolve(l.Vote(Activation(ledger.RulesVersion2), l.Founders...)))
}

// ActivateVersion3 takes the ledger to rules version 3, through version 2 if necessary.
// It does nothing on a ledger that is there already.
func (l *Ledger) ActivateVersion3() {
	l.t.Helper()
	if l.Policy().RulesVersion() == ledger.RulesVersion1 {
		l.Activate()
	}
	if l.Policy().RulesVersion() == ledger.RulesVersion2 {
		l.Want("", l.Resolve(l.AdoptRules(ledger.RulesVersion3)))
	}
}

// ActivateVersion4 is like ActivateVersion3, for rules version 4.
func (l *Ledger) ActivateVersion4() {
	l.t.Helper()
	l.ActivateVersion3()
	if l.Policy().RulesVersion() == ledger.RulesVersion3 {
		l.Want("", l.Resolve(l.AdoptRules(ledger.RulesVersion4)))
	}
}

// ActivateVersion5 is like ActivateVersion3, for rules version 5.
func (l *Ledger) ActivateVersion5() {
	l.t.Helper()
	l.ActivateVersion4()
	if l.Policy().RulesVersion() == ledger.RulesVersion4 {
		l.Want("", l.Resolve(l.AdoptRules(ledger.RulesVersion5)))
	}
}

// AdoptRules has the founders that still vote carry a proposal for a rules version, and
// returns the resolution that activates it.
func (l *Ledger) AdoptRules(version uint32) ledger.Resolution {
	l.t.Helper()
	policy := l.Policy().InForce
	voters := slices.DeleteFunc(slices.Clone(l.Founders), func(a *Actor) bool { return !policy.Votes(a.ID) })
	if len(voters) < int(policy.Quorum) {
		l.t.Fatalf("%d founders still vote, and the quorum is %d", len(voters), policy.Quorum)
	}
	motion := Activation(version)
	l.Carry(l.Do(voters[0], &custodyv1.MembersPropose{Rules: motion.GetActivate()}), voters[1:policy.Quorum]...)
	return l.Vote(motion)
}

// HandOver records the handover with a note of some nodes; by default, of all old and new ones.
func (l *Ledger) HandOver(by ...ledger.PolicyNode) *ledger.Rejection {
	state := l.Policy()
	if next, _ := state.Next(); by == nil {
		by = slices.Concat(state.InForce.Nodes, next.Nodes)
	}
	note, _ := state.HandoverNote(l.Note(by...)) // the sequencer says what it lacks
	return l.HandOverWith(note)
}

// HandOverWith records the handover with a note of all entries, as it is.
func (l *Ledger) HandOverWith(note []byte) *ledger.Rejection {
	s := l.Sequencer()
	appended, rejection := s.Handover(note, nil, l.Root(), l.Now)
	return l.take(s, rejection, appended)
}

// Approve is one association's approval of a proposal.
func (l *Ledger) Approve(by *Actor, proposal ledger.EventID) *ledger.Rejection {
	return l.Try(by, &custodyv1.PolicyApprove{Proposal: proposal[:]})
}

// Carry has the missing approvals recorded, and then the handover.
func (l *Ledger) Carry(proposal ledger.EventID, by ...*Actor) {
	l.t.Helper()
	for _, a := range by {
		l.Want("", l.Approve(a, proposal))
	}
	l.Want("", l.HandOver())
}

// ProposeNewcomer proposes the association LETTER.example.org with its node node-LETTER.
func (l *Ledger) ProposeNewcomer(by *Actor, letter string) (*Actor, ledger.EventID) {
	l.t.Helper()
	a := l.NewActor(letter + ".example.org")
	node := l.NewNode("node-"+letter, a)
	return a, l.Do(by, &custodyv1.MembersPropose{AddNode: node.Record(), AddAssociation: &custodyv1.NewAssociation{
		Name: a.Name, Country: "IN", GovernanceKey: a.Key.Public().Bytes(), RecoveryKey: a.Recovery.Public().Bytes(),
	}}, append(l.Private(node.Keys()...), a.Key, a.Recovery)...)
}

// ProposeNodeKeys proposes new keys for the association's own node, under either version.
func (l *Ledger) ProposeNodeKeys(by *Actor) ledger.EventID {
	l.t.Helper()
	body, keys := l.NewNodeKeys(by)
	return l.Do(by, body, keys...)
}

// NewNodeKeys gives that proposal unsigned, with the log, cosigner and statement key.
func (l *Ledger) NewNodeKeys(by *Actor) (*custodyv1.PolicyPropose, []sign.PrivateKey) {
	policy := l.Policy().InForce
	old, _ := policy.NodeOf(by.Name)
	base, n := policy.ID(), l.NewNode(old.ID, by)
	keys := &custodyv1.NodeKeys{NodeId: n.ID, LogKey: n.Log.Bytes(), CosignerKey: n.Cosigner.Bytes(), StatementKey: n.Statement.Bytes()}
	return &custodyv1.PolicyPropose{Base: base[:], Quorum: policy.Quorum, Node: keys}, l.Private(n.Keys()...)
}
