package storetest

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Trade plays ledger/ledgertest/play on a Twin, and adds what a store keeps besides goods: openings,
// keys, policies and duplicates. The same picks give the same events.
type Trade struct {
	Genesis *ledger.Genesis
	File    []byte
	Twin    *Twin
	// Now is the ledger time of the next events, in unix milliseconds.
	Now          uint64
	Associations []*Actor
	Dealers      []*Actor
	Nodes        []NodeKeys // in the order of the genesis
	// Council makes the associations propose and approve policies too.
	Council bool

	pick    func(n int) int    // one of 0 to n-1
	founded *ledgertest.Ledger // has all keys; see signer
	parties []*play.Actor      // Dealers, as play knows them
	past    []ledger.Submission
}

// Actor is a party with the keys it signs with.
type Actor struct {
	ID       ledger.PartyID
	Key      sign.PrivateKey
	Recovery sign.PrivateKey
	Spare    []sign.PrivateKey
}

// Start is the ledger time of the founding.
const Start = ledgertest.Start

// NewTrade founds a ledger of two made-up associations.
func NewTrade(pick func(n int) int) *Trade {
	return tradeOn(ledgertest.New(nil, 2, ledgertest.Loopback), pick)
}

// NewTradeOnVersion3 is NewTrade for a ledger that is founded on rules version 3.
func NewTradeOnVersion3(pick func(n int) int) *Trade {
	return tradeOn(ledgertest.New(nil, 2, ledgertest.Loopback, ledgertest.OnVersion3), pick)
}

// NewTradeOnVersion4 is the same for rules version 4.
func NewTradeOnVersion4(pick func(n int) int) *Trade {
	return tradeOn(ledgertest.New(nil, 2, ledgertest.Loopback, ledgertest.OnVersion4), pick)
}

// NewTradeOnVersion5 is the same for rules version 5.
func NewTradeOnVersion5(pick func(n int) int) *Trade {
	return tradeOn(ledgertest.New(nil, 2, ledgertest.Loopback, ledgertest.OnVersion5), pick)
}

func tradeOn(l *ledgertest.Ledger, pick func(n int) int) *Trade {
	t := &Trade{Genesis: l.Genesis, File: l.File, Twin: NewTwin(l.Genesis, l.File), Now: Start, pick: pick, founded: l}
	for i, a := range l.Founders {
		t.Associations = append(t.Associations, &Actor{ID: a.ID, Key: a.Key})
		t.Nodes = append(t.Nodes, KeysOf(l, i))
	}
	return t
}

// Pseudorandom gives picks that depend on the seed alone.
func Pseudorandom(seed uint64) func(n int) int { return rand.New(rand.NewPCG(seed, 0)).IntN }

func (t *Trade) chance(percent int) bool { return t.pick(100) < percent }

// mix has fewer mistakes than play.Everything, which leave nothing in a store, and more of what is rare.
var mix = play.Mix{
	Register: 8, Sales: 16, Lending: 12, Parts: 6, Outside: 5, Splits: 6, Merges: 4, Cuts: 6, Melts: 4,
	Pieces: 8, Scales: 6, Papers: 24, Incidents: 12, Wild: 4, Mistakes: 6,
}

// Next makes up a submission that fits the state of the twin, mostly. Hand it to
// Apply of the twin and of what is compared with it.
func (t *Trade) Next() ledger.Submission {
	t.Now += uint64(t.pick(int(time.Hour.Milliseconds()))) // so that offers lapse
	var s ledger.Submission
	switch n := t.pick(100); {
	case t.Council && t.chance(12):
		s = t.policy()
	case len(t.Dealers) < len(roles) || n < 4 && len(t.Dealers) < 2*len(roles):
		s = t.Admit()
	case n < 18:
		s = t.Register(t.dealer())
	case n < 21:
		s = t.group()
	case n < 26:
		s = t.keys()
	case n < 30 && len(t.past) > 0:
		return t.past[t.pick(len(t.past))]
	default:
		s = t.Play(play.Options{Mix: mix})
	}
	t.past = append(t.past, s)
	return s
}

// Play is Next for another mix, or for some items only. It chooses the seed.
func (t *Trade) Play(o play.Options, items ...ledger.ItemID) ledger.Submission {
	if len(t.Dealers) < len(roles) {
		return t.Admit()
	}
	o.Seed = t.seed()
	step := t.cast().Draft(t.Twin.Ledger, o, items...)
	t.Now = step.At
	return step.Submission
}

// seed depends on the picks, and differs even if they repeat.
func (t *Trade) seed() uint64 {
	return binary.BigEndian.Uint64(t.founded.Unique(8)) + uint64(t.pick(1<<30))
}

func (t *Trade) cast() *play.Cast {
	c := &play.Cast{Parties: t.parties, Start: t.Now}
	for _, a := range t.Associations {
		c.Associations = append(c.Associations, &play.Actor{ID: a.ID, Key: a.Key})
	}
	return c
}

func (t *Trade) dealer() *Actor { return t.Dealers[t.pick(len(t.Dealers))] }

// roles are given in turn: each brings other goods or documents.
var roles = []custodyv1.Role{custodyv1.Role_ROLE_DEALER, custodyv1.Role_ROLE_MINER, custodyv1.Role_ROLE_MANUFACTURER, custodyv1.Role_ROLE_LABORATORY}

// Admit admits a new dealer, with an opening of its name.
func (t *Trade) Admit() ledger.Submission {
	a := t.founded.NewActor(fmt.Sprintf("dealer-%d.example.org", len(t.Dealers)))
	role, by := roles[len(t.Dealers)%len(roles)], t.Associations[t.pick(len(t.Associations))]
	t.Dealers = append(t.Dealers, &Actor{ID: a.ID, Key: a.Key, Recovery: a.Recovery})
	t.parties = append(t.parties, &play.Actor{Name: a.Name, ID: a.ID, Role: role, Country: "IN", Key: a.Key})
	event := t.signer().Event(by.ID, a.Admission(role, "IN"))
	openings := t.commit(event, a.ID, custodyv1.PrivateField_PRIVATE_FIELD_LEGAL_NAME)
	return submission(event, openings, by.Key, a.Key, a.Recovery)
}

func (t *Trade) keys() ledger.Submission {
	a := t.dealer()
	if len(a.Spare) > 0 && t.chance(50) {
		revoked := a.Spare[t.pick(len(a.Spare))].Public().ID()
		return t.Sign(a, &custodyv1.KeyRevoke{KeyId: revoked[:], Reason: custodyv1.RevokeReason_REVOKE_REASON_REPLACED})
	}
	key := t.founded.NewKey()
	a.Spare = append(a.Spare, key)
	return t.Sign(a, &custodyv1.KeyAdd{Key: key.Public().Bytes(), Scopes: uint32(ledger.ScopeRegister)}, key)
}

// policy proposes new keys for an association's node, or approves what stands.
func (t *Trade) policy() ledger.Submission {
	at := t.pick(len(t.Associations))
	if open := t.Twin.Governs.Proposals; len(open) > 0 && t.chance(70) {
		return t.Sign(t.Associations[at], &custodyv1.PolicyApprove{Proposal: open[t.pick(len(open))].Event[:]})
	}
	body, keys := t.signer().NewNodeKeys(t.founded.Founders[at])
	return t.Sign(t.Associations[at], body, keys...)
}

// signer signs on the present twin at the present time; tests set both.
func (t *Trade) signer() *ledgertest.Ledger {
	l := *t.founded
	l.Ledger, l.Now = t.Twin.Ledger, t.Now
	return &l
}

// Sign signs an event of any body with the actor's key and others.
func (t *Trade) Sign(a *Actor, body proto.Message, others ...sign.PrivateKey) ledger.Submission {
	return submission(t.signer().Event(a.ID, body), nil, append([]sign.PrivateKey{a.Key}, others...)...)
}

// commit sets the commitments of an event about a party and gives their openings. Fields ascend.
func (t *Trade) commit(event *custodyv1.Event, subject ledger.PartyID, fields ...custodyv1.PrivateField) (openings []ledger.Opening) {
	event.Commitments = nil
	for _, field := range fields {
		opening := ledger.Opening{Field: field, Value: fmt.Sprint(t.pick(100_000)), Salt: [32]byte(t.founded.Unique(32))}
		hash := opening.Commit(subject).Hash
		event.Commitments = append(event.Commitments, &custodyv1.Commitment{Field: field, Hash: hash[:]})
		openings = append(openings, opening)
	}
	return openings
}

func submission(event *custodyv1.Event, openings []ledger.Opening, keys ...sign.PrivateKey) ledger.Submission {
	s, rejection := play.Decode(must(ledger.Sign(event, keys...)))
	if rejection != nil {
		panic(rejection)
	}
	s[0].Openings = openings
	return s
}
