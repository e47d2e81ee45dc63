package play_test

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The steps of a mixed history. Each is mostly right, and wrong in any of its parts by chance.

func pick[V any](h *mixed, of ...V) V { return of[h.IntN(len(of))] }

// mostly gives the usual value, and now and then another.
func mostly[V any](h *mixed, usual V, others ...V) V {
	if h.chance(7) {
		return pick(h, others...)
	}
	return usual
}

func (h *mixed) chance(percent int) bool { return h.IntN(100) < percent }

func (h *mixed) unique(n int) []byte {
	return binary.BigEndian.AppendUint64(make([]byte, n-8), h.Uint64())
}

func (h *mixed) step() {
	switch n := h.IntN(1000); {
	case n < 300:
		h.trade()
	case n < 600:
		pick(h, h.proposeMembers, h.carry)()
	case n < 930:
		pick(h, h.wait, h.wait, h.proposePolicy, h.approve, h.withdraw, h.moveNode, h.changeKeys, h.recoverParty, h.recoverParty, h.object)()
	case n < 999:
		pick(h, h.activate, h.recoverLedger, h.recoverLedger, h.setAside, h.handOver, h.admit, h.addKey, h.strayVote)()
	default:
		h.flood()
	}
}

// wait aims at the last millisecond of each period, and at its neighbours.
func (h *mixed) wait() {
	h.now += pick[uint64](h, 1, 7, 14, 14, 30, 44, 90)*days + h.Uint64N(3) - 1
	adopted, open := h.twin.adopted, len(h.twin.proposals)
	h.twin.advance(h.now)
	h.seen["lapsed proposal"] += open - len(h.twin.proposals)
	if adopted != h.twin.adopted {
		h.seen["lapsed adoption"]++
	}
}

func (h *mixed) trade() {
	if slices.ContainsFunc(h.cast.Parties, func(a *play.Actor) bool { return !h.world.Ledger.Parties[a.ID].Suspended() }) {
		h.submit(h.world.Draft(h.now)[0])
	}
}

func (h *mixed) newKey() []byte {
	if h.used > 0 && h.chance(2) {
		return h.spare[h.IntN(h.used)].Bytes()
	}
	h.used++
	return h.spare[h.used-1].Bytes()
}

// keyOf gives a live key of a party, and now and then any that it ever had.
func (h *mixed) keyOf(party ledger.PartyID, recovery bool) sign.PublicKey {
	all := without(h.keys, func(key sign.PublicKey) bool { return h.twin.keys[key].party != party })
	fit := without(all, func(key sign.PublicKey) bool {
		k := h.twin.keys[key]
		return k.revoked || k.recovery != recovery || !recovery && k.scopes == 0
	})
	if len(fit) == 0 || h.chance(5) {
		return pick(h, all...)
	}
	return pick(h, fit...)
}

func (h *mixed) node() ledger.PolicyNode { return pick(h, h.twin.policy.Nodes...) }

func (h *mixed) association() ledger.PartyID {
	return mostly(h, memberID(h.twin.policy, h.node().Association), append(h.dealers[:1:1], h.associations...)...)
}

func (h *mixed) event(by ledger.PartyID, body proto.Message) *custodyv1.Event {
	e := ledger.EventOf(body)
	e.LedgerId, e.Party, e.Nonce, e.OccurredAtMs, e.NotAfterMs = h.twin.ledger[:], by[:], h.unique(16), h.now, h.now
	if e.GetPartyAdmit() != nil {
		e.Commitments = []*custodyv1.Commitment{{Field: custodyv1.PrivateField_PRIVATE_FIELD_LEGAL_NAME, Hash: h.unique(32)}}
	}
	return e
}

func signWith(e *custodyv1.Event, keys []sign.PublicKey, private func(sign.PublicKey) sign.PrivateKey) ledger.SignedEvent {
	var signers []sign.PrivateKey
	for n, key := range keys {
		if !slices.Contains(keys[:n], key) {
			signers = append(signers, private(key))
		}
	}
	return must(ledger.Sign(e, signers...))
}

func (h *mixed) send(by ledger.PartyID, body proto.Message, others ...sign.PublicKey) bool {
	_, recovery := body.(*custodyv1.GovernanceKeys)
	return h.submit(signWith(h.event(by, body), append(slices.Concat(introduced(body), others), h.keyOf(by, recovery)), blank))
}

func (h *mixed) endpoint() *custodyv1.NodeEndpoint {
	taken := h.node().Record().Endpoint
	fresh := &custodyv1.NodeEndpoint{
		PeerAddress:   mostly(h, fmt.Sprint("peer.example.org:", 1+h.IntN(20)), taken.PeerAddress, "no-port"),
		ClientAddress: "client.example.org:1", TlsKeySha256: mostly(h, h.unique(32), taken.TlsKeySha256),
	}
	return mostly(h, fresh, taken)
}

func (h *mixed) newNode(association string) *custodyv1.NodeRecord {
	return &custodyv1.NodeRecord{
		Id: mostly(h, fmt.Sprint("node-", h.IntN(6)), h.node().ID), Association: mostly(h, association, h.node().Association, "x.example.org"),
		Duty: custodyv1.Duty_DUTY_FULL, Endpoint: h.endpoint(), LogKey: h.newKey(), CosignerKey: h.newKey(), StatementKey: h.newKey(),
	}
}

func (h *mixed) quorum() uint32 { return 1 + h.Uint32N(uint32(len(h.twin.policy.Nodes)+1)) }

func (h *mixed) proposeMembers() {
	b := &custodyv1.MembersPropose{}
	for range pick(h, 1, 1, 1, 2) {
		switch member := pick(h, h.twin.policy.Associations...).Name; h.IntN(8) {
		case 0:
			name := mostly(h, pick(h, "a", "x", "y", "z")+".example.org", "Capital")
			b.AddAssociation = &custodyv1.NewAssociation{Name: name, Country: mostly(h, "IN", "XX"), GovernanceKey: h.newKey(), RecoveryKey: h.newKey()}
			if h.chance(70) {
				b.AddNode = h.newNode(strings.ToLower(name))
			}
		case 1, 2:
			b.RemoveAssociation = mostly(h, member, "x.example.org")
		case 3:
			old, _ := h.twin.policy.NodeOf(member)
			b.AddNode, b.RemoveNode = h.newNode(member), old.ID
		case 4:
			b.RemoveNode = mostly(h, h.node().ID, "node-0")
		case 5:
			b.Quorum = h.quorum()
		case 6:
			next := max(h.twin.version+1, 3)
			b.Rules = &custodyv1.RulesRelease{Version: mostly(h, next, next-1, next+1), Release: fmt.Sprintf("v%d.%d.0", next, mostly(h, 0, 1))}
		case 7:
			b.RecoveryKey = h.newKey()
		}
	}
	if h.twin.version >= ledger.RulesVersion4 && h.chance(40) {
		b = pick(h, b, &custodyv1.MembersPropose{})
		b.Confidential = true
	}
	h.send(h.association(), b)
}

func (h *mixed) proposePolicy() {
	base, n := h.twin.policyID(), h.node()
	b := &custodyv1.PolicyPropose{Base: mostly(h, base[:], h.unique(32)), Quorum: h.quorum()}
	if h.chance(40) {
		b.Quorum = mostly(h, h.twin.policy.Quorum, b.Quorum)
		b.Node = &custodyv1.NodeKeys{NodeId: n.ID, LogKey: h.newKey(), CosignerKey: h.newKey(), StatementKey: h.newKey()}
	}
	h.send(mostly(h, memberID(h.twin.policy, n.Association), h.associations...), b)
}

func (h *mixed) proposal() []byte {
	if p := pick(h, append(slices.Clone(h.twin.proposals), h.twin.adopted)...); p != nil {
		return p.id[:]
	}
	return h.unique(32)
}

func (h *mixed) approve() { h.send(h.association(), &custodyv1.PolicyApprove{Proposal: h.proposal()}) }
func (h *mixed) withdraw() {
	h.send(h.association(), &custodyv1.ProposalWithdraw{Proposal: h.proposal()})
}
func (h *mixed) moveNode()  { h.send(h.association(), h.endpoint()) }
func (h *mixed) strayVote() { h.send(h.association(), &custodyv1.Vote{Motion: h.unique(32)}) }

// carry takes a proposal to its adoption, and often to its handover.
func (h *mixed) carry() {
	if t := h.twin; len(t.proposals) > 0 {
		p := pick(h, t.proposals...)
		for _, n := range t.policy.Nodes {
			if id := memberID(t.policy, n.Association); t.adopted == nil && id != p.by {
				h.send(id, &custodyv1.PolicyApprove{Proposal: p.id[:]})
			}
		}
	}
	if h.twin.adopted != nil && h.chance(70) {
		h.handOver()
	}
}

// note has most of the nodes cosign a checkpoint.
func (h *mixed) note(size uint64, nodes []ledger.PolicyNode) (*checkpoint.Note, twinNote) {
	p := h.twin.policy
	note := &checkpoint.Note{Checkpoint: checkpoint.Checkpoint{Origin: p.Origin, Size: size, Root: h.root(min(size, h.twin.size))}}
	said := twinNote{origin: p.Origin, size: size}
	for i, n := range nodes {
		if !said.signedBy(n.Cosigner) && (i == 0 || h.chance(90)) {
			said.by = append(said.by, n)
			note.Signatures = append(note.Signatures,
				p.LogKey(n).Sign(h.private[n.Log], note.Checkpoint, 0), p.CosignerKey(n).Sign(h.private[n.Cosigner], note.Checkpoint, h.now/1000))
		}
	}
	return note, said
}

func (h *mixed) handOver() {
	t, p := h.twin, h.twin.adopted
	nodes := t.policy.Nodes
	if p != nil && t.version >= 2 {
		next, _ := p.next(t.policy)
		nodes = slices.Concat(nodes, next.Nodes)
	}
	note, said := h.note(mostly(h, t.size, t.size-1), nodes)
	s := h.sequencer()
	_, got := s.Handover(note.Encode(), must(merkle.ConsistencyProof(h.leaves, note.Size, t.size)), h.root(t.size), h.now)
	if !h.verdict("handover", got, t.handOver(said)) {
		return
	}
	h.record(s)
	for field := range p.ProtoReflect().Range {
		h.seen["in force "+field.TextName()]++
	}
	if p.nodeKeys != nil {
		h.seen["in force node_keys"]++
	}
}

func (h *mixed) changeKeys() {
	by, b := h.association(), &custodyv1.GovernanceKeys{}
	if h.chance(70) {
		b.Add = h.newKey()
	}
	if h.chance(25) {
		b.RecoveryKey = h.newKey()
	}
	for range mostly(h, h.IntN(2), 2) {
		id := h.keyOf(by, false).ID()
		b.Revoke = append(b.Revoke, id[:])
	}
	h.send(by, b)
}

// flood runs one association into a limit.
func (h *mixed) flood() {
	by, kind := h.association(), h.IntN(4)
	for range []int{45, 38, 10, 6}[kind] {
		switch {
		case h.twin.size > 150:
		case kind == 0:
			h.send(by, h.endpoint())
		case kind == 1:
			h.send(by, &custodyv1.GovernanceKeys{RecoveryKey: h.newKey()})
		case kind == 2:
			h.send(by, &custodyv1.GovernanceKeys{Add: h.newKey()})
		default:
			h.send(by, &custodyv1.MembersPropose{RemoveNode: h.node().ID})
		}
	}
}

func (h *mixed) vote(motion *custodyv1.Motion, voters uint32) ledger.Resolution {
	r, nodes := must(ledger.NewResolution(motion)), h.twin.policy.Nodes
	id := r.MotionID()
	for _, n := range h.Perm(len(nodes))[:mostly(h, voters, max(voters, 1)-1, uint32(len(nodes)))] {
		vote, fault := &custodyv1.Vote{Motion: id[:]}, h.IntN(150)
		by := memberID(h.twin.policy, nodes[n].Association)
		if fault < 3 {
			by = pick(h, h.associations...)
		}
		if (motion.GetActivate() != nil) != (fault == 3) {
			vote.RecoveryKey = h.newKey()
		}
		e := h.event(by, vote)
		switch fault {
		case 4:
			e.LedgerId = h.unique(32)
		case 5:
			e.NotAfterMs--
		case 6:
			vote.Motion = h.unique(32)
		}
		r.Votes = append(r.Votes, signWith(e, append(introduced(vote), h.keyOf(by, false)), func(key sign.PublicKey) sign.PrivateKey { return h.private[key] }))
	}
	return r
}

func (h *mixed) resolve(action string, r ledger.Resolution, want ledger.Reason) {
	s := h.sequencer()
	if _, got := s.Resolve(h.genesis, r.Encode(), h.root(h.twin.size), h.now); h.verdict(action, got, want) {
		h.record(s)
	}
}

func (h *mixed) activate() {
	motion, voters := ledgertest.Activation(mostly(h, h.twin.version+1, 2, 3)), uint32(0)
	if motion.GetActivate().Version == 2 {
		voters = h.twin.policy.Quorum
	}
	r := h.vote(motion, voters)
	h.resolve("activation", r, h.twin.activate(motion.GetActivate(), r))
}

func (h *mixed) setAside() {
	from := mostly(h, h.now, h.now-days, h.now-days-1)
	b := &custodyv1.SetAside{NodeId: mostly(h, h.node().ID, "node-never-proposed"), FromMs: from, UntilMs: mostly(h, from+days, from, from+days+1)}
	r := h.vote(&custodyv1.Motion{What: &custodyv1.Motion_SetAside{SetAside: b}}, h.twin.policy.Quorum)
	_, got := rules.CheckSetAside(h.world.Ledger, h.twin.ledger, r.Encode(), h.now)
	h.verdict("set aside", got, h.twin.setAside(b, r))
}

func (h *mixed) recoverLedger() {
	t, root := h.twin, h.root(h.twin.size)
	size, signers := t.size-h.Uint64N(3), t.policy.Nodes
	if size <= t.since && h.chance(70) {
		signers = t.previous.Nodes
	}
	note, kept := h.note(size, signers)
	b := &custodyv1.RecoveryRecord{Cluster: mostly(h, t.cluster+1, t.cluster+2), Size: mostly(h, t.size, t.size+1), Root: root[:], AtMs: h.now, KeptNote: note.Encode()}
	for _, hash := range must(merkle.ConsistencyProof(h.leaves, size, t.size)) {
		b.KeptProof = append(b.KeptProof, hash[:])
	}
	var lost twinNote
	if h.chance(30) {
		note, lost = h.note(t.size+h.Uint64N(5), signers[:1])
		b.LostNote = note.Encode()
	}
	for i, m := range t.policy.Associations {
		if n, ok := t.policy.NodeOf(m.Name); ok && h.chance(70) {
			b.Nodes = append(b.Nodes, n.Record())
		} else if i == 0 || h.chance(50) {
			b.Nodes = append(b.Nodes, h.newNode(m.Name))
		}
	}
	b.Quorum = mostly(h, uint32(len(b.Nodes)/2+1), h.quorum())
	r := h.vote(&custodyv1.Motion{What: &custodyv1.Motion_Recover{Recover: b}}, majority(t.policy))
	h.resolve("recovery", r, t.recoverLedger(b, r, kept, lost))
}

func (h *mixed) admit() {
	b := &custodyv1.PartyAdmit{Key: h.newKey(), RecoveryKey: h.newKey(), Scopes: allScopes, Country: mostly(h, "BE", "XX"), Role: custodyv1.Role_ROLE_AUDITOR}
	if h.send(h.association(), b) {
		auditor := &play.Actor{ID: ledger.NewPartyID(public(b.Key).ID()), Role: b.Role, Country: b.Country, Key: blank(public(b.Key))}
		h.cast.Parties, h.dealers = append(h.cast.Parties, auditor), append(h.dealers, auditor.ID)
	}
}

func (h *mixed) addKey() {
	h.send(pick(h, h.dealers...), &custodyv1.KeyAdd{Key: h.newKey(), Scopes: pick[uint32](h, read, allScopes)})
}

func (h *mixed) actor(id []byte) *play.Actor {
	return h.cast.Parties[slices.Index(h.dealers, ledger.PartyID(id))]
}

func (h *mixed) recoverParty() {
	party, heir := pick(h, h.dealers...), pick(h, h.dealers...)
	b := &custodyv1.PartyRecover{Party: party[:], Key: h.newKey(), RecoveryKey: h.newKey(), Complete: h.chance(10)}
	switch {
	case h.notice != nil && h.chance(70):
		b, party = h.notice, ledger.PartyID(h.notice.Party)
		b.Complete = true
		if h.chance(60) {
			h.wait()
		}
	case h.chance(50):
		b.Complete = h.chance(50)
		b.Succession = &custodyv1.Succession{Successor: heir[:], Ground: custodyv1.SuccessionGround(1 + h.IntN(3)), Agreed: mostly(h, b.Complete, !b.Complete)}
	default:
		b.Party = mostly(h, b.Party, h.unique(20), h.associations[0][:])
	}
	var others []sign.PublicKey
	if b.Succession != nil {
		others = append(others, h.actor(b.Succession.Successor).Key.Public())
	}
	if b.Succession.GetAgreed() {
		others = append(others, h.actor(b.Party).Key.Public())
	}
	sponsor := h.world.Ledger.Parties[party].Memberships[0].Association
	if !h.send(pick(h, sponsor, sponsor, h.association()), b, others...) {
		return
	}
	if h.notice = b; b.Complete {
		h.notice, h.actor(b.Party).Key = nil, blank(public(b.Key))
		if b.Succession != nil {
			h.seen["in force successor"]++
		}
	}
}

func (h *mixed) object() {
	party := pick(h, h.dealers...)
	if h.notice != nil {
		party = ledger.PartyID(h.notice.Party)
	}
	h.send(pick(h, party, h.association()), &custodyv1.PartyObject{Party: mostly(h, party[:], h.unique(20), h.associations[0][:])})
}
