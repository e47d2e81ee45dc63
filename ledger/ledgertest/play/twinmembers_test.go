package play_test

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// twinMembers is the naive model of sections 18.1 to 18.5 of SPEC.md, and of the policies of version 1.
type twinMembers struct {
	ledger           ledger.LedgerID
	name             string
	version, cluster uint32
	size, since      uint64 // of the ledger; index of the last handover or recovery
	policy, previous ledger.Policy
	confidential     bool
	nextRules        *custodyv1.RulesRelease
	proposals        []*twinProposal
	adopted          *twinProposal
	quotas           map[twinQuotaName]twinQuota
}

type twinProposal struct {
	*custodyv1.MembersPropose
	nodeKeys        *custodyv1.NodeKeys
	id              ledger.EventID
	by              ledger.PartyID
	keys, approvals []sign.PublicKey
	ends, adoptedAt uint64
}

type twinQuotaName struct {
	party ledger.PartyID
	keys  bool
}

type twinQuota struct{ used, until uint64 }

// twinNote says who signed a checkpoint, so that the model verifies no signature.
type twinNote struct {
	origin string
	size   uint64
	by     []ledger.PolicyNode
}

func (n twinNote) signedBy(cosigner sign.PublicKey) bool {
	return slices.ContainsFunc(n.by, func(o ledger.PolicyNode) bool { return o.Cosigner == cosigner })
}

func (n twinNote) final(p ledger.Policy) bool {
	signed := without(p.Nodes, func(o ledger.PolicyNode) bool { return !n.signedBy(o.Cosigner) })
	return n.origin == p.Origin && len(signed) >= int(p.Quorum)
}

func without[V any](list []V, drop func(V) bool) []V {
	return slices.DeleteFunc(slices.Clone(list), drop)
}

func majority(p ledger.Policy) uint32 { return uint32(len(p.Nodes)/2 + 1) }

func checkQuorum(quorum uint32, p ledger.Policy) ledger.Reason {
	return when(quorum < majority(p) || int(quorum) > len(p.Nodes), ledger.QuorumInvalid)
}

func memberID(p ledger.Policy, name string) ledger.PartyID {
	m, _ := p.Member(name)
	return m.ID
}

func found[V any](_ V, ok bool) bool { return ok }

func clash(a, b ledger.Endpoint) bool { return a.PeerAddress == b.PeerAddress || a.TLSKey == b.TLSKey }

func (t *twin) nodeOf(party ledger.PartyID) int {
	return slices.IndexFunc(t.policy.Nodes, func(n ledger.PolicyNode) bool { return memberID(t.policy, n.Association) == party })
}

func (t *twin) votes(party ledger.PartyID) bool { return t.nodeOf(party) >= 0 }

func (t *twin) advance(now uint64) {
	t.now = now
	if t.version < 2 {
		return
	}
	t.end(func(p *twinProposal) bool { return now > p.ends })
	if t.adopted != nil && now > t.adopted.ends {
		t.adopted = nil
	}
}

func (t *twin) end(which func(*twinProposal) bool) { t.proposals = without(t.proposals, which) }

// quota gives the acting association's count with this event, for the caller to keep.
func (t *twin) quota(keys bool) (keep func(), reason ledger.Reason) {
	name := twinQuotaName{t.who.id, keys}
	q := t.quotas[name]
	if t.now > q.until {
		q = twinQuota{until: t.now + 30*days}
	}
	q.used++
	return func() { t.quotas[name] = q }, when(q.used > 32, ledger.QuotaUsed)
}

// names is check 1 of the actions.
func (p *twinProposal) names(old ledger.Policy) ledger.Reason {
	return cmp.Or(
		when(found(old.Member(p.AddAssociation.GetName())) || found(old.Node(p.AddNode.GetId())), ledger.ChangeInvalid),
		when(p.RemoveAssociation != "" && !found(old.Member(p.RemoveAssociation)), ledger.ChangeInvalid),
		when(p.RemoveNode != "" && !found(old.Node(p.RemoveNode)), ledger.UnknownNode),
		when(p.nodeKeys != nil && !found(old.Node(p.nodeKeys.NodeId)), ledger.UnknownNode))
}

func (p *twinProposal) next(old ledger.Policy) (ledger.Policy, ledger.Reason) {
	next, fits := old, true
	next.Associations = without(old.Associations, func(m ledger.Member) bool { return m.Name == p.RemoveAssociation })
	next.Nodes = without(old.Nodes, func(n ledger.PolicyNode) bool { return n.Association == p.RemoveAssociation || n.ID == p.RemoveNode })
	if a := p.AddAssociation; a != nil {
		next.Associations = append(next.Associations, ledger.Member{Name: a.Name, ID: ledger.NewPartyID(public(a.GovernanceKey).ID())})
	}
	for i := range next.Nodes {
		if n := &next.Nodes[i]; n.ID == p.nodeKeys.GetNodeId() {
			n.Log, n.Cosigner, n.Statement = p.keys[0], p.keys[1], p.keys[2]
		}
	}
	if p.AddNode != nil {
		n := must(ledger.ParseNodeRecord(p.AddNode))
		fits = found(next.Member(n.Association)) && !found(next.NodeOf(n.Association)) &&
			!slices.ContainsFunc(old.Nodes, func(o ledger.PolicyNode) bool { return clash(n.Endpoint, o.Endpoint) })
		next.Nodes = append(next.Nodes, n)
	}
	if old.Quorum == majority(old) {
		next.Quorum = majority(next)
	}
	next.Quorum = cmp.Or(p.Quorum, min(next.Quorum, uint32(len(next.Nodes))))
	return next, cmp.Or(p.names(old), when(!fits || len(next.Nodes) == 0 || len(next.Associations) > 64, ledger.ChangeInvalid), checkQuorum(next.Quorum, next))
}

func (p *twinProposal) onlyQuorum() bool { return p.keepsMembersAndRules() && !p.Confidential }

func (p *twinProposal) keepsMembersAndRules() bool {
	return len(p.keys) == 0 && p.RemoveAssociation+p.RemoveNode == "" && p.Rules == nil
}

func (p *twinProposal) addsNodeOf(association string) bool {
	return p.AddNode != nil && p.AddNode.Association == association
}

func (t *twin) newProposal(b *custodyv1.MembersPropose) *twinProposal {
	return &twinProposal{MembersPropose: b, id: t.e.ID, by: t.who.id, keys: introduced(t.e.Body), ends: t.now + 90*days}
}

func malformed(n *custodyv1.NodeRecord) bool {
	_, err := ledger.ParseNodeRecord(n)
	return err != nil
}

func (t *twin) proposeMembers(b *custodyv1.MembersPropose) ledger.Reason {
	p, a := t.newProposal(b), b.AddAssociation
	switch {
	case !t.votes(p.by):
		return ledger.NoNode
	case a != nil && !ledger.IsAssociationName(a.Name):
		return ledger.InvalidField
	case a != nil && !ledger.IsCountry(a.Country):
		return ledger.CountryInvalid
	case b.AddNode != nil && malformed(b.AddNode):
		return ledger.InvalidField
	case b.Rules != nil && b.Rules.Version != t.version+1:
		return ledger.ChangeInvalid
	case p.onlyQuorum() && (b.Quorum == 0 || b.Quorum == t.policy.Quorum), b.Confidential && t.confidential:
		return ledger.PolicyUnchanged
	}
	return t.propose(p)
}

func (t *twin) policyID() [32]byte {
	u32 := func(n uint32) string { return string(binary.BigEndian.AppendUint32(nil, n)) }
	sized := func(parts ...string) (all string) {
		for _, part := range parts {
			all += u32(uint32(len(part))) + part
		}
		return all
	}
	var associations, nodes, keys string
	for _, m := range t.policy.Associations {
		associations += sized(sized(m.Name, string(m.ID[:])))
	}
	for _, n := range t.policy.Nodes {
		log, cosigner, statement := string(n.Log.Bytes()), string(n.Cosigner.Bytes()), string(n.Statement.Bytes())
		keys += log + cosigner + statement
		nodes += sized(sized(n.ID, n.Association, "\x01", n.PeerAddress, n.ClientAddress, string(n.TLSKey[:]), log, cosigner, statement))
	}
	if t.version < 2 {
		return sha256.Sum256([]byte("custody/policy/v1\n" + u32(t.policy.Quorum) + keys))
	}
	return sha256.Sum256([]byte("custody/members/v1\n" + sized(t.policy.Origin, u32(t.policy.Quorum), associations, nodes, "")))
}

func (t *twin) proposePolicy(b *custodyv1.PolicyPropose) ledger.Reason {
	switch own := t.nodeOf(t.who.id); {
	case own < 0:
		return ledger.NoNode
	case t.version < 2 && t.adopted != nil:
		return ledger.PolicyPending
	case [32]byte(b.Base) != t.policyID():
		return ledger.PolicyStale
	case checkQuorum(b.Quorum, t.policy) != "":
		return ledger.QuorumInvalid
	case b.Node == nil && b.Quorum == t.policy.Quorum:
		return ledger.PolicyUnchanged
	case b.Node != nil && b.Node.NodeId != t.policy.Nodes[own].ID:
		return ledger.UnknownNode
	}
	p := t.newProposal(&custodyv1.MembersPropose{})
	p.nodeKeys = b.Node
	if b.Quorum != t.policy.Quorum {
		p.Quorum = b.Quorum
	}
	if t.version >= 2 {
		return t.propose(p)
	}
	t.end(func(o *twinProposal) bool { return o.by == p.by })
	return t.addApproval(p)
}

func (t *twin) propose(p *twinProposal) ledger.Reason {
	_, misfit := p.next(t.policy)
	own := without(t.proposals, func(o *twinProposal) bool { return o.by != p.by })
	keep, used := t.quota(false)
	if reason := cmp.Or(misfit, when(len(own) >= 4, ledger.QuotaUsed), used); reason != "" {
		return reason
	}
	if reason := t.addApproval(p); reason != "" {
		return reason
	}
	keep()
	return ""
}

func (t *twin) proposal(id []byte) (*twinProposal, ledger.Reason) {
	for _, p := range t.proposals {
		if p.id == ledger.EventID(id) {
			return p, ""
		}
	}
	if t.adopted != nil && t.adopted.id == ledger.EventID(id) {
		return t.adopted, ledger.PolicyPending
	}
	return nil, ledger.UnknownProposal
}

func (t *twin) approve(b *custodyv1.PolicyApprove) ledger.Reason {
	p, reason := t.proposal(b.Proposal)
	if reason = cmp.Or(when(!t.votes(t.who.id), ledger.NoNode), reason); reason != "" {
		return reason
	}
	return t.addApproval(p)
}

func (t *twin) ownKey(key sign.PublicKey) bool { return t.keys[key].party == t.who.id }

func (t *twin) addApproval(p *twinProposal) ledger.Reason {
	approvals := append(without(p.approvals, t.ownKey), t.signer)
	if len(approvals) < int(t.policy.Quorum) {
		if len(approvals) == len(p.approvals) {
			return ledger.AlreadyApproved
		}
		p.approvals = approvals
		if !slices.Contains(t.proposals, p) {
			t.proposals = append(t.proposals, p)
		}
		return ""
	}
	_, misfit := p.next(t.policy)
	waits := t.adopted != nil && !t.adopted.addsNodeOf(p.RemoveAssociation)
	if reason := cmp.Or(when(waits, ledger.PolicyPending), misfit, when(t.inUse(p.keys), ledger.KeyInUse)); reason != "" {
		return reason
	}
	for _, key := range p.keys {
		t.keys[key] = twinKey{party: p.by}
	}
	t.adopted, p.adoptedAt, p.ends = p, t.size, t.now+7*days
	t.end(func(o *twinProposal) bool { return o == p || t.version < 2 })
	return ""
}

func (t *twin) withdrawProposal(b *custodyv1.ProposalWithdraw) ledger.Reason {
	p, reason := t.proposal(b.Proposal)
	if p == nil || p == t.adopted && (p.by != t.who.id || p.AddNode == nil) {
		return reason
	}
	keep, used := t.quota(false)
	switch {
	case p.by != t.who.id && !slices.ContainsFunc(p.approvals, t.ownKey):
		return ledger.NotConcerned
	case used != "":
		return used
	case p == t.adopted:
		t.adopted = nil
	case p.by == t.who.id:
		t.end(func(o *twinProposal) bool { return o == p })
	default:
		p.approvals = without(p.approvals, t.ownKey)
	}
	keep()
	return ""
}

func (t *twin) setRecoveryKey(party ledger.PartyID, wire []byte) {
	t.revoke(without(t.liveKeys(party), func(key sign.PublicKey) bool { return !t.keys[key].recovery })...)
	t.keys[public(wire)] = twinKey{party: party, recovery: true}
}

func (t *twin) enforce(next ledger.Policy) {
	t.previous, t.policy, t.since, t.adopted = t.policy, next, t.size, nil
	for _, n := range next.Nodes {
		for _, key := range n.Keys() {
			t.keys[key] = twinKey{party: memberID(next, n.Association)}
		}
	}
}

func (t *twin) handOver(note twinNote) ledger.Reason {
	p := t.adopted
	if p == nil || note.size <= p.adoptedAt || !note.final(t.policy) {
		return ledger.HandoverInvalid
	}
	next, _ := p.next(t.policy)
	if t.version >= 2 && !note.final(next) || p.AddNode != nil && !note.signedBy(public(p.AddNode.CosignerKey)) {
		return ledger.HandoverInvalid
	}
	t.enforce(next)
	if a := p.AddAssociation; a != nil {
		id := memberID(next, a.Name)
		t.parties[id] = &twinParty{id: id, association: true}
		t.keys[public(a.GovernanceKey)] = twinKey{party: id, scopes: administer}
		t.setRecoveryKey(id, a.RecoveryKey)
	}
	if p.RecoveryKey != nil {
		t.setRecoveryKey(p.by, p.RecoveryKey)
	}
	if gone := t.parties[memberID(t.previous, p.RemoveAssociation)]; gone != nil {
		gone.left = t.now
		t.revoke(t.liveKeys(gone.id)...)
	}
	t.confidential = t.confidential || p.Confidential
	t.nextRules = cmp.Or(p.Rules, t.nextRules)
	for _, o := range t.proposals {
		o.approvals = without(o.approvals, func(key sign.PublicKey) bool { return !t.votes(t.keys[key].party) })
	}
	t.end(func(o *twinProposal) bool {
		return o.names(next) != "" || o.addsNodeOf(p.RemoveAssociation) ||
			o.nodeKeys != nil && o.nodeKeys.NodeId == p.nodeKeys.GetNodeId() ||
			o.Rules != nil && p.Rules != nil || o.onlyQuorum() && p.Quorum != 0 ||
			p.Confidential && o.Confidential && o.keepsMembersAndRules() && o.Quorum == 0 ||
			o.RecoveryKey != nil && (p.RecoveryKey != nil && o.by == p.by || !t.votes(o.by))
	})
	return ""
}

func (t *twin) moveNode(b *custodyv1.NodeEndpoint) ledger.Reason {
	own := t.nodeOf(t.who.id)
	if own < 0 {
		return ledger.NoNode
	}
	nodes := slices.Clone(t.policy.Nodes)
	for _, p := range append(slices.Clone(t.proposals), t.adopted) {
		if p != nil && p.AddNode != nil {
			nodes = append(nodes, must(ledger.ParseNodeRecord(p.AddNode)))
		}
	}
	endpoint, err := ledger.ParseEndpoint(b)
	keep, used := t.quota(false)
	switch {
	case err != nil:
		return ledger.InvalidField
	case endpoint == nodes[own].Endpoint:
		return ledger.PolicyUnchanged
	case slices.ContainsFunc(nodes, func(n ledger.PolicyNode) bool { return n.ID != nodes[own].ID && clash(n.Endpoint, endpoint) }):
		return ledger.ChangeInvalid
	case used != "":
		return used
	}
	keep()
	nodes[own].Endpoint = endpoint
	t.policy.Nodes = nodes[:len(t.policy.Nodes)]
	return ""
}

func (t *twin) changeKeys(b *custodyv1.GovernanceKeys) ledger.Reason {
	live := t.liveKeys(t.who.id)
	revoked := without(live, func(key sign.PublicKey) bool {
		return key == t.signer || !slices.ContainsFunc(b.Revoke, func(id []byte) bool { return sign.KeyID(id) == key.ID() })
	})
	left := len(live) - 1 - len(revoked) + min(len(b.Add), 1)
	keep, used := t.quota(true)
	if reason := cmp.Or(when(!t.keys[t.signer].recovery, ledger.MissingScope), when(len(revoked) != len(b.Revoke), ledger.UnknownRevokedKey),
		when(left < 1, ledger.LastAdministerKey), when(left > 8, ledger.TooLarge), used); reason != "" {
		return reason
	}
	keep()
	t.revoke(revoked...)
	for _, p := range t.proposals {
		p.approvals = without(p.approvals, func(key sign.PublicKey) bool { return t.keys[key].revoked })
	}
	if len(revoked) > 0 {
		delete(t.quotas, twinQuotaName{party: t.who.id})
	}
	if b.Add != nil {
		t.keys[public(b.Add)] = twinKey{party: t.who.id, scopes: administer}
	}
	if b.RecoveryKey != nil {
		t.setRecoveryKey(t.who.id, b.RecoveryKey)
	}
	t.end(func(p *twinProposal) bool { return p.by == t.who.id && p.RecoveryKey != nil })
	return ""
}

// tally judges the votes on a motion, and gives each voter with the recovery key that it names.
func (t *twin) tally(r ledger.Resolution, activation bool, needed uint32) (map[ledger.PartyID][]byte, ledger.Reason) {
	id, voters := sha256.Sum256(append([]byte("custody/motion/v1\n"), r.Motion...)), map[ledger.PartyID][]byte{}
	for _, signed := range r.Votes {
		t.e, _ = ledger.DecodeEvent(ledger.RulesVersion2, signed)
		vote := t.e.Body.(*custodyv1.Vote)
		_, again := voters[t.e.Party]
		if reason := cmp.Or(when(t.e.Ledger != t.ledger, ledger.WrongLedger), when([32]byte(vote.Motion) != id, ledger.ResolutionInvalid),
			when(again, ledger.AlreadyApproved), when(t.now > t.e.NotAfter, ledger.EventExpired),
			when(activation != (vote.RecoveryKey != nil), ledger.ResolutionInvalid),
			t.authorized(), when(!t.votes(t.e.Party), ledger.NoNode)); reason != "" {
			return nil, reason
		}
		voters[t.e.Party] = vote.RecoveryKey
		for _, key := range introduced(vote) { // in use for the votes that follow
			t.keys[key] = twinKey{party: t.e.Party}
			defer delete(t.keys, key)
		}
	}
	return voters, when(len(voters) < int(needed), ledger.VotesMissing)
}

func (t *twin) activate(b *custodyv1.RulesRelease, r ledger.Resolution) ledger.Reason {
	switch {
	case b.Version != t.version+1:
		return ledger.ResolutionInvalid
	case b.Version > 2:
		reason := cmp.Or(when(len(r.Votes) > 0 || !proto.Equal(b, t.nextRules), ledger.ResolutionInvalid), when(b.Version > 5, ledger.RulesUnknown))
		if reason == "" {
			t.version, t.nextRules = b.Version, nil
			t.end(func(p *twinProposal) bool { return p.Rules != nil })
		}
		return reason
	case t.adopted != nil:
		return ledger.PolicyPending
	}
	voters, reason := t.tally(r, true, t.policy.Quorum)
	if reason != "" {
		return reason
	}
	for id, key := range voters {
		t.setRecoveryKey(id, key)
	}
	t.version, t.cluster, t.proposals = 2, 1, nil
	return ""
}

func (t *twin) setAside(b *custodyv1.SetAside, r ledger.Resolution) ledger.Reason {
	_, votes := t.tally(r, false, t.policy.Quorum)
	return cmp.Or(when(!found(t.policy.Node(b.NodeId)), ledger.UnknownNode),
		when(b.UntilMs <= b.FromMs || b.UntilMs > b.FromMs+days, ledger.ResolutionInvalid), when(t.now > b.UntilMs, ledger.EventExpired), votes)
}

func (t *twin) recoverLedger(b *custodyv1.RecoveryRecord, r ledger.Resolution, kept, lost twinNote) ledger.Reason {
	final := kept.size > t.since && kept.final(t.policy) || kept.size <= t.since && kept.final(t.previous)
	if t.version < 2 || b.Cluster != t.cluster+1 || b.Size != t.size || !final || b.LostNote != nil && lost.size <= t.size {
		return ledger.ResolutionInvalid
	}
	next := t.policy
	next.Nodes, next.Quorum = nil, b.Quorum
	var fresh []sign.PublicKey
	for _, record := range b.Nodes {
		n, err := ledger.ParseNodeRecord(record)
		if old, _ := t.policy.Node(n.ID); old.Association != n.Association || !slices.Equal(old.Keys(), n.Keys()) {
			fresh = append(fresh, n.Keys()...)
		}
		twice := slices.ContainsFunc(next.Nodes, func(o ledger.PolicyNode) bool {
			return o.ID == n.ID || o.Association == n.Association || clash(o.Endpoint, n.Endpoint)
		})
		if reason := cmp.Or(when(err != nil, ledger.InvalidField), when(twice || !found(next.Member(n.Association)), ledger.ChangeInvalid),
			when(t.inUse(fresh), ledger.KeyInUse)); reason != "" {
			return reason
		}
		next.Nodes = append(next.Nodes, n)
	}
	_, votes := t.tally(r, false, majority(t.policy))
	if reason := cmp.Or(checkQuorum(b.Quorum, next), votes); reason != "" {
		return reason
	}
	if b.LostNote != nil {
		next.Origin = fmt.Sprint(t.name, "/", b.Cluster)
	}
	t.enforce(next)
	t.cluster, t.proposals = b.Cluster, nil
	return ""
}
