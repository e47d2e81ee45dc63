package api_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// do records an event of a party.
func (m *market) do(by string, event *custodyv1.Event) ledger.Receipt {
	draft, err := m.parties[by].Draft(event, nil)
	m.Signed(ledger.SignedEvent{}, err)
	return m.Record(m.Signed(draft.Signed()))[0]
}

// advance records an event that advances an item, and returns its index.
func (m *market) advance(name, by string, event *custodyv1.Event) uint64 {
	receipt := m.do(by, event)
	m.prev[m.items[name]] = receipt.Event
	return receipt.Index
}

func (m *market) named(name string) *custodyv1.ItemRef {
	item := m.items[name]
	prev := m.prev[item]
	return &custodyv1.ItemRef{Item: item[:], Prev: prev[:]}
}

func (m *market) create(name, by string, event *custodyv1.Event) {
	id := m.do(by, event).Event
	m.items[name] = ledger.NewItemID(id, 0)
	m.prev[m.items[name]] = id
}

func (m *market) sell(name, by string) uint64 {
	body := &custodyv1.Release{Item: m.named(name), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "BE"}
	return m.advance(name, by, &custodyv1.Event{Body: &custodyv1.Event_Release{Release: body}})
}

func (m *market) report(name, by string, kind custodyv1.IncidentKind) {
	m.advance(name, by, &custodyv1.Event{Body: &custodyv1.Event_Incident{Incident: &custodyv1.Incident{Item: m.named(name), Kind: kind}}})
}

func (m *market) set(stone, ring, by string) {
	m.create(ring, by, &custodyv1.Event{Body: &custodyv1.Event_Transform{Transform: &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_ASSEMBLE,
		Inputs:  []*custodyv1.ItemRef{m.named(stone)},
		Outputs: []*custodyv1.Output{{Form: custodyv1.Form_FORM_PIECE, Mass: apitest.Stone().Mass}},
	}}})
}

const (
	gradingReport = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT
	madeUpNumber  = "6200000001"
)

func (m *market) file(name, by string, kind custodyv1.DocumentKind, issuer, number string) ledger.EventID {
	return m.do(by, &custodyv1.Event{Body: &custodyv1.Event_Attest{Attest: &custodyv1.Attest{
		Item: m.named(name).Item, Kind: kind, Issuer: issuer, Number: number, DocumentSha256: madeUpFile,
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_MASS, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	}}}).Event
}

var madeUpFile = bytes.Repeat([]byte{1}, 32)

func (m *market) withdraw(name, by string, document ledger.EventID) ledger.EventID {
	return m.do(by, &custodyv1.Event{Body: &custodyv1.Event_AttestWithdraw{AttestWithdraw: &custodyv1.AttestWithdraw{
		Item: m.named(name).Item, Attestation: document[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED,
	}}}).Event
}

// follow returns the cut-off of the summary that a link shows, or 0 if it shows nothing, and the codes of its concerns.
func (m *market) follow(t *testing.T, name string, key sign.PrivateKey) (last uint64, alerts []string) {
	t.Helper()
	m.Record(m.Register(m.parties["rival"])) // so that there is something to make final
	m.Finalize(0, 1)
	token, _ := (&ledger.ShareLink{Item: m.items[name], Expires: uint32(time.Now().Add(time.Hour).Unix())}).Sign(m.Ledger, key)
	link, _ := ledger.ParseShareLink(token)
	shared, err := m.server.AnswerLink(t.Context(), link, signed.VersionNewest)
	if errors.Is(err, access.ErrNotShared) {
		return 0, nil
	}
	if err != nil {
		t.Fatal(err)
	}
	trust, _ := bundle.TrustGenesis(m.File)
	verified, err := signed.Verify(shared, trust)
	if err != nil {
		t.Fatal(err)
	}
	shown := verified.Summaries[0]
	for _, concern := range shown.Body.Concerns {
		alerts = append(alerts, string(concern.Code))
	}
	return shown.CutOff, alerts
}

func TestLinksOutliveKeyAndMembership(t *testing.T) {
	for _, end := range []string{"LOST", "LEFT", "REPLACED", "COMPROMISED", "suspended"} {
		t.Run(end, func(t *testing.T) {
			m := newMarket(t)
			maker := m.parties["maker"]
			clerk := m.Key()
			add, err := maker.KeyAdd(clerk.Public(), ledger.ScopesAll)
			if err != nil || add.Sign(clerk) != nil {
				t.Fatal(err)
			}
			m.Record(m.Signed(add.Signed()))
			for _, name := range []string{"stone", "stock", "traded", "sold later", "returned"} {
				m.register(name, "maker")
			}
			m.set("stone", "ring", "maker")
			want := map[string]uint64{"ring": m.sell("ring", "maker"), "returned": m.sell("returned", "maker")}
			want["stone"] = want["ring"]
			m.pass("traded", "maker", "buyer", sale)
			m.sell("traded", "buyer")
			back := &custodyv1.Reenter{Item: m.named("returned"), Identity: custodyv1.Identity_IDENTITY_STATED}
			m.advance("returned", "maker", &custodyv1.Event{Body: &custodyv1.Event_Reenter{Reenter: back}})
			m.pass("returned", "maker", "buyer", sale)

			if end == "suspended" {
				m.Record(m.Signed(m.Association(0).PartySuspend(maker.Party(), custodyv1.SuspendReason_SUSPEND_REASON_MEMBERSHIP_ENDED)))
			} else {
				reason := custodyv1.RevokeReason(custodyv1.RevokeReason_value["REVOKE_REASON_"+end])
				m.Record(m.Signed(maker.KeyRevoke(clerk.Public().ID(), reason)))
				m.sell("sold later", "maker")
			}
			if end == "COMPROMISED" {
				clear(want)
			}
			m.report("returned", "buyer", custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)
			for name := range m.items {
				last, alerts := m.follow(t, name, clerk)
				if last != want[name] || slices.Contains(alerts, "stolen") != (name == "returned" && last > 0) {
					t.Errorf("%s: shown up to entry %d with alerts %q, want entry %d", name, last, alerts, want[name])
				}
			}
		})
	}
}

func TestTheftCountsAgainstLaterClaims(t *testing.T) {
	number := func(m *market, name, by, how string) {
		kind, registered := custodyv1.OutsideIdKind_value["OUTSIDE_ID_KIND_"+how]
		if !registered {
			m.file(name, by, gradingReport, how, madeUpNumber)
			return
		}
		m.advance(name, by, &custodyv1.Event{Body: &custodyv1.Event_Correct{Correct: &custodyv1.Correct{
			Item: m.named(name), Reason: 1,
			OutsideIds: []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind(kind), Issuer: "GIA", Number: madeUpNumber}},
		}}})
	}
	ways := []string{"LABORATORY_REPORT", "INSCRIPTION", "Gemological Institute of America"}
	for _, first := range ways {
		for _, second := range ways {
			t.Run(first+" then "+second, func(t *testing.T) {
				m := newMarket(t)
				expect := func(name, owner, alert string, want bool) {
					t.Helper()
					if _, alerts := m.follow(t, name, m.KeyOf(m.parties[owner].Party())); slices.Contains(alerts, alert) != want {
						t.Errorf("%s has alerts %q, want %s: %v", name, alerts, alert, want)
					}
				}
				m.register("copy", "rival") // the older item, but the later claim
				m.register("original", "maker")
				m.register("bystander", "buyer")
				number(m, "original", "maker", first)
				number(m, "copy", "rival", second)
				m.file("bystander", "rival", gradingReport, "GIA", madeUpNumber)
				m.file("bystander", "buyer", gradingReport, "IGI", madeUpNumber)
				m.set("original", "ring", "maker")
				m.set("copy", "pendant", "rival")

				m.report("pendant", "rival", custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)
				expect("ring", "maker", "stolen-number", false)
				expect("ring", "maker", "claimed-first", false) // a summary leaves out what is about other goods
				m.report("ring", "maker", custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)
				expect("pendant", "rival", "stolen-number", true)
				expect("bystander", "buyer", "stolen-number", false)
				m.report("ring", "maker", custodyv1.IncidentKind_INCIDENT_KIND_RECOVERED)
				expect("pendant", "rival", "stolen-number", false)
			})
		}
	}
}

func TestHolderLearnsNoSupplier(t *testing.T) {
	m := newMarket(t, ledgertest.OnVersion5) // confidential trade shows a holder even less
	m.register("stone", "maker")
	m.file("stone", "maker", gradingReport, "GIA", madeUpNumber)
	m.set("stone", "ring", "maker")
	m.pass("ring", "maker", "buyer", sale)
	m.file("ring", "buyer", gradingReport, "Example Laboratory", "1")
	m.file("ring", "buyer", custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, "Example Supplier", "2")
	supplier := m.parties["maker"].Party()
	holder := m.parties["holder"].Party()
	conn := m.as(t, "holder")
	service := custodyv1.NewLedgerServiceClient(conn)
	ctx := t.Context()

	check := func(when string) {
		m.Finalize(0, 1)
		var heard []byte
		hear := func(answer proto.Message, _ error) {
			heard, _ = proto.MarshalOptions{}.MarshalAppend(heard, answer)
		}
		for _, item := range m.items {
			view, err := service.GetItem(ctx, &custodyv1.GetItemRequest{Item: item[:], Proof: true})
			if err != nil {
				t.Fatal(when, err)
			}
			hear(view, nil)
			final := &custodyv1.Consistency{Level: &custodyv1.Consistency_Final{Final: true}}
			hear(service.GetItem(ctx, &custodyv1.GetItemRequest{Item: item[:], Consistency: final}))
			hear(service.ItemHistory(ctx, &custodyv1.ItemHistoryRequest{Item: item[:]}))
		}
		hear(service.ListItems(ctx, &custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Holder{Holder: holder[:]}}))
		hear(service.ListItems(ctx, &custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Had{Had: holder[:]}}))
		size, _ := m.Backend.Store.Head()
		for index := range size {
			if stream, err := custodyv1.NewAuditServiceClient(conn).Entries(ctx, &custodyv1.EntriesRequest{From: index, To: index + 1}); err == nil {
				hear(stream.Recv())
			}
		}
		for text, want := range map[string]bool{string(supplier[:]): false, "Example Supplier": false, "Example Laboratory": true} {
			if bytes.Contains(heard, []byte(text)) != want {
				t.Errorf("%s: heard %q: %v", when, text, !want)
			}
		}
	}
	m.pass("ring", "buyer", "holder", memo)
	check("on memo")
	m.pass("ring", "holder", "buyer", giveBack)
	m.pass("ring", "buyer", "maker", sale)
	check("after the return")
}
