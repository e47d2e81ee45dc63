// Package provenancetest is a ledger in memory, with made-up parties and goods, of
// which tests make graphs and bundles. Every entry passes the rules.
package provenancetest

import (
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/play"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Start is the ledger time of the genesis, unix milliseconds, and Day is one day.
const (
	Start = ledgertest.Start
	Day   = 24 * 3600 * 1000
)

// Party is somebody on the ledger, with the key that signs for it.
type Party struct {
	ID  ledger.PartyID
	Key sign.PrivateKey
}

// World is a ledger that tests write. Time is Now; a test moves it on.
type World struct {
	testing.TB
	Now          uint64
	Genesis      *ledger.Genesis
	GenesisFile  []byte
	ID           ledger.LedgerID
	Associations []*Party
	Applied      []provenance.Applied // every event, in their order
	ledger       *ledgertest.Ledger
}

// New founds a ledger of two associations.
func New(t testing.TB) *World {
	l := ledgertest.New(t, 2)
	w := &World{TB: t, Now: Start, Genesis: l.Genesis, GenesisFile: l.File, ID: l.ID, ledger: l}
	for _, a := range l.Founders {
		w.Associations = append(w.Associations, &Party{a.ID, a.Key})
	}
	return w
}

// Admit has the first association admit a party.
func (w *World) Admit(role custodyv1.Role, country string) *Party {
	w.Helper()
	a := w.ledger.NewActor("")
	w.Do(w.Associations[0], a.Admission(role, country), a.Key, a.Recovery)
	return &Party{a.ID, a.Key}
}

// Do records an event of a party, signed by it and others. The rules must accept it.
func (w *World) Do(party *Party, body protoreflect.ProtoMessage, others ...sign.PrivateKey) ledger.EventID {
	w.Helper()
	w.Now += 1000
	l := w.ledger
	l.Now = w.Now
	submission, rejection := play.Decode(l.Sign(&ledgertest.Actor{ID: party.ID, Key: party.Key}, body, others...))
	l.Want("", rejection)
	s := l.Sequencer()
	outcome, appended := s.Append(submission, w.Now)
	l.Want("", outcome.Rejection)
	l.Commit(s, appended...)
	event := submission[0].Event
	w.Applied = append(w.Applied, provenance.Applied{Event: event, Index: l.Head.Size - 1, RecordedAt: l.Head.RecordedAt, Changes: s.Changes()})
	return event.ID
}

// Item gives an item's registers.
func (w *World) Item(id ledger.ItemID) rules.Item { return w.ledger.Items[id] }

// Matter gives what an item is made of.
func (w *World) Matter(id ledger.ItemID) rules.Matter { return w.ledger.Matters[id] }

// Ref names an item and the last event on it.
func (w *World) Ref(id ledger.ItemID) *custodyv1.ItemRef { return w.ledger.Ref(id) }

// Make records an event that makes items and gives their ids.
func (w *World) Make(party *Party, body protoreflect.ProtoMessage, others ...sign.PrivateKey) []ledger.ItemID {
	w.Helper()
	w.Do(party, body, others...)
	return w.Applied[len(w.Applied)-1].Event.Outputs()
}

// Pass offers an item and has the offer accepted.
func (w *World) Pass(id ledger.ItemID, from, to *Party, mode custodyv1.Mode) {
	w.Helper()
	offer := w.Offer(id, from, to, mode, nil, false)
	w.Do(to, &custodyv1.Accept{Item: w.Ref(id), Offer: offer[:], From: from.ID[:]})
}

// Offer offers an item or a part of it.
func (w *World) Offer(id ledger.ItemID, from, to *Party, mode custodyv1.Mode, part *custodyv1.Portion, left bool) ledger.EventID {
	w.Helper()
	o := &custodyv1.Offer{Item: w.Ref(id), To: to.ID[:], Mode: mode, ExpiresAtMs: w.Now + 30*Day, Part: part, GoodsLeft: left}
	switch mode {
	case custodyv1.Mode_MODE_MEMO, custodyv1.Mode_MODE_SERVICE, custodyv1.Mode_MODE_LOAN:
		o.UntilMs = w.Now + 90*Day
	}
	return w.Do(from, o)
}

// Graph makes the graph of the whole log.
func (w *World) Graph(subjects ...ledger.ItemID) *provenance.Graph {
	w.Helper()
	b := provenance.NewBuilder(w.ID, w.Genesis)
	for _, a := range w.Applied {
		if err := b.Apply(a); err != nil {
			w.Fatal(err)
		}
	}
	g, err := b.Graph(provenance.Reading{Size: w.ledger.Head.Size, Time: w.Now, Whole: true, Subjects: subjects})
	if err != nil {
		w.Fatal(err)
	}
	return g
}

// Entry implements bundle.Source.
func (w *World) Entry(index uint64) ([]byte, error) { return w.ledger.Entry(index) }

// Bundle makes a bundle with statements and verifies it.
func (w *World) Bundle(subjects ...ledger.ItemID) ([]byte, *bundle.Report) {
	w.Helper()
	w.ledger.Now = w.Now
	note := w.ledger.Note()
	b := w.ledger.Bundle(note, subjects...)
	for _, id := range b.Subjects {
		payload := w.Item(id).Statement(w.ID, w.Matter(id), false, note.Checkpoint, w.Now).Payload()
		stated := bundle.Statement{Payload: payload}
		for n, node := range w.Genesis.Policy().Nodes {
			signature := w.ledger.Private(node.Statement)[0].Sign(sign.PAE(sign.StatementPayloadType, payload))
			stated.Signatures = append(stated.Signatures, bundle.Signature{Node: uint8(n), Bytes: [64]byte(signature)})
		}
		b.Statements = append(b.Statements, stated)
	}
	file, err := b.Encode()
	if err != nil {
		w.Fatal(err)
	}
	return file, w.Verify(file)
}

// Verify verifies a bundle.
func (w *World) Verify(file []byte) *bundle.Report {
	w.Helper()
	trust, err := bundle.TrustGenesis(w.GenesisFile)
	if err != nil {
		w.Fatal(err)
	}
	report, err := bundle.Verify(file, trust)
	if err != nil {
		w.Fatal(err)
	}
	return report
}
