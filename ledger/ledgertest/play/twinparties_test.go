package play_test

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The naive model of keys and parties: sections 14, 18.6 and 18.7 of SPEC.md.

const administer, allScopes, read = 64, 127, 128

type twinKey struct {
	party             ledger.PartyID
	scopes            uint32
	recovery, revoked bool
}

type twinNotice struct {
	by, successor ledger.PartyID
	key, recovery sign.KeyID
	due           uint64
}

func must[V any](value V, err error) V {
	if err != nil {
		panic(err)
	}
	return value
}

// when gives a reason if it applies; cmp.Or picks the first of several.
func when(applies bool, reason ledger.Reason) ledger.Reason {
	if applies {
		return reason
	}
	return ""
}

func public(wire []byte) sign.PublicKey { return must(sign.ParsePublicKey(wire)) }

func introduced(body any) (keys []sign.PublicKey) {
	var wires [][]byte
	switch b := body.(type) {
	case *custodyv1.PartyAdmit:
		wires = [][]byte{b.Key, b.RecoveryKey}
	case *custodyv1.PartyRecover:
		wires = [][]byte{b.Key, b.RecoveryKey}
	case *custodyv1.KeyAdd:
		wires = [][]byte{b.Key}
	case *custodyv1.Vote:
		wires = [][]byte{b.RecoveryKey}
	case *custodyv1.GovernanceKeys:
		wires = [][]byte{b.Add, b.RecoveryKey}
	case *custodyv1.PolicyPropose:
		wires = [][]byte{b.Node.GetLogKey(), b.Node.GetCosignerKey(), b.Node.GetStatementKey()}
	case *custodyv1.MembersPropose:
		a, n := b.AddAssociation, b.AddNode
		wires = [][]byte{a.GetGovernanceKey(), a.GetRecoveryKey(), n.GetLogKey(), n.GetCosignerKey(), n.GetStatementKey(), b.RecoveryKey}
	}
	for _, wire := range wires {
		if wire != nil {
			keys = append(keys, public(wire))
		}
	}
	return keys
}

func (t *twin) inUse(keys []sign.PublicKey) bool {
	for n, key := range keys {
		if _, known := t.keys[key]; known || slices.Contains(keys[:n], key) {
			return true
		}
	}
	return false
}

func (t *twin) liveKeys(party ledger.PartyID) (keys []sign.PublicKey) {
	for key, k := range t.keys {
		if k.party == party && !k.revoked && (k.scopes != 0 || k.recovery) {
			keys = append(keys, key)
		}
	}
	return keys
}

func (t *twin) revoke(keys ...sign.PublicKey) {
	for _, key := range keys {
		k := t.keys[key]
		k.revoked = true
		t.keys[key] = k
	}
}

func (t *twin) knownFields() ledger.Reason {
	if t.version >= 2 {
		return ""
	}
	switch b := t.e.Body.(type) {
	case *custodyv1.MembersPropose, *custodyv1.ProposalWithdraw, *custodyv1.NodeEndpoint, *custodyv1.GovernanceKeys,
		*custodyv1.Vote, *custodyv1.PartyRecover, *custodyv1.PartyObject:
		return ledger.UnknownEventType
	case *custodyv1.PartyAdmit:
		return when(b.Role == custodyv1.Role_ROLE_AUDITOR, ledger.InvalidField)
	case *custodyv1.KeyAdd:
		return when(b.Scopes >= read, ledger.InvalidField)
	}
	return ""
}

// scoped does not tell the scopes of trade apart: the keys that trade here have them all.
func (t *twin) scoped() bool {
	switch t.e.Body.(type) {
	case *custodyv1.GovernanceKeys, *custodyv1.PartyObject:
		return true
	}
	return t.keys[t.signer].scopes&administer != 0
}

func (t *twin) lacksSecond(second []byte) bool { return len(second) == 0 && len(t.policy.Nodes) > 1 }

func (p *twinParty) takesNoGoods() bool {
	return p.role == custodyv1.Role_ROLE_AUDITOR || p.successor != ledger.PartyID{}
}

func (t *twin) suspended(p *twinParty) bool {
	for id, stands := range p.sponsors {
		if left := t.parties[id].left; stands && (left == 0 || t.now <= left+90*days) {
			return false
		}
	}
	return !p.association
}

func (t *twin) answers(association ledger.PartyID, p *twinParty) bool {
	for id := range p.sponsors {
		if t.parties[id].left == 0 {
			_, member := p.sponsors[association]
			return member
		}
	}
	return t.votes(association)
}

func (t *twin) vouches(association ledger.PartyID, p *twinParty) bool {
	for id, stands := range p.sponsors {
		if stands && t.parties[id].left == 0 {
			return p.sponsors[association]
		}
	}
	return t.answers(association, p)
}

func (t *twin) admit(b *custodyv1.PartyAdmit) ledger.Reason {
	if !ledger.IsCountry(b.Country) {
		return ledger.CountryInvalid
	}
	id := ledger.NewPartyID(public(b.Key).ID())
	t.parties[id] = &twinParty{id: id, role: b.Role, sponsors: map[ledger.PartyID]bool{t.who.id: true}}
	t.keys[public(b.Key)] = twinKey{party: id, scopes: b.Scopes}
	t.keys[public(b.RecoveryKey)] = twinKey{party: id, scopes: administer, recovery: true}
	return ""
}

func (t *twin) addKey(b *custodyv1.KeyAdd) ledger.Reason {
	if n := len(t.liveKeys(t.who.id)); n >= 72 || n >= 64 && (t.version < 2 || !t.keys[t.signer].recovery) {
		return ledger.TooLarge
	}
	t.keys[public(b.Key)] = twinKey{party: t.who.id, scopes: b.Scopes}
	return ""
}

func (t *twin) dealer(id []byte) (*twinParty, ledger.Reason) {
	p := t.parties[ledger.PartyID(id)]
	if p == nil {
		return nil, ledger.UnknownParty
	}
	return p, when(p.association, ledger.AssociationExcluded)
}

func (t *twin) recoverParty(b *custodyv1.PartyRecover) ledger.Reason {
	p, reason := t.dealer(b.Party)
	if reason != "" {
		return reason
	}
	reason = when(!t.vouches(t.who.id, p), ledger.NotSponsor)
	notice := twinNotice{by: t.who.id, key: public(b.Key).ID(), recovery: public(b.RecoveryKey).ID(), due: p.notice.due}
	if b.Succession != nil {
		heir := t.parties[ledger.PartyID(b.Succession.Successor)]
		notice.successor = heir.id
		reason = cmp.Or(reason, when(heir == p, ledger.CountersignerInvalid), when(t.suspended(heir), ledger.PartySuspended), when(heir.takesNoGoods(), ledger.TakesNoGoods))
	}
	if b.Complete && !b.Succession.GetAgreed() {
		reason = cmp.Or(reason, when(notice != p.notice || t.now > notice.due+30*days, ledger.NoNotice), when(t.now < notice.due, ledger.NoticeRunning))
	}
	if reason != "" {
		return reason
	}
	if !b.Complete {
		notice.due = t.now + 14*days
		p.notice = notice
		return ""
	}
	t.revoke(t.liveKeys(p.id)...)
	t.keys[public(b.Key)] = twinKey{party: p.id, scopes: allScopes}
	t.keys[public(b.RecoveryKey)] = twinKey{party: p.id, scopes: administer, recovery: true}
	p.notice, p.successor = twinNotice{}, cmp.Or(notice.successor, p.successor)
	return ""
}

func (t *twin) object(b *custodyv1.PartyObject) ledger.Reason {
	p, reason := t.dealer(b.Party)
	switch {
	case reason != "":
		return reason
	case p != t.who && !t.answers(t.who.id, p):
		return ledger.NotConcerned
	case t.keys[t.signer].scopes&^read == 0:
		return ledger.MissingScope
	case t.now > p.notice.due+30*days:
		return ledger.NoNotice
	}
	p.notice = twinNotice{}
	return ""
}
