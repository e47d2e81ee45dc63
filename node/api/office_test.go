package api_test

import (
	"errors"
	"slices"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func newOfficeMarket(t *testing.T) *market {
	m := newMarket(t, ledgertest.OnVersion3)
	m.parties["first"], m.parties["second"], m.parties["third"] = m.Association(0), m.Association(1), m.Association(2)
	return m
}

func (m *market) incident(name, by string, kind custodyv1.IncidentKind) {
	m.advance(name, by, ledger.EventOf(&custodyv1.Incident{Item: m.named(name), Kind: kind}))
}

// allCases reads a list one case at a time.
func allCases(t *testing.T, c *client.Client, kind custodyv1.CaseKind) (items []ledger.ItemID) {
	t.Helper()
	for request := (&custodyv1.ListCasesRequest{Kind: kind, PageSize: 1}); ; {
		cases, next, err := c.ListCases(t.Context(), request)
		if err != nil || len(cases) > 1 {
			t.Fatalf("%d cases, %v", len(cases), err)
		}
		for _, one := range cases {
			items = append(items, ledger.ItemID(one.Item.Item))
		}
		if request.PageToken = next; next == nil {
			return items
		}
	}
}

func TestOfficeListsAreForAssociationsAndReaders(t *testing.T) {
	m := newOfficeMarket(t)
	stone := m.register("stone", "maker")
	m.incident("stone", "maker", custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)
	private := m.register("private", "maker")
	for who, want := range map[string]codes.Code{
		"first": codes.OK, "second": codes.OK, "reader": codes.OK, "maker": codes.PermissionDenied, "stranger": codes.PermissionDenied,
	} {
		service := custodyv1.NewOfficeServiceClient(m.as(t, who))
		parties, partiesErr := service.ListParties(t.Context(), &custodyv1.ListPartiesRequest{})
		cases, casesErr := service.ListCases(t.Context(), &custodyv1.ListCasesRequest{Kind: custodyv1.CaseKind_CASE_KIND_THEFT})
		if status.Code(partiesErr) != want || status.Code(casesErr) != want || want == codes.OK && (len(parties.Parties) != 6 || len(cases.Cases) != 1) {
			t.Errorf("%s: %v, %v; %v, %v", who, parties, partiesErr, cases, casesErr)
		}
	}
	for item, want := range map[ledger.ItemID]codes.Code{stone: codes.OK, private: codes.NotFound} {
		_, err := custodyv1.NewLedgerServiceClient(m.as(t, "second")).ItemHistory(t.Context(), &custodyv1.ItemHistoryRequest{Item: item[:]})
		if status.Code(err) != want {
			t.Errorf("history for an association: %v, want %v", err, want)
		}
	}
	if _, err := m.clientOf("rival").GetItem(t.Context(), stone, client.Linearizable); err == nil {
		t.Error("a rival sees the stolen stone")
	}
}

func TestLotFindingNamesTheLotForItsMakersAssociation(t *testing.T) {
	m := newOfficeMarket(t)
	m.parties["cutter"] = m.DealerOf(2)
	lab, second, third := m.parties["holder"].Party(), m.Association(1).Party(), m.Association(2).Party()
	accreditation, err := m.Association(0).Draft(ledger.EventOf(&custodyv1.Accredit{
		Party: lab[:], Second: second[:], Name: "Example Laboratory",
		Kinds: []*custodyv1.AccreditedKind{{Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SCREENING}},
	}), nil, m.KeyOf(lab).Public(), m.Governance[1].Public())
	m.Signed(ledger.SignedEvent{}, err)
	m.Signed(ledger.SignedEvent{}, errors.Join(accreditation.Sign(m.KeyOf(lab)), accreditation.Sign(m.Governance[1])))
	m.Record(m.Signed(accreditation.Signed()))

	m.create("lot", "cutter", ledger.EventOf(pt.Rough(pt.Mined(50*pt.Carat, "CA"))))
	split, _ := m.transform("cutter", &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{m.named("lot")},
		Outputs: []*custodyv1.Output{pt.RoughOutput(25 * pt.Carat), pt.RoughOutput(25 * pt.Carat)},
	})
	m.made("part", split, 0)
	m.pass("part", "cutter", "buyer", sale)
	m.do("holder", ledger.EventOf(pt.Screening(m.items["part"], "S1", 1)))
	cases, _, err := m.clientOf("third").ListCases(t.Context(),
		&custodyv1.ListCasesRequest{Kind: custodyv1.CaseKind_CASE_KIND_LOT_FINDING, Association: third[:]})
	if err != nil || len(cases) != 1 || cases[0].Lot != m.items["lot"] {
		t.Errorf("cases: %+v, %v", cases, err)
	}
}

func TestOfficeListsHaveEachOpenCaseOnce(t *testing.T) {
	m := newOfficeMarket(t)
	const stolen, recovered = custodyv1.IncidentKind_INCIDENT_KIND_STOLEN, custodyv1.IncidentKind_INCIDENT_KIND_RECOVERED
	for _, name := range []string{"twice", "found", "once"} {
		m.register(name, "maker")
		m.incident(name, "maker", stolen)
	}
	m.incident("found", "maker", recovered)
	m.incident("twice", "maker", recovered)
	m.incident("twice", "maker", stolen)
	c := m.clientOf("second")
	if got := allCases(t, c, custodyv1.CaseKind_CASE_KIND_THEFT); !slices.Equal(got, []ledger.ItemID{m.items["once"], m.items["twice"]}) {
		t.Errorf("stolen: %v", got)
	}

	doubted := m.register("doubted", "maker")
	m.withdraw("doubted", "rival", m.file("doubted", "rival", gradingReport, "GIA", madeUpNumber))
	findings, _, err := c.ListCases(t.Context(), &custodyv1.ListCasesRequest{Kind: custodyv1.CaseKind_CASE_KIND_FINDING})
	if err != nil || len(findings) != 1 || len(findings[0].Findings) != 1 {
		t.Fatalf("findings: %+v, %v", findings, err)
	}
	second := m.parties["second"].Party()
	dismissal := m.draft(t, "first", &custodyv1.Dismiss{Event: findings[0].Entry.Event.ID[:], Item: doubted[:], Second: second[:]}, m.Governance[1])
	if err := dismissal.Sign(m.Governance[1]); err != nil {
		t.Fatal(err)
	}
	m.Record(m.Signed(dismissal.Signed()))
	if got := allCases(t, c, custodyv1.CaseKind_CASE_KIND_FINDING); len(got) > 0 {
		t.Errorf("findings after the dismissal: %v", got)
	}

	seen := map[ledger.PartyID]int{}
	for request := (&custodyv1.ListPartiesRequest{PageSize: 4}); ; {
		parties, next, err := c.ListParties(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		for _, party := range parties {
			seen[ledger.PartyID(party.Party)]++
		}
		if request.PageToken = next; next == nil {
			break
		}
	}
	if len(seen) != 6 || seen[m.parties["maker"].Party()] != 1 {
		t.Errorf("parties: %v", seen)
	}
}

func (m *market) draft(t *testing.T, by string, body *custodyv1.Dismiss, other sign.PrivateKey) *ledger.Draft {
	d, err := m.parties[by].Draft(ledger.EventOf(body), nil, other.Public())
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestDraftsAreForTheirSigners(t *testing.T) {
	m := newOfficeMarket(t)
	event, second := m.prev[m.register("stone", "maker")], m.parties["second"].Party()
	body := &custodyv1.Dismiss{Event: event[:], Second: second[:]}
	good := m.draft(t, "first", body, m.Governance[1])
	edited := func(edit func(*custodyv1.PostedDraft)) *custodyv1.PostedDraft {
		d := contract.PostedDraft(good)
		edit(d)
		return d
	}
	for name, c := range map[string]struct {
		by    string
		draft *custodyv1.PostedDraft
		want  codes.Code
	}{
		"by a dealer":          {"maker", contract.PostedDraft(m.draft(t, "maker", body, m.Governance[1])), codes.PermissionDenied},
		"by no signer":         {"third", contract.PostedDraft(good), codes.PermissionDenied},
		"by a reader":          {"reader", contract.PostedDraft(good), codes.PermissionDenied},
		"by a stranger":        {"stranger", contract.PostedDraft(good), codes.PermissionDenied},
		"unsigned":             {"second", edited(func(d *custodyv1.PostedDraft) { d.Signatures = nil }), codes.PermissionDenied},
		"absent":               {"first", nil, codes.InvalidArgument},
		"too large":            {"first", &custodyv1.PostedDraft{Event: make([]byte, contract.DraftBytesMax+1)}, codes.InvalidArgument},
		"with a bad signature": {"first", edited(func(d *custodyv1.PostedDraft) { d.Signatures[0].Signer ^= 1 }), codes.InvalidArgument},
		"with a bad closing":   {"first", edited(func(d *custodyv1.PostedDraft) { d.Closing = &custodyv1.DraftClosing{} }), codes.InvalidArgument},
	} {
		if _, err := custodyv1.NewMailServiceClient(m.as(t, c.by)).PostDraft(t.Context(), &custodyv1.PostDraftRequest{Draft: c.draft}); status.Code(err) != c.want {
			t.Errorf("a draft %s: %v, want %v", name, err, c.want)
		}
	}
	for range 2 {
		if _, err := custodyv1.NewMailServiceClient(m.as(t, "first")).PostDraft(t.Context(), &custodyv1.PostDraftRequest{Draft: contract.PostedDraft(good)}); err != nil {
			t.Fatal(err)
		}
	}
	for who, want := range map[string]int{"first": 1, "second": 1, "third": 0, "maker": 0, "reader": 0, "stranger": 0} {
		service := custodyv1.NewMailServiceClient(m.as(t, who))
		listed, err := service.ListDrafts(t.Context(), &custodyv1.ListDraftsRequest{})
		mail, _ := service.ListMail(t.Context(), &custodyv1.ListMailRequest{})
		if len(listed.GetDrafts()) != want || len(mail.GetObjects()) > 0 {
			t.Errorf("%s has the drafts %v, %v, and the mail %v", who, listed, err, mail)
		}
	}
}
