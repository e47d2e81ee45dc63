package api_test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"slices"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/office/memberlog"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// keepRecords gives the market a new server of the first association, with empty records.
func (m *market) keepRecords(t *testing.T, localReads bool) {
	members, err := memberlog.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	m.server = m.Serve(0, m.Backend, func(c *api.Config) {
		c.LocalReads = localReads
		c.Finality = m.Backend
		c.StatementSigner = apitest.StatementSigner{World: m.World, Nodes: []int{0, 1}}
		c.Readers = readers{m.reader.Public().ID(): m.reader.Public()}
		c.Association = m.Association(0).Party
		c.IsFollower = func(*x509.Certificate) bool { return true }
		c.Operations = struct{ api.Operations }{}
		c.Reads = readlog.New(t.TempDir(), m.Now, slog.New(slog.DiscardHandler))
		c.Members = members
	})
}

func TestOnlyReadsBeyondOwnTradeAreRecorded(t *testing.T) {
	m := newOfficeMarket(t)
	stone := m.register("stone", "maker")
	m.incident("stone", "maker", custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)
	maker, second := m.parties["maker"].Party(), m.parties["second"].Party()
	m.Finalize()
	size, _ := m.Backend.Store.Head()
	item, items := " item "+stone.String(), [][]byte{stone[:]}
	get := &custodyv1.GetItemRequest{Item: stone[:]}
	trace := &custodyv1.TraceRequest{From: &custodyv1.TraceRequest_Item{Item: stone[:]}}
	stock := &custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Owner{Owner: maker[:]}}
	for _, c := range []struct {
		who, method string
		request     proto.Message
		localReads  bool
		want        string
	}{
		{"maker", "LedgerService/GetItem", get, false, ""},
		{"maker", "AdvisoryService/Trace", trace, false, ""},
		{"second", "AdvisoryService/ListAdvisories", &custodyv1.ListAdvisoriesRequest{Party: second[:]}, false, ""},
		{"reader", "AuditService/GetTreeHead", &custodyv1.GetTreeHeadRequest{}, false, ""},
		{"reader", "AuditService/Entries", &custodyv1.EntriesRequest{From: 2, To: 5}, false, "reader entries 2-5"},
		{"reader", "LedgerService/Watch", &custodyv1.WatchRequest{FromIndex: size - 1}, false, fmt.Sprintf("reader entries %d-%d", size-1, size)},
		{"reader", "LedgerService/GetBundle", &custodyv1.GetBundleRequest{Items: items}, false, "reader proofs" + item},
		{"reader", "LedgerService/ListItems", stock, false, "reader stock party " + maker.String()},
		{"reader", "LedgerService/GetItem", get, true, "reader items" + item},
		{"stranger", "LedgerService/GetItem", get, true, "local items" + item},
		{"second", "LedgerService/ItemHistory", &custodyv1.ItemHistoryRequest{Item: stone[:]}, false, "association items" + item},
		{"second", "AdvisoryService/Trace", trace, false, "association trace" + item},
		{"second", "SummaryService/GetSummaries", &custodyv1.GetSummariesRequest{Version: 1, Items: items}, false, "association summaries" + item},
		{"second", "OfficeService/ListParties", &custodyv1.ListPartiesRequest{}, false, "association members"},
		{"rival", "FollowerService/Fetch", &custodyv1.FetchRequest{From: 3}, false, fmt.Sprint("follower entries 3-", size)},
	} {
		m.keepRecords(t, c.localReads)
		stream, err := m.as(t, c.who).NewStream(t.Context(), &grpc.StreamDesc{ServerStreams: true}, "/custody.v1."+c.method)
		if err != nil {
			t.Fatal(err)
		}
		if err := stream.SendMsg(c.request); err != nil {
			t.Fatal(err)
		}
		if err := stream.RecvMsg(&custodyv1.NameMemberResponse{}); err != nil { // any answer decodes as an empty message
			t.Errorf("%s, %s: %v", c.who, c.method, err)
		}
		day, err := custodyv1.NewOperationsServiceClient(m.as(t, "first")).ListReads(t.Context(), &custodyv1.ListReadsRequest{})
		got := ""
		for _, read := range day.GetReads() {
			got += read.ReaderKind + " " + read.What
			for _, r := range read.Ranges {
				got += fmt.Sprintf(" %d-%d", r.From, r.To)
			}
			for _, subject := range read.Subjects {
				got += " " + subject
			}
		}
		if err != nil || got != c.want {
			t.Errorf("%s, %s: recorded %q, want %q; %v", c.who, c.method, got, c.want, err)
		}
	}
}

func TestRecordsAreForTheNodesOwnAssociation(t *testing.T) {
	m := newOfficeMarket(t)
	m.keepRecords(t, true)
	maker := m.parties["maker"].Party()
	for _, who := range []string{"first", "second", "reader", "maker", "stranger"} {
		service := custodyv1.NewOperationsServiceClient(m.as(t, who))
		check := func(err error, allowed ...string) {
			t.Helper()
			want := codes.PermissionDenied
			if slices.Contains(allowed, who) {
				want = codes.OK
			}
			if status.Code(err) != want {
				t.Errorf("%s: %v, want %v", who, err, want)
			}
		}
		_, err := service.ListReads(t.Context(), &custodyv1.ListReadsRequest{})
		check(err, "first")
		_, err = service.NameMember(t.Context(), &custodyv1.NameMemberRequest{Party: maker[:], Name: "Example Gems"})
		check(err, "first")
		_, err = service.ListMemberActivity(t.Context(), &custodyv1.ListMemberActivityRequest{})
		check(err, "first", "reader")
	}
}

func TestActivityIsWhatOwnMembersTold(t *testing.T) {
	m := newOfficeMarket(t)
	m.parties["foreign"] = m.DealerOf(1)
	m.keepRecords(t, false)
	for _, c := range []struct{ who, agent, rules, want string }{
		{"maker", "custody", "", `"" 1 false;`},
		{"maker", "custody/development", "4", `"" 4 false;`},
		{"maker", "custody/v0.6.0", "5", `"0.6.0" 5 false;`},
		{"maker", "till/2.0", "4", `"" 4 true;"0.6.0" 5 false;`},
		{"foreign", "custody/v0.6.0", "5", "not listed"},
	} {
		party := m.parties[c.who].Party()
		security := credentials.NewTLS(&tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{*m.Login(party)}})
		conn, err := grpc.NewClient("passthrough:///"+m.server.Address, grpc.WithTransportCredentials(security), grpc.WithUserAgent(c.agent))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		ctx := metadata.AppendToOutgoingContext(t.Context(), contract.RulesVersionHeader, c.rules)
		if _, err := custodyv1.NewLedgerServiceClient(conn).GetStatus(ctx, &custodyv1.GetStatusRequest{}); err != nil {
			t.Fatal(err)
		}
		list, err := custodyv1.NewOperationsServiceClient(m.as(t, "first")).ListMemberActivity(t.Context(), &custodyv1.ListMemberActivityRequest{})
		got := "not listed"
		for _, member := range list.GetMembers() {
			if slices.Equal(member.Party, party[:]) {
				got = ""
				for _, p := range member.Programs {
					got += fmt.Sprintf("%q %d %t;", p.Release, p.RulesVersion, p.ThirdParty)
				}
			}
		}
		if err != nil || got != c.want {
			t.Errorf("%+v: got %s; %v", c, got, err)
		}
	}
}
