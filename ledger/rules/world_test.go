package rules_test

import (
	"regexp"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// world is a ledger without a node: rules, state and a clock that a test sets.
type world struct {
	t testing.TB
	*ledgertest.Ledger
	founders []*actor
	antwerp  *actor
	mumbai   *actor
}

// actor is a party with the keys it signs with.
type actor struct {
	id       ledger.PartyID
	key      sign.PrivateKey
	recovery sign.PrivateKey
}

func newWorld(t testing.TB) *world { return found(t, 2, 1, 1) }

// found makes a world of two associations or more, of which the first have nodes.
func found(t testing.TB, associations, nodes, quorum int) *world {
	w := &world{t: t, Ledger: ledgertest.New(t, associations, func(g *ledger.Genesis) {
		g.Nodes, g.Quorum = g.Nodes[:nodes], uint32(quorum)
	})}
	for _, a := range w.Founders {
		w.founders = append(w.founders, &actor{id: a.ID, key: a.Key})
	}
	w.antwerp, w.mumbai = w.founders[0], w.founders[1]
	return w
}

// event fills an envelope around a body.
func (w *world) event(party ledger.PartyID, body any) *custodyv1.Event {
	return w.Event(party, body.(proto.Message))
}

// candidate signs, decodes and verifies an event.
func (w *world) candidate(message *custodyv1.Event, keys ...sign.PrivateKey) ledger.Candidate {
	w.t.Helper()
	signed, err := ledger.Sign(message, keys...)
	if err != nil {
		w.t.Fatal(err)
	}
	submission, rejection := play.Decode(signed)
	w.Want("", rejection)
	w.Want("", submission[0].CheckVersion(ledger.RulesVersion1))
	return submission[0]
}

// submit records candidates as one submission.
func (w *world) submit(candidates ...ledger.Candidate) ledger.Outcome {
	s := w.Sequencer()
	outcome, appended := s.Append(candidates, w.Now)
	if outcome.Rejection != nil && (len(appended) > 0 || s.Head() != w.Head || len(s.Changes().Items)+len(s.Changes().Parties)+len(s.Changes().Keys) > 0) {
		w.t.Fatalf("refused with %v but something changed", outcome.Rejection)
	}
	w.Commit(s, appended...)
	return outcome
}

// do submits one event that must stand and gives its id.
func (w *world) do(party ledger.PartyID, body any, keys ...sign.PrivateKey) ledger.EventID {
	w.t.Helper()
	c := w.candidate(w.event(party, body), keys...)
	if outcome := w.submit(c); outcome.Rejection != nil {
		w.t.Fatalf("%T refused: %v", body, outcome.Rejection)
	}
	return c.ID
}

// bareEnum finds values of enums that a message does not say in words.
var bareEnum = regexp.MustCompile(`\b(form|material|metal|nature|stage|mode|kind|process|unit|role) \d|[A-Z]+_[A-Z]+_[A-Z]+`)

// refuse submits one event that must be refused for a reason, in words.
func (w *world) refuse(reason ledger.Reason, message *custodyv1.Event, keys ...sign.PrivateKey) {
	w.t.Helper()
	outcome := w.submit(w.candidate(message, keys...))
	if outcome.Rejection == nil {
		w.t.Fatalf("accepted, want %s", reason)
	}
	if bareEnum.MatchString(outcome.Rejection.Message) {
		w.t.Errorf("a number where people read words: %q", outcome.Rejection.Message)
	}
	if outcome.Rejection.Reason != reason {
		w.t.Fatalf("refused with %v, want %s", outcome.Rejection, reason)
	}
	seen[reason] = true
}

// seen collects the reasons that tests of this package provoked.
var seen = map[ledger.Reason]bool{}

// dealer admits a party.
func (w *world) dealer() *actor {
	w.t.Helper()
	a := &actor{key: w.NewKey(), recovery: w.NewKey()}
	a.id = ledger.NewPartyID(a.key.Public().ID())
	w.do(w.antwerp.id, admission(a), w.antwerp.key, a.key, a.recovery)
	return a
}

func admission(a *actor) *custodyv1.PartyAdmit {
	return &custodyv1.PartyAdmit{
		Key: a.key.Public().Bytes(), RecoveryKey: a.recovery.Public().Bytes(), Scopes: uint32(ledger.ScopesAll), Country: "IN", Role: custodyv1.Role_ROLE_DEALER,
	}
}

func stone() *custodyv1.ItemRegister {
	return &custodyv1.ItemRegister{
		Material: custodyv1.Material_MATERIAL_DIAMOND, Form: custodyv1.Form_FORM_SINGLE, Nature: custodyv1.Nature_NATURE_NATURAL, Stage: custodyv1.Stage_STAGE_POLISHED,
		Mass:        &custodyv1.Mass{Micrograms: 46_000, Basis: custodyv1.MassBasis_MASS_BASIS_WEIGHED},
		Acquisition: custodyv1.Acquisition_ACQUISITION_STOCK_BEFORE_JOINING,
		Origin:      []*custodyv1.OriginComponent{{Micrograms: 46_000, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}},
	}
}

// stone registers one for a dealer.
func (w *world) stone(owner *actor) ledger.ItemID {
	w.t.Helper()
	return ledger.NewItemID(w.do(owner.id, stone(), owner.key), 0)
}

// on names an item with its last event.
func (w *world) on(item ledger.ItemID) *custodyv1.ItemRef {
	last := w.Items[item].Last
	return &custodyv1.ItemRef{Item: item[:], Prev: last[:]}
}

func (w *world) offerOf(item ledger.ItemID, to *actor, mode custodyv1.Mode) *custodyv1.Offer {
	o := &custodyv1.Offer{Item: w.on(item), To: to.id[:], Mode: mode, ExpiresAtMs: w.Now + 1000}
	if mode == custodyv1.Mode_MODE_MEMO || mode == custodyv1.Mode_MODE_SERVICE || mode == custodyv1.Mode_MODE_LOAN {
		o.UntilMs = w.Now + 5000
	}
	return o
}

// accept answers an offer that was made of an item, now or earlier.
func (w *world) accept(item ledger.ItemID, offer ledger.EventID) *custodyv1.Accept {
	var from ledger.PartyID
	for _, o := range w.Items[item].Offers {
		if o.Event == offer {
			from = o.From
		}
	}
	return &custodyv1.Accept{Item: w.on(item), Offer: offer[:], From: from[:]}
}

// hand offers an item and accepts it.
func (w *world) hand(item ledger.ItemID, from, to *actor, mode custodyv1.Mode) {
	w.t.Helper()
	offer := w.do(from.id, w.offerOf(item, to, mode), from.key)
	w.do(to.id, w.accept(item, offer), to.key)
}

func (w *world) holds(item ledger.ItemID, holder, owner *actor) {
	w.t.Helper()
	i := w.Items[item]
	if !i.Custody.Is(holder.id) || !i.Owner().Is(owner.id) {
		w.t.Fatalf("custody %+v title %+v, want holder %s owner %s", i.Custody, i.Title, holder.id, owner.id)
	}
}
