package api_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestRefusedWritesOfVersion3TellNothing is TestRefusedWritesTellNothing for the bodies and fields that versions 3 and 4 added.
func TestRefusedWritesOfVersion3TellNothing(t *testing.T) {
	m := newMarket(t, ledgertest.OnVersion4)
	m.register("stone", "maker")
	m.set("stone", "ring", "maker")
	m.register("own stone", "rival")
	m.set("own stone", "own ring", "rival")
	claims := []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_MASS, Level: custodyv1.Evidence_EVIDENCE_STATED}}
	invoice := func(more *custodyv1.Attest) *custodyv1.Attest {
		proto.Merge(more, &custodyv1.Attest{Kind: custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, Issuer: "X", Number: "1", DocumentSha256: make([]byte, 32), Claims: claims})
		return more
	}
	filed := m.do("maker", ledger.EventOf(invoice(&custodyv1.Attest{Item: m.named("ring").Item}))).Event
	own, little := m.named("own ring"), &custodyv1.Portion{Micrograms: 1}
	const grown = custodyv1.Nature_NATURE_LAB_GROWN
	goods := apitest.Stone()
	goods.Acquisition = 0
	bodies := func(ref *custodyv1.ItemRef) map[string]proto.Message {
		return map[string]proto.Message{
			"amend":               &custodyv1.Amend{Item: ref, Goods: goods},
			"never left":          &custodyv1.Reenter{Item: ref, Identity: custodyv1.Identity_IDENTITY_STATED, NeverLeft: true},
			"specify":             &custodyv1.Specify{Item: ref, BillComplete: true},
			"downgrade":           &custodyv1.Downgrade{Item: ref, Nature: grown},
			"downgrade of a part": &custodyv1.Downgrade{Item: own, Part: ref, Nature: grown},
			"repair":              &custodyv1.Repair{Item: ref},
			"hand back":           &custodyv1.Repair{Item: ref, HandBack: true},
			"review":              &custodyv1.AttestReview{Item: ref.Item, Attestation: filed[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED},
			"document on a line":  invoice(&custodyv1.Attest{Item: ref.Item, BillLine: 9}),
			"document on a part":  invoice(&custodyv1.Attest{Item: own.Item, Part: ref.Item}),
			"document drawn on":   invoice(&custodyv1.Attest{Item: ref.Item, Quantity: little, Drawn: little}),
			"document of other goods": &custodyv1.Attest{
				Item: ref.Item, Kind: custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE, Issuer: "X", Number: "BW1", Country: "BW",
				DocumentSha256: madeUpFile, Quantity: little, Drawn: little, IssuedMs: m.Backend.Time(), ExpiresMs: 2 * m.Backend.Time(),
				Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
			},
			"recall":  &custodyv1.Recall{Item: ref.Item, Ground: custodyv1.RecallGround_RECALL_GROUND_THEFT},
			"dismiss": &custodyv1.Dismiss{Item: ref.Item, Event: filed[:]},
		}
	}
	service := custodyv1.NewLedgerServiceClient(m.as(t, "rival"))
	send := func(kind string, ref *custodyv1.ItemRef) string {
		draft, err := m.parties["rival"].Draft(ledger.EventOf(bodies(ref)[kind]), nil)
		m.Signed(ledger.SignedEvent{}, err)
		if _, err = service.Append(t.Context(), appendRequest(m.Signed(draft.Signed()))); err == nil {
			t.Fatalf("%s was recorded", kind)
		}
		return strings.ReplaceAll(err.Error(), ledger.ItemID(ref.Item).String(), "ITEM")
	}
	m.Backend.Advance(48 * time.Hour) // the ledger is idle
	for _, name := range []string{"ring", "stone"} {
		there := m.named(name)
		missing := &custodyv1.ItemRef{Item: bytes.Repeat([]byte{7}, len(there.Item)), Prev: there.Prev}
		for kind := range bodies(there) {
			if hidden, absent := send(kind, there), send(kind, missing); hidden != absent {
				t.Errorf("%s of the %s:\n%s, where the item is\n%s, where none is", kind, name, hidden, absent)
			}
		}
	}
}

func TestTradeInGivesNoRightToRead(t *testing.T) {
	m := newMarket(t, ledgertest.OnVersion3)
	sold := m.register("sold", "maker")
	m.sell("sold", "maker")
	missing := ledger.ItemID{1, 2, 3}
	for _, earlier := range []ledger.ItemID{sold, missing} {
		goods := apitest.Stone()
		goods.Acquisition = custodyv1.Acquisition_ACQUISITION_TRADE_IN
		goods.EarlierItem = earlier[:]
		m.create("trade-in", "rival", ledger.EventOf(goods))
	}
	m.Finalize(0, 1)
	rival := &spy{t: t, conn: m.as(t, "rival")}
	rival.about(true, sold, ledger.EventID{1}, ledger.PartyID{1})
	rival.about(false, missing, ledger.EventID{1}, ledger.PartyID{1})
}

func TestLinkTellsOfRecallAfterSale(t *testing.T) {
	m := newMarket(t, ledgertest.OnVersion3)
	stone := m.register("stone", "maker")
	m.set("stone", "ring", "maker")
	sold := m.sell("ring", "maker")
	second := m.Association(1).Party()
	jointly := func(body proto.Message) ledger.EventID {
		draft, err := m.Association(0).Draft(ledger.EventOf(body), nil, m.Governance[1].Public())
		if err == nil {
			err = draft.Sign(m.Governance[1])
		}
		if err != nil {
			t.Fatal(err)
		}
		return m.Record(m.Signed(draft.Signed()))[0].Event
	}
	want := func(alert string) {
		t.Helper()
		last, alerts := m.follow(t, "ring", m.KeyOf(m.parties["maker"].Party()))
		if last != sold || strings.Join(alerts, " ") != alert {
			t.Errorf("shown up to entry %d with alerts %q, want entry %d and %q", last, alerts, sold, alert)
		}
	}
	want("")
	recall := jointly(&custodyv1.Recall{Item: stone[:], Ground: custodyv1.RecallGround_RECALL_GROUND_ORIGIN, Second: second[:]})
	want("recalled")
	jointly(&custodyv1.Dismiss{Event: recall[:], Item: stone[:], Second: second[:]})
	want("")
}
