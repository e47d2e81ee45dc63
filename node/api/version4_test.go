package api_test

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (m *market) viewAs(t *testing.T, party string, item []byte) *custodyv1.ItemView {
	t.Helper()
	response, err := custodyv1.NewLedgerServiceClient(m.as(t, party)).GetItem(t.Context(), &custodyv1.GetItemRequest{Item: item})
	if err != nil {
		t.Fatal(err)
	}
	return response.Item
}

func TestViewSaysWhatCanBePutRight(t *testing.T) {
	m := newMarket(t, ledgertest.OnVersion4)
	stone, maker := m.register("stone", "maker"), m.parties["maker"]
	view := func(party string) *custodyv1.ItemView { return m.viewAs(t, party, stone[:]) }
	m.sell("stone", "maker")
	if v := view("maker"); !v.Amendable || v.NeverLeftUntilMs <= m.Backend.Time() {
		t.Errorf("after the sale: %v", v)
	}
	m.Record(m.Signed(maker.VoidRelease(client.RefOf(view("maker")))))
	goods := apitest.Stone(&custodyv1.OutsideId{
		Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: "7000000001",
	})
	m.Record(m.Signed(maker.Amend(client.RefOf(view("maker")), goods)))
	if v := view("maker"); !v.Amendable || v.NeverLeftUntilMs != 0 || !proto.Equal(v.Registration, goods) {
		t.Errorf("after the amendment: %v", v)
	}
	m.Record(m.Signed(maker.Offer(client.RefOf(view("maker")), client.OfferTerms{
		To: m.parties["rival"].Party(), Mode: custodyv1.Mode_MODE_SALE, ExpiresAt: time.UnixMilli(int64(m.Backend.Time())).Add(time.Hour),
	})))
	if view("rival").Amendable {
		t.Error("a buyer is told that it can amend")
	}
}

func TestLinkTellsOfDowngradeAfterSale(t *testing.T) {
	for _, seenElsewhere := range []bool{false, true} {
		m := newMarket(t, ledgertest.OnVersion4)
		stone := m.register("stone", "maker")
		m.set("stone", "ring", "maker")
		m.sell("ring", "maker")
		if seenElsewhere {
			m.do("rival", ledger.EventOf(&custodyv1.Attest{
				Item: stone[:], Kind: custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, Issuer: "X", Number: "1", DocumentSha256: madeUpFile,
				Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_MASS, Level: custodyv1.Evidence_EVIDENCE_STATED}},
			}))
		}
		ref := func(name string) *custodyv1.ItemRef {
			view := m.viewAs(t, "maker", m.named(name).Item)
			return &custodyv1.ItemRef{Item: view.Item, Prev: view.Prev}
		}
		downgrade := m.do("maker", ledger.EventOf(&custodyv1.Downgrade{
			Item: ref("ring"), Part: ref("stone"), Nature: custodyv1.Nature_NATURE_LAB_GROWN,
		}))
		want, alert := downgrade.Index, "downgraded"
		if last, alerts := m.follow(t, "ring", m.KeyOf(m.parties["maker"].Party())); last != want || strings.Join(alerts, " ") != alert {
			t.Errorf("shown up to entry %d with alerts %q, want entry %d and %q", last, alerts, want, alert)
		}
	}
}
