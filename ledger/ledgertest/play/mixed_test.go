package play_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var mixedHistories = flag.Int("mixed", 2500, "how many random histories of both rules versions are compared with the naive model")

// outcomes must all occur: an action, and what becomes of it.
var outcomes = map[string]string{
	"activation":       "recorded RESOLUTION_INVALID POLICY_PENDING VOTES_MISSING ALREADY_APPROVED EVENT_EXPIRED WRONG_LEDGER KEY_IN_USE",
	"recovery":         "recorded RESOLUTION_INVALID INVALID_FIELD CHANGE_INVALID KEY_IN_USE QUORUM_INVALID VOTES_MISSING",
	"set aside":        "recorded UNKNOWN_NODE RESOLUTION_INVALID EVENT_EXPIRED VOTES_MISSING",
	"handover":         "recorded HANDOVER_INVALID",
	"in force":         "add_association remove_association add_node remove_node quorum rules recovery_key node_keys successor",
	"lapsed":           "adoption proposal membership",
	"MembersPropose":   "recorded UNKNOWN_EVENT_TYPE FORMER_MEMBER NO_NODE INVALID_FIELD COUNTRY_INVALID CHANGE_INVALID POLICY_UNCHANGED UNKNOWN_NODE QUORUM_INVALID QUOTA_USED",
	"PolicyPropose":    "recorded NO_NODE POLICY_PENDING POLICY_STALE QUORUM_INVALID POLICY_UNCHANGED UNKNOWN_NODE",
	"PolicyApprove":    "recorded NO_NODE POLICY_PENDING UNKNOWN_PROPOSAL ALREADY_APPROVED KEY_IN_USE KEY_REVOKED MISSING_SCOPE NOT_ASSOCIATION",
	"ProposalWithdraw": "recorded POLICY_PENDING UNKNOWN_PROPOSAL NOT_CONCERNED",
	"NodeEndpoint":     "recorded NO_NODE INVALID_FIELD POLICY_UNCHANGED CHANGE_INVALID QUOTA_USED",
	"GovernanceKeys":   "recorded MISSING_SCOPE UNKNOWN_REVOKED_KEY LAST_ADMINISTER_KEY TOO_LARGE QUOTA_USED",
	"PartyRecover":     "recorded UNKNOWN_PARTY ASSOCIATION_EXCLUDED NOT_SPONSOR COUNTERSIGNER_INVALID PARTY_SUSPENDED TAKES_NO_GOODS NO_NOTICE NOTICE_RUNNING",
	"PartyObject":      "recorded UNKNOWN_PARTY ASSOCIATION_EXCLUDED NOT_CONCERNED MISSING_SCOPE NO_NOTICE",
	"PartyAdmit":       "recorded INVALID_FIELD",
	"KeyAdd":           "recorded INVALID_FIELD",
	"Vote":             "RESOLUTION_INVALID",
	"ItemRegister":     "recorded TAKES_NO_GOODS PARTY_SUSPENDED",
	"Offer":            "recorded TAKES_NO_GOODS",
}

// The rules and the naive model agree on histories that begin under version 1 and go on
// under version 2, with trade between changes of members, nodes and keys.
func TestMixedHistories(t *testing.T) {
	suitetest.NeedLong(t)
	mix := play.Mix{Register: 4, Sales: 12, Lending: 12, Outside: 4, Papers: 3, Incidents: 6}
	// The rarest outcomes take more than 2,000 histories.
	search(t, suitetest.Size(2500, *mixedHistories), mix, (*mixed).play, outcomes)
}

// search plays so many histories, and demands that all outcomes occur.
func search(t *testing.T, count int, mix play.Mix, history func(*mixed), outcomes map[string]string) {
	foundings := []*founding{newFounding(t, 2), newFounding(t, 3), newFounding(t, 4)}
	seen, failed := map[string]int{}, 0
	var lengths []int
	for seed := *firstSeed; len(lengths) < count && failed < 10; seed++ {
		h := foundings[seed%3].begin(seed, mix, seen)
		history(h)
		h.compareAll()
		lengths = append(lengths, len(h.told))
		if h.err != nil {
			failed++
			t.Errorf("seed %d (run again with -first %[1]d): %v\nafter %s", seed, h.err, strings.Join(h.told, ", "))
		}
	}
	slices.Sort(lengths)
	t.Logf("%d histories of %d to %d steps, median %d: %v", len(lengths), lengths[0], lengths[len(lengths)-1], lengths[len(lengths)/2], seen)
	if isReplay := *firstSeed != 0 && count < 2500; isReplay || t.Failed() {
		return // the quick sizes are known to be enough only for the default seeds
	}
	for action, list := range outcomes {
		for _, outcome := range strings.Fields(list) {
			if seen[action+" "+outcome] == 0 {
				t.Errorf("no history has %s %s", action, outcome)
			}
		}
	}
}

// founding is what histories begin with. They share its keys, because making keys is slow.
type founding struct {
	genesis *ledger.Genesis
	cast    *play.Cast
	leaves  leaves
	spare   []sign.PublicKey
	private map[sign.PublicKey]sign.PrivateKey
}

// leaves is a merkle.Reader for fewer than 256 entries.
type leaves []merkle.Hash

func (l leaves) Hashes(_ uint8, from, to uint64) ([]merkle.Hash, error) {
	return slices.Clone(l[from:to]), nil
}

func newFounding(t *testing.T, associations int) *founding {
	l := ledgertest.New(t, associations)
	var keys []sign.PrivateKey
	for _, a := range l.Founders {
		keys = append(keys, a.Key)
	}
	cast, _ := l.Cast(1)
	f := &founding{genesis: l.Genesis, cast: cast, private: map[sign.PublicKey]sign.PrivateKey{}}
	for _, p := range cast.Parties {
		keys = append(keys, p.Key, p.RecoveryKey())
	}
	for _, entry := range l.Entries {
		f.leaves = append(f.leaves, merkle.LeafHash(entry))
	}
	for _, n := range l.Policy().InForce.Nodes {
		keys = append(keys, l.Private(n.Keys()...)...)
	}
	for range 500 {
		key := l.NewKey()
		keys, f.spare = append(keys, key), append(f.spare, key.Public())
	}
	for _, key := range keys {
		f.private[key.Public()] = key
	}
	return f
}

// blank signs with zeroes, for speed: the rules take an event's signatures as verified.
func blank(key sign.PublicKey) sign.PrivateKey {
	return sign.Delegate(key, func([]byte) sign.Signature { return make(sign.Signature, 64) })
}

// mixed is one history, played on the rules and on the naive model.
type mixed struct {
	founding
	*rand.Rand
	world                 *play.World
	twin                  *twin
	now                   uint64
	used                  int              // of the spare keys
	keys                  []sign.PublicKey // all on the ledger, in order
	associations, dealers []ledger.PartyID
	notice                *custodyv1.PartyRecover // the last that was recorded
	seen                  map[string]int
	told                  []string
	err                   error // the first disagreement
}

func (f founding) begin(seed uint64, mix play.Mix, seen map[string]int) *mixed {
	cast := *f.cast
	f.cast, f.leaves = &cast, slices.Clone(f.leaves)
	h := &mixed{founding: f, Rand: rand.New(rand.NewPCG(seed, 'm')), now: cast.Start, seen: seen}
	copies := func(actors []*play.Actor) (list []*play.Actor, ids []ledger.PartyID) {
		for _, a := range actors {
			c := *a
			c.Key = blank(a.Key.Public())
			list, ids, h.keys = append(list, &c), append(ids, a.ID), append(h.keys, a.Key.Public())
		}
		return list, ids
	}
	cast.Associations, h.associations = copies(cast.Associations)
	cast.Parties, h.dealers = copies(cast.Parties)
	h.world = play.New(&cast, play.Options{Seed: seed, Mix: mix})
	h.twin = newTwin(&cast, h.world.Ledger)
	h.twin.policy, h.twin.name, h.twin.size = f.genesis.Members(h.twin.policy), f.genesis.Name, uint64(len(f.leaves))
	h.twin.advance(h.now)
	return h
}

func (h *mixed) sequencer() *rules.Sequencer {
	l := h.world.Ledger
	return rules.NewSequencer(l.ID, ledger.RulesVersion1, l, l.Head)
}

func (h *mixed) root(size uint64) merkle.Hash { return must(merkle.RootAt(h.leaves, size)) }

func (h *mixed) equal(what string, got, want any) {
	if h.err == nil && !reflect.DeepEqual(got, want) {
		h.err = fmt.Errorf("%s: the rules have %v, the naive model %v", what, got, want)
	}
}

// verdict compares two verdicts, and tells whether both accept.
func (h *mixed) verdict(action string, got *ledger.Rejection, want ledger.Reason) bool {
	if h.err != nil {
		return false
	}
	outcome := action + " " + orRecorded(want)
	h.told = append(h.told, outcome)
	h.seen[outcome]++
	h.seen[fmt.Sprint("steps under version ", h.twin.version)]++
	if (play.Step{Got: got}).Reason() != want {
		h.equal(action, got, orRecorded(want))
	}
	return h.err == nil && got == nil
}

// submit judges one event, unless no table of fields accepts it.
func (h *mixed) submit(signed ledger.SignedEvent) bool {
	e, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	if rejection != nil {
		return false
	}
	s, submission := h.sequencer(), ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: e}}}
	outcome, _ := s.Append(submission, h.now)
	if !h.verdict(actionOf(e), outcome.Rejection, h.twin.judge(submission, h.now)) {
		return false
	}
	h.world.Ledger.Record(e.ID, h.twin.size)
	h.record(s)
	return true
}

// actionOf names an event in the lists of outcomes.
func actionOf(e *ledger.Event) string {
	switch amend, _ := e.Body.(*custodyv1.Amend); amend.GetRevision().GetKind() {
	case custodyv1.RevisionKind_REVISION_KIND_RESTATE:
		return "Restatement"
	case custodyv1.RevisionKind_REVISION_KIND_UNDO:
		return "Undo"
	}
	return reflect.TypeOf(e.Body).Elem().Name()
}

// record keeps one entry, and compares what it changed.
func (h *mixed) record(s *rules.Sequencer) {
	l, changes := h.world.Ledger, s.Changes()
	l.Take(changes)
	l.Head, h.leaves = s.Head(), append(h.leaves, s.Head().LastLeaf)
	h.twin.size++
	for _, k := range changes.Keys {
		h.keys = append(h.keys, k.Public)
		h.sameKey(k)
	}
	for _, p := range changes.Parties {
		if p.Association && !slices.Contains(h.associations, p.ID) {
			h.associations = append(h.associations, p.ID)
		}
		h.sameParty(p)
	}
	for _, i := range changes.Items {
		h.equal("difference", h.twin.same(l, i.ID), nil)
	}
	if changes.Policy != nil {
		h.samePolicy()
	}
}

func (h *mixed) sameKey(k rules.Key) {
	h.equal("key", twinKey{k.Party, uint32(k.Scopes), k.Recovery, !k.Live()}, h.twin.keys[k.Public])
}

func (h *mixed) sameParty(p rules.Party) {
	twin := h.twin.parties[p.ID]
	var notice twinNotice
	if n := p.Notice; n != nil {
		notice = twinNotice{n.Association, n.Successor, n.Key, n.Recovery, n.Due}
	}
	h.equal("party", []any{p.Left, p.Successor, notice, len(p.Keys)}, []any{twin.left, twin.successor, twin.notice, len(h.twin.liveKeys(p.ID))})
	var accredited twinAccreditation
	if a := p.Accreditation; a != nil {
		accredited = twinAccreditation{a.Name, a.Kinds, a.Associations, a.Revoked != 0, a.ForCause}
	}
	h.equal("accreditation", accredited, twin.accredited)
	if !p.Association {
		h.equal("suspension", h.now > rules.SponsoredUntil(h.world.Ledger, p), h.twin.suspended(twin))
		if !p.Suspended() && h.twin.suspended(twin) {
			h.seen["lapsed membership"]++
		}
	}
}

func (h *mixed) samePolicy() {
	state, t := h.world.Ledger.Policy().At(h.now), h.twin
	h.equal("policy", []any{[32]byte(state.InForce.ID()), state.Since, state.RulesVersion(), found(state.Next())}, []any{t.policyID(), t.since, t.version, t.adopted != nil})
	c := state.Council
	if c == nil {
		h.equal("open proposals", len(state.Proposals), len(t.proposals))
		return
	}
	got, want := []any{c.Cluster, c.NextRules.Name, c.ConfidentialFrom != 0}, []any{t.cluster, t.nextRules.GetRelease(), t.confidential}
	for _, p := range c.Open {
		got = append(got, p.Event, p.Ends)
		for _, a := range p.Approvals {
			got = append(got, a.Key)
		}
	}
	for _, p := range t.proposals {
		want = append(want, p.id, p.ends)
		for _, key := range p.approvals {
			want = append(want, key.ID())
		}
	}
	h.equal("proposals", got, want)
	for _, q := range c.Quotas {
		h.equal("quota", twinQuota{uint64(q.Used), q.Until}, t.quotas[twinQuotaName{q.Association, q.Recovery}])
	}
}

// play takes a few steps under version 1, votes until version 2 is in force, and goes on.
func (h *mixed) play() {
	for range 1 + h.IntN(5) {
		pick(h, h.trade, h.trade, h.trade, h.proposePolicy, h.carry, h.step)()
	}
	h.reachVersion2()
	length := 15 + h.IntN(16)
	if h.chance(3) {
		length = 100
	}
	for len(h.told) < length && h.err == nil {
		h.step()
	}
}

func (h *mixed) reachVersion2() {
	for h.twin.version < 2 && h.err == nil {
		h.activate()
		if h.twin.adopted != nil {
			h.handOver()
		}
	}
}

// compareAll compares the policy, and every key and party.
func (h *mixed) compareAll() {
	if h.err != nil {
		return
	}
	h.samePolicy()
	h.equal("number of keys", len(h.world.Ledger.Keys), len(h.twin.keys))
	for _, k := range h.world.Ledger.Keys {
		h.sameKey(k)
	}
	for _, p := range h.world.Ledger.Parties {
		h.sameParty(p)
	}
}
