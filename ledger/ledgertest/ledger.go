// Package ledgertest is a made-up ledger without a node, for tests: one genesis, one set of
// parties with all their private keys, and the entries that the rules make of what they sign.
//
// The other helpers of tests are below it. Package play generates trade, for the benchmark too.
package ledgertest

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"reflect"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Start is the ledger time of the founding.
const Start = play.StartMs

// Ledger is a rules.View, a bundle.Source and a merkle.Reader. The same calls give the same bytes.
type Ledger struct {
	*play.Ledger
	Founders []*Actor
	Now      uint64 // ledger time of the next entry

	t       testing.TB
	counter *uint64 // shared with forks, like private
	private map[sign.PublicKey]sign.PrivateKey
}

// Actor is an association or a dealer.
type Actor struct {
	Name          string
	ID            ledger.PartyID
	Key, Recovery sign.PrivateKey
}

// New founds a ledger of associations a.example.org, b.example.org and so on, with nodes
// node-a, node-b and so on, and a simple majority as its quorum. Edits change that genesis.
func New(t testing.TB, founders int, edits ...func(*ledger.Genesis)) *Ledger {
	l := &Ledger{Now: Start, t: t, counter: new(uint64), private: map[sign.PublicKey]sign.PrivateKey{}}
	g := &ledger.Genesis{Format: ledger.GenesisFormat, Name: "ledger.example.org/made-up", CreatedMs: Start, RulesVersion: ledger.RulesVersion1, Quorum: uint32(founders/2 + 1)}
	for i := range founders {
		a := l.NewActor(fmt.Sprintf("%c.example.org", 'a'+i))
		n := l.NewNode(fmt.Sprintf("node-%c", 'a'+i), a)
		l.Founders = append(l.Founders, a)
		g.Associations = append(g.Associations, ledger.Association{Name: a.Name, Country: "BE", GovernanceKeys: []string{ledger.KeyText(a.Key.Public())}})
		g.Nodes = append(g.Nodes, ledger.Node{
			ID: n.ID, Association: a.Name, PeerAddress: n.PeerAddress, ClientAddress: n.ClientAddress,
			Incarnation: fmt.Sprintf("%016x", i+1), TLSKeySHA256: hex.EncodeToString(n.TLSKey[:]),
			LogKey: ledger.KeyText(n.Log), CosignerKey: ledger.KeyText(n.Cosigner), StatementKey: ledger.KeyText(n.Statement),
		})
	}
	for _, edit := range edits {
		edit(g)
	}
	if g.RulesVersion > ledger.RulesVersion1 {
		for i, a := range l.Founders {
			g.Associations[i].RecoveryKey = ledger.KeyText(a.Recovery.Public())
		}
	}
	l.Ledger = must(play.NewLedger(g))
	return l
}

// OnVersion3 is the edit that founds the ledger on rules version 3, with the founders' recovery keys.
func OnVersion3(g *ledger.Genesis) {
	g.Format = ledger.GenesisFormat2
	g.RulesVersion = ledger.RulesVersion3
}

// OnVersion4 is like OnVersion3, for rules version 4.
func OnVersion4(g *ledger.Genesis) {
	OnVersion3(g)
	g.RulesVersion = ledger.RulesVersion4
}

// OnVersion5 is like OnVersion3, for rules version 5.
func OnVersion5(g *ledger.Genesis) {
	OnVersion3(g)
	g.RulesVersion = ledger.RulesVersion5
}

// ConfidentialOnVersion5 is like OnVersion5, with confidential trade.
func ConfidentialOnVersion5(g *ledger.Genesis) {
	OnVersion5(g)
	g.Format = ledger.GenesisFormat3
}

// Confidential is like OnVersion4, with confidential trade.
func Confidential(g *ledger.Genesis) {
	OnVersion4(g)
	g.Format = ledger.GenesisFormat3
}

// Loopback is the edit for tests that may dial the nodes: it keeps them on this machine.
func Loopback(g *ledger.Genesis) {
	for i := range g.Nodes {
		g.Nodes[i].PeerAddress = fmt.Sprint("127.0.0.1:", 7000+i)
		g.Nodes[i].ClientAddress = fmt.Sprint("127.0.0.1:", 8000+i)
	}
}

func must[V any](value V, err error) V {
	if err != nil {
		panic(err)
	}
	return value
}

// Fork gives a ledger that goes on by itself from here.
func (l *Ledger) Fork(t testing.TB) *Ledger {
	fork := *l
	fork.Ledger, fork.t = l.Ledger.Fork(), t
	return &fork
}

// Wait lets ledger time pass.
func (l *Ledger) Wait(d time.Duration) { l.Now += uint64(d.Milliseconds()) }

// Unique gives up to 32 bytes that it gave never before.
func (l *Ledger) Unique(n int) []byte {
	*l.counter++
	sum := sha256.Sum256(fmt.Append(nil, "ledgertest ", *l.counter))
	return sum[:n]
}

// NewKey makes a key, and remembers it for Private.
func (l *Ledger) NewKey() sign.PrivateKey {
	key := must(sign.NewPrivateKey(l.Unique(sign.SeedSize)))
	l.private[key.Public()] = key
	return key
}

// Private gives the private halves of keys that NewKey made.
func (l *Ledger) Private(public ...sign.PublicKey) (keys []sign.PrivateKey) {
	for _, key := range public {
		keys = append(keys, l.private[key])
	}
	return keys
}

// NewActor makes one that is not on the ledger yet.
func (l *Ledger) NewActor(name string) *Actor {
	key := l.NewKey()
	return &Actor{Name: name, ID: ledger.NewPartyID(key.Public().ID()), Key: key, Recovery: l.NewKey()}
}

// With gives the actor as it signs with another key.
func (a Actor) With(key sign.PrivateKey) *Actor {
	a.Key = key
	return &a
}

// NewNode makes a node that is not in the policy yet.
func (l *Ledger) NewNode(id string, of *Actor) ledger.PolicyNode {
	return ledger.PolicyNode{
		ID: id, Association: of.Name, Duty: custodyv1.Duty_DUTY_FULL,
		Log: l.NewKey().Public(), Cosigner: l.NewKey().Public(), Statement: l.NewKey().Public(),
		Endpoint: ledger.Endpoint{PeerAddress: id + ".example.org:7401", ClientAddress: id + ".example.org:7402", TLSKey: [32]byte(l.Unique(32))},
	}
}

// Event makes an event of any body, now. An admission or a release gets the commitment
// that it needs.
func (l *Ledger) Event(by ledger.PartyID, body proto.Message) *custodyv1.Event {
	e := ledger.EventOf(body)
	e.LedgerId, e.Party, e.Nonce = l.ID[:], by[:], l.Unique(16)
	e.OccurredAtMs, e.NotAfterMs = l.Now, l.Now+uint64(ledger.NotAfterDefault.Milliseconds())
	if e.GetPartyAdmit() != nil {
		e.Commitments = []*custodyv1.Commitment{{Field: custodyv1.PrivateField_PRIVATE_FIELD_LEGAL_NAME, Hash: l.Unique(32)}}
	}
	if r := e.GetRelease(); r != nil && r.Reason != custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER {
		e.Commitments = []*custodyv1.Commitment{{Field: custodyv1.PrivateField_PRIVATE_FIELD_COUNTERPARTY, Hash: l.Unique(32)}}
	}
	return e
}

// Sign signs such an event with the actor's key and others.
func (l *Ledger) Sign(by *Actor, body proto.Message, others ...sign.PrivateKey) ledger.SignedEvent {
	return must(ledger.Sign(l.Event(by.ID, body), append([]sign.PrivateKey{by.Key}, others...)...))
}

// Append records an event that Sign gave, or refuses it.
func (l *Ledger) Append(signed ledger.SignedEvent) *ledger.Rejection {
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	if rejection != nil {
		return rejection
	}
	s := l.Sequencer()
	outcome, appended := s.Append(ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: event}}}, l.Now)
	return l.take(s, outcome.Rejection, appended...)
}

// Try signs and appends.
func (l *Ledger) Try(by *Actor, body proto.Message, others ...sign.PrivateKey) *ledger.Rejection {
	return l.Append(l.Sign(by, body, others...))
}

// Do is Try for an event that must be recorded.
func (l *Ledger) Do(by *Actor, body proto.Message, others ...sign.PrivateKey) ledger.EventID {
	l.t.Helper()
	signed := l.Sign(by, body, others...)
	l.Want("", l.Append(signed))
	return signed.ID()
}

// Want ends the test unless an outcome has a reason; "" stands for recorded.
func (l *Ledger) Want(reason ledger.Reason, got *ledger.Rejection) {
	l.t.Helper()
	if got == nil && reason != "" || got != nil && got.Reason != reason {
		l.t.Fatalf("at %d entries: got %v, want %q", l.Head.Size, got, reason)
	}
}

func (l *Ledger) take(s *rules.Sequencer, rejection *ledger.Rejection, appended ...rules.Sequenced) *ledger.Rejection {
	if rejection != nil {
		if !reflect.ValueOf(s.Changes()).IsZero() {
			l.t.Fatalf("a refusal changed the state: %v", rejection)
		}
		return rejection
	}
	l.Commit(s, appended...)
	return nil
}
