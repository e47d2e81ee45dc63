// Package provenancetest is a ledger in memory, with made-up parties and goods, of
// which tests make graphs and bundles. Every entry passes the rules.
package provenancetest

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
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

// NewVersion3 founds a ledger and takes it to rules version 3.
func NewVersion3(t testing.TB) *World {
	w := New(t)
	w.ledger.ActivateVersion3()
	return w
}

// NewVersion4 founds a ledger and takes it to rules version 4.
func NewVersion4(t testing.TB) *World {
	w := New(t)
	w.ledger.ActivateVersion4()
	return w
}

// Accredit has both associations accredit a party for some kinds of documents, given in ascending order.
func (w *World) Accredit(party *Party, name string, kinds ...custodyv1.DocumentKind) {
	w.Helper()
	second := w.Associations[1]
	body := &custodyv1.Accredit{Party: party.ID[:], Name: name, Second: second.ID[:]}
	for _, kind := range kinds {
		body.Kinds = append(body.Kinds, &custodyv1.AccreditedKind{Kind: kind})
	}
	w.Do(w.Associations[0], body, party.Key, second.Key)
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
	id, rejection := w.Try(party, body, others...)
	w.ledger.Want("", rejection)
	return id
}

// Try is Do for an event that the rules may refuse.
func (w *World) Try(party *Party, body protoreflect.ProtoMessage, others ...sign.PrivateKey) (ledger.EventID, *ledger.Rejection) {
	return w.record(party, w.event(party, body), others)
}

// FilePrivately records a document whose issuer and number are commitments.
func (w *World) FilePrivately(party *Party, body *custodyv1.Attest) ledger.EventID {
	w.Helper()
	body.Issuer, body.Number = "", ""
	event := w.event(party, body)
	event.Commitments = []*custodyv1.Commitment{
		{Field: custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, Hash: w.ledger.Unique(32)},
		{Field: custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_NUMBER, Hash: w.ledger.Unique(32)},
	}
	id, rejection := w.record(party, event, nil)
	w.ledger.Want("", rejection)
	return id
}

func (w *World) event(party *Party, body protoreflect.ProtoMessage) *custodyv1.Event {
	w.Now += 1000
	w.ledger.Now = w.Now
	return w.ledger.Event(party.ID, body)
}

func (w *World) record(party *Party, unsigned *custodyv1.Event, others []sign.PrivateKey) (ledger.EventID, *ledger.Rejection) {
	l := w.ledger
	signed, err := ledger.Sign(unsigned, append([]sign.PrivateKey{party.Key}, others...)...)
	if err != nil {
		w.Fatal(err)
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	if rejection != nil {
		return ledger.EventID{}, rejection
	}
	s := l.Sequencer()
	outcome, appended := s.Append(ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: event}}}, w.Now)
	if outcome.Rejection != nil {
		return ledger.EventID{}, outcome.Rejection
	}
	l.Commit(s, appended...)
	w.Applied = append(w.Applied, provenance.Applied{Event: event, Index: l.Head.Size - 1, RecordedAt: l.Head.RecordedAt, Changes: s.Changes()})
	return event.ID, nil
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
	return w.GraphOf(provenance.Newest, subjects...)
}

// GraphOf is like Graph, for any edition.
func (w *World) GraphOf(edition provenance.Edition, subjects ...ledger.ItemID) *provenance.Graph {
	w.Helper()
	b := edition.NewBuilder(w.ID, w.Genesis)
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

// Entries returns all entries, as they were hashed.
func (w *World) Entries() [][]byte { return w.ledger.Entries }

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
		stated := bundle.Statement{Payload: payload, Signatures: w.SignedByNodes(sign.StatementPayloadType, payload)}
		b.Statements = append(b.Statements, stated)
	}
	file, err := b.Encode()
	if err != nil {
		w.Fatal(err)
	}
	return file, w.Verify(file)
}

// Advise returns the signed file of one list with these advisories, for the item as it is now, and the verified lists.
func (w *World) Advise(report *bundle.Report, item ledger.ItemID, advisories ...advisory.Advisory) ([]byte, advisory.Lists) {
	w.Helper()
	head := report.Checkpoint
	signed := advisory.Signed{List: advisory.List{
		Version: advisory.Version, Ledger: w.ID, Item: item, CutOff: w.Item(item).LastIndex, Size: head.Size, Root: head.Root, At: w.Now,
		Advisories: slices.SortedFunc(slices.Values(advisories), advisory.Compare),
	}}
	signed.Signatures = w.SignedByNodes(sign.AdvisoriesPayloadType, signed.Payload())
	file, err := advisory.Lists{item: signed}.Encode()
	if err != nil {
		w.Fatal(err)
	}
	lists, err := advisory.Verify(file, report)
	if err != nil {
		w.Fatal(err)
	}
	return file, lists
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
