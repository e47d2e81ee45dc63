package api_test

import (
	"context"
	"crypto/tls"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (m *market) clientOf(who string) *client.Client {
	party, key := ledger.PartyID{}, m.reader
	if who != "reader" {
		party = m.parties[who].Party()
		key = m.KeyOf(party)
	}
	return m.Client(func(c *client.Config) {
		c.Login = func(context.Context) (*tls.Certificate, error) {
			return m.LoginWith(m.Ledger, party, key, time.Now().Add(time.Hour)), nil
		}
	}, m.server)
}

// forgedStone has a stone go from maker to buyer to last, which sets it in a ring. Then its report is withdrawn.
func forgedStone(t *testing.T, edits ...func(*ledger.Genesis)) (m *market, report, withdrawal ledger.EventID) {
	m = newMarket(t, edits...)
	m.register("stone", "maker")
	report = m.file("stone", "maker", gradingReport, "GIA", madeUpNumber)
	m.pass("stone", "maker", "buyer", sale)
	m.pass("stone", "buyer", "last", sale)
	m.set("stone", "ring", "last")
	return m, report, m.withdraw("stone", "maker", report)
}

func TestAdvisoriesReachEverybodyWhoHasTheGoods(t *testing.T) {
	m, report, withdrawal := forgedStone(t)
	ring := m.items["ring"]
	want := []advisory.Advisory{{
		Kind: advisory.Withdrawn, Scope: advisory.Own, Finding: advisory.Forged, Document: report, Handle: advisory.HandleOf(ring, withdrawal),
	}}
	told := func(who string, expected bool) {
		t.Helper()
		c := m.clientOf(who)
		lists, err := c.Advisories(t.Context(), ring)
		if expected != (err == nil) || expected && !slices.Equal(lists[ring].Advisories, want) {
			t.Errorf("%s: signed list %+v, %v", who, lists[ring].Advisories, err)
		}
		notices, err := c.ListAdvisories(t.Context(), m.parties[who].Party())
		if who == "buyer" { // it learns of the stone that it sold, and not of the ring
			if err != nil || len(notices) != 1 || notices[0].Item != m.items["stone"] || notices[0].Causes != nil {
				t.Errorf("%s: notices %+v, %v", who, notices, err)
			}
			return
		}
		if err != nil || expected != (len(notices) == 1) || expected && (!slices.Equal(notices[0].Advisories, want) || notices[0].Causes != nil) {
			t.Errorf("%s: notices %+v, %v", who, notices, err)
		}
	}
	told("last", true)
	told("buyer", false)
	told("holder", false)
	m.pass("ring", "last", "holder", memo)
	told("holder", true)
	m.pass("ring", "holder", "last", giveBack)
	told("holder", false)
	offer := m.offer("ring", "last", "rival", sale)
	told("rival", true)
	m.advance("ring", "rival", &custodyv1.Event{Body: &custodyv1.Event_Decline{Decline: &custodyv1.Decline{
		Item: m.named("ring"), Offer: offer[:], Reason: custodyv1.DeclineReason_DECLINE_REASON_NOT_WANTED,
	}}})
	told("rival", false)
	m.sell("ring", "last")
	told("last", true)

	notices, err := m.clientOf("reader").ListAdvisories(t.Context(), ledger.PartyID{})
	if err != nil || len(notices) != 1 || len(notices[0].Causes) != 1 || notices[0].Causes[0].Event != withdrawal || notices[0].Causes[0].Item != m.items["stone"] {
		t.Errorf("the association: %+v, %v", notices, err)
	}

	token, _ := (&ledger.ShareLink{Item: ring, Expires: uint32(time.Now().Add(time.Hour).Unix())}).Sign(m.Ledger, m.KeyOf(m.parties["last"].Party()))
	link, _ := ledger.ParseShareLink(token)
	shared, err := m.server.AnswerLink(t.Context(), link, signed.VersionNewest)
	if err != nil {
		t.Fatal(err)
	}
	trust, _ := bundle.TrustGenesis(m.File)
	verified, err := signed.Verify(shared, trust)
	if err != nil {
		t.Fatal(err)
	}
	if concerns := verified.Summaries[0].Body.Concerns; !concerns.Has(summary.DocumentForged) {
		t.Errorf("the link has the concerns %v", concerns)
	}
}

func TestAStrangersWithdrawalGoesToTheOwnerAlone(t *testing.T) {
	m := newMarket(t)
	stone := m.register("stone", "maker")
	m.pass("stone", "maker", "holder", memo)
	m.withdraw("stone", "rival", m.file("stone", "rival", gradingReport, "GIA", madeUpNumber))
	for who, unconfirmed := range map[string]int{"maker": 1, "reader": 1, "holder": 0} {
		notice, err := m.clientOf(who).ItemNotice(t.Context(), stone)
		if err != nil || len(notice.Advisories) > 0 || len(notice.Unconfirmed) != unconfirmed {
			t.Errorf("%s: %+v, %v", who, notice, err)
		}
	}
}

func TestATraceStopsAtADealersOwnSale(t *testing.T) {
	m, _, _ := forgedStone(t, ledgertest.OnVersion5) // only open trade lets a dealer trace
	m.sell("ring", "last")
	type row struct {
		item  ledger.ItemID
		state custodyv1.TraceState
	}
	stone, ring := m.items["stone"], m.items["ring"]
	const sold, passed = custodyv1.TraceState_TRACE_STATE_SOLD_TO_CONSUMER, custodyv1.TraceState_TRACE_STATE_PASSED_ON
	whole := []row{{stone, sold}, {ring, sold}}
	for who, want := range map[string][]row{"reader": whole, "last": whole, "maker": {{stone, passed}}, "buyer": {{stone, passed}}, "rival": nil} {
		for _, from := range []client.TraceFrom{{Item: stone}, {Document: [32]byte(madeUpFile)}, {Party: m.parties["maker"].Party()}} {
			traced, err := m.clientOf(who).Trace(t.Context(), from)
			var got []row
			for _, item := range traced {
				got = append(got, row{ledger.ItemID(item.Item.Item), item.State})
				if item.State == sold && ledger.PartyID(item.SoldBy) != m.parties["last"].Party() {
					t.Errorf("%s: sold by %x", who, item.SoldBy)
				}
			}
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("%s from %+v: %v, %v; expected %v", who, from, got, err, want)
			}
		}
	}
	if traced, err := m.clientOf("maker").Trace(t.Context(), client.TraceFrom{Party: m.parties["last"].Party()}); err != nil || len(traced) > 0 {
		t.Errorf("a dealer learnt who its customer sold to: %v, %v", traced, err)
	}
}

func TestAHolderTracesOnlyDocumentsThatItSees(t *testing.T) {
	for kind, want := range map[custodyv1.DocumentKind]int{gradingReport: 2, custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE: 0} {
		m := newMarket(t, ledgertest.OnVersion5) // only open trade lets a dealer trace
		m.register("stone", "maker")
		m.withdraw("stone", "maker", m.file("stone", "maker", kind, "GIA", madeUpNumber))
		m.set("stone", "ring", "maker")
		m.pass("ring", "maker", "holder", memo)
		if traced, err := m.clientOf("holder").Trace(t.Context(), client.TraceFrom{Document: [32]byte(madeUpFile)}); err != nil || len(traced) != want {
			t.Errorf("%s: %v, %v", kind, traced, err)
		}
	}
}

func TestACutOffTellsNothingOfLaterEntries(t *testing.T) {
	m, _, _ := forgedStone(t)
	stone := m.items["stone"]
	size, _ := m.Backend.Store.Head()
	spy := &spy{t: t, conn: m.as(t, "maker")}
	ask := func(cutOff uint64) string {
		return spy.call(custodyv1.AdvisoryService_GetAdvisories_FullMethodName,
			&custodyv1.GetAdvisoriesRequest{Subjects: []*custodyv1.AdvisorySubject{{Item: stone[:], CutOff: cutOff}}})
	}
	if later, none := ask(size-1), ask(size+7); later != none || later == ask(0) {
		t.Errorf("a later entry on the item: %s\nno entry: %s", later, none)
	}
}
