package api_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// connectAs connects with a login; nil for none.
func connectAs(t testing.TB, server *apitest.Server, login *tls.Certificate) *grpc.ClientConn {
	t.Helper()
	config := &tls.Config{InsecureSkipVerify: true}
	if login != nil {
		config.Certificates = []tls.Certificate{*login}
	}
	conn, err := grpc.NewClient("passthrough:///"+server.Address, grpc.WithTransportCredentials(credentials.NewTLS(config)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// readers are an association's own people in a test.
type readers map[sign.KeyID]sign.PublicKey

func (r readers) Reader(id sign.KeyID) (api.Reader, bool) {
	key, ok := r[id]
	return api.Reader{Public: key, Name: "a reader", Staff: true}, ok
}
func (r readers) Version() uint64 { return uint64(len(r)) }

// market is a ledger in which parties stand to items in every way that there is.
type market struct {
	*apitest.World
	prev    map[ledger.ItemID]ledger.EventID
	parties map[string]*client.Author
	items   map[string]ledger.ItemID
	server  *apitest.Server
	reader  sign.PrivateKey
}

func newMarket(t *testing.T, edits ...func(*ledger.Genesis)) *market {
	w := apitest.New(t, edits...)
	m := &market{World: w, prev: map[ledger.ItemID]ledger.EventID{}, parties: map[string]*client.Author{}, items: map[string]ledger.ItemID{}, reader: w.Key()}
	for _, name := range []string{"maker", "buyer", "last", "holder", "rival", "suspended"} {
		m.parties[name] = w.Dealer()
	}
	m.server = w.Serve(0, w.Backend, func(c *api.Config) {
		c.Finality, c.StatementSigner = w.Backend, apitest.StatementSigner{World: w, Nodes: []int{0, 1}}
		c.Clock = w.Now
		c.Readers = readers{m.reader.Public().ID(): m.reader.Public()}
	})
	return m
}

func (m *market) register(name, by string) ledger.ItemID {
	signed := m.Register(m.parties[by])
	m.Record(signed)
	item := client.RegisteredItem(signed)
	m.items[name], m.prev[item] = item, signed.ID()
	return item
}

// offer has one party offer an item to another one.
func (m *market) offer(name, from, to string, mode custodyv1.Mode) ledger.EventID {
	item := m.items[name]
	terms := client.OfferTerms{To: m.parties[to].Party(), Mode: mode, ExpiresAt: m.Now().Add(24 * time.Hour)}
	if mode == custodyv1.Mode_MODE_MEMO {
		terms.Until = m.Now().Add(48 * time.Hour)
	}
	offer := m.Signed(m.parties[from].Offer(ledger.ItemRef{Item: item, Prev: m.prev[item]}, terms))
	m.Record(offer)
	m.prev[item] = offer.ID()
	return offer.ID()
}

// pass is an offer that is accepted. It gives the index of the entry by which the item
// passed.
func (m *market) pass(name, from, to string, mode custodyv1.Mode) uint64 {
	offer, item := m.offer(name, from, to, mode), m.items[name]
	accept := m.Signed(m.parties[to].Accept(ledger.ItemRef{Item: item, Prev: m.prev[item]}, offer, m.parties[from].Party()))
	receipts := m.Record(accept)
	m.prev[item] = accept.ID()
	return receipts[0].Index
}

func (m *market) as(t *testing.T, who string) *grpc.ClientConn {
	switch who {
	case "stranger":
		return connectAs(t, m.server, nil)
	case "reader":
		return connectAs(t, m.server, m.LoginWith(m.Ledger, ledger.PartyID{}, m.reader, time.Now().Add(time.Hour)))
	}
	return connectAs(t, m.server, m.Login(m.parties[who].Party()))
}

const (
	sale, memo, giveBack = custodyv1.Mode_MODE_SALE, custodyv1.Mode_MODE_MEMO, custodyv1.Mode_MODE_RETURN
)

// TestWhoSeesWhat goes through the table of package access cell by cell, over real
// connections: every kind of caller, every relation to an item, every method about items.
func TestWhoSeesWhat(t *testing.T) {
	m := newMarket(t, ledgertest.OnVersion5) // the table is that of open trade; confidential_test.go has the other
	m.register("sold", "maker")
	soldAt := m.pass("sold", "maker", "buyer", sale)
	m.pass("sold", "buyer", "last", sale)
	m.register("lent", "maker")
	m.pass("lent", "maker", "holder", memo)
	m.register("returned", "maker")
	m.pass("returned", "maker", "holder", memo)
	returnedAt := m.pass("returned", "holder", "maker", giveBack)
	m.pass("returned", "maker", "buyer", sale)
	m.register("on offer", "maker")
	m.offer("on offer", "maker", "buyer", sale)
	m.register("memo on offer", "maker")
	m.offer("memo on offer", "maker", "buyer", memo)
	m.register("kept", "suspended")
	m.register("parted with", "suspended")
	m.pass("parted with", "suspended", "buyer", sale)
	m.Record(m.Signed(m.Association(0).PartySuspend(m.parties["suspended"].Party(), custodyv1.SuspendReason_SUSPEND_REASON_BREACH)))
	m.Finalize()

	const unseen = "NOT_FOUND"
	for _, test := range []struct {
		who, item string
		state     string // reason of a refusal, or as of which entry
		final     string // the same with consistency final
		history   string // reason, or how many entries; "+" behind it: partial
		bundle    string // reason, or "stated" with statements
	}{
		{"reader", "sold", "now", "now", "5", "stated"},
		{"last", "sold", "now", "now", "5", "stated"},
		{"maker", "sold", fmt.Sprint(soldAt), "NOT_PERMITTED", "3", "unstated"},
		{"rival", "sold", unseen, unseen, unseen, unseen},
		{"suspended", "sold", unseen, unseen, unseen, unseen},
		{"stranger", "sold", "READS_CLOSED", "READS_CLOSED", "READS_CLOSED", "READS_CLOSED"},

		{"maker", "lent", "now", "now", "3", "stated"},
		{"holder", "lent", "now", "now", "2+", "NOT_PERMITTED"},
		{"buyer", "lent", unseen, unseen, unseen, unseen},

		{"holder", "returned", fmt.Sprint(returnedAt), "NOT_PERMITTED", "4+", "NOT_PERMITTED"},
		{"buyer", "returned", "now", "now", "7", "stated"},

		{"buyer", "on offer", "now", "now", "2", "stated"},
		{"holder", "on offer", unseen, unseen, unseen, unseen},
		{"buyer", "memo on offer", "now", "now", "1+", "NOT_PERMITTED"},

		{"suspended", "kept", "now", "now", "1", "stated"},
		{"suspended", "parted with", unseen, unseen, unseen, unseen},
		{"buyer", "parted with", "now", "now", "3", "stated"},
	} {
		t.Run(test.who+" and what is "+test.item, func(t *testing.T) {
			conn, item := m.as(t, test.who), m.items[test.item]
			service := custodyv1.NewLedgerServiceClient(conn)
			state := func(consistency *custodyv1.Consistency) string {
				got, err := service.GetItem(t.Context(), &custodyv1.GetItemRequest{Item: item[:], Consistency: consistency})
				switch {
				case err != nil:
					return problemOf(t, err).reason
				case got.AsOfIndex == 0:
					return "now"
				case got.Item.LastIndex != got.AsOfIndex:
					t.Errorf("last entry %d of an item as of entry %d", got.Item.LastIndex, got.AsOfIndex)
				}
				return fmt.Sprint(got.AsOfIndex)
			}
			if got := state(nil); got != test.state {
				t.Errorf("state: %s, want %s", got, test.state)
			}
			if got := state(&custodyv1.Consistency{Level: &custodyv1.Consistency_Final{Final: true}}); got != test.final {
				t.Errorf("final state: %s, want %s", got, test.final)
			}
			if got := historyOf(t, service, item); got != test.history {
				t.Errorf("history: %s, want %s", got, test.history)
			}
			if got := bundleOf(t, service, item); got != test.bundle {
				t.Errorf("bundle: %s, want %s", got, test.bundle)
			}
		})
	}
}

func historyOf(t *testing.T, service custodyv1.LedgerServiceClient, item ledger.ItemID) string {
	got, err := service.ItemHistory(t.Context(), &custodyv1.ItemHistoryRequest{Item: item[:]})
	if err != nil {
		return problemOf(t, err).reason
	}
	if got.Partial {
		return fmt.Sprint(len(got.Entries), "+")
	}
	return fmt.Sprint(len(got.Entries))
}

func bundleOf(t *testing.T, service custodyv1.LedgerServiceClient, item ledger.ItemID) string {
	stream, err := service.GetBundle(t.Context(), &custodyv1.GetBundleRequest{Items: [][]byte{item[:]}})
	if err != nil {
		t.Fatal(err)
	}
	var file []byte
	for {
		chunk, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return problemOf(t, err).reason
		}
		file = append(file, chunk.Chunk...)
	}
	parsed, err := bundle.Parse(file)
	if err != nil {
		t.Fatal(err)
	}
	if len(parsed.Statements) > 0 {
		return "stated"
	}
	return "unstated"
}

// TestLogins: what does not count as a login, and that nothing but public answers come
// of it.
func TestLogins(t *testing.T) {
	m := newMarket(t)
	party, key := m.parties["maker"].Party(), m.Key()
	end := time.Now().Add(time.Hour)
	add, err := m.parties["maker"].KeyAdd(key.Public(), ledger.ScopesAll)
	if err != nil {
		t.Fatal(err)
	}
	if err := add.Sign(key); err != nil {
		t.Fatal(err)
	}
	m.Record(m.Signed(add.Signed()))
	revoked := m.LoginWith(m.Ledger, party, key, end)
	get := func(login *tls.Certificate) problem {
		_, err := custodyv1.NewLedgerServiceClient(connectAs(t, m.server, login)).GetParty(t.Context(), &custodyv1.GetPartyRequest{Party: party[:]})
		if err == nil {
			return problem{}
		}
		return problemOf(t, err)
	}
	if got := get(revoked); got != (problem{}) {
		t.Fatalf("a live key: %+v", got)
	}
	m.Record(m.Signed(m.parties["maker"].KeyRevoke(key.Public().ID(), custodyv1.RevokeReason_REVOKE_REASON_LOST)))

	applicant, admission := m.Applicant()
	recovery := m.RecoveryKey(applicant.Party())
	m.Record(admission)
	maker := m.KeyOf(party)
	for name, test := range map[string]struct {
		login  *tls.Certificate
		reason string
		says   string
	}{
		"none":                     {nil, "READS_CLOSED", ""},
		"ended":                    {m.LoginWith(m.Ledger, party, maker, time.Now().Add(-time.Minute)), "LOGIN_ENDED", "by this node's clock"},
		"two hours ahead":          {m.LoginWith(m.Ledger, party, maker, time.Now().Add(26*time.Hour)), "LOGIN_ENDED", "the clock of the computer that made it is probably ahead"},
		"of another ledger":        {m.LoginWith(ledger.LedgerID{9}, party, maker, end), "LOGIN_INVALID", "is for ledger"},
		"of a key nobody has":      {m.LoginWith(m.Ledger, party, m.Key(), end), "LOGIN_INVALID", "knows no key"},
		"of another party's key":   {m.LoginWith(m.Ledger, m.parties["rival"].Party(), maker, end), "LOGIN_INVALID", "knows no key"},
		"of a revoked key":         {revoked, "LOGIN_INVALID", "was revoked by entry"},
		"of a recovery key":        {m.LoginWith(m.Ledger, applicant.Party(), recovery, end), "LOGIN_INVALID", "recovery key"},
		"of a reader not listed":   {m.LoginWith(m.Ledger, ledger.PartyID{}, m.Key(), end), "LOGIN_INVALID", "not among this node's readers"},
		"a certificate without it": {plain(m), "LOGIN_INVALID", "not a login certificate"},
	} {
		got := get(test.login)
		if got.reason != test.reason || test.login != nil && got.code != codes.Unauthenticated {
			t.Errorf("%s: %+v, want %s", name, got, test.reason)
		}
		service := custodyv1.NewLedgerServiceClient(connectAs(t, m.server, test.login))
		if _, err := service.GetStatus(t.Context(), &custodyv1.GetStatusRequest{}); err != nil {
			t.Errorf("%s: what everybody may ask: %v", name, err)
		}
		if _, err := service.GetParty(t.Context(), &custodyv1.GetPartyRequest{Party: party[:]}); !strings.Contains(fmt.Sprint(err), test.says) {
			t.Errorf("%s: %v, want it to say %q", name, err, test.says)
		}
		signed := m.Register(m.parties["rival"])
		if _, err := service.Append(t.Context(), appendRequest(signed)); err != nil {
			t.Errorf("%s: a write, which needs no login: %v", name, err)
		}
	}
}

// plain is a TLS certificate that claims nothing.
func plain(m *market) *tls.Certificate {
	certificate := m.Certificate(1)
	return &certificate
}

// TestListsAreOnesOwn: a party lists what it has, had and is offered, and nobody else's.
func TestListsAreOnesOwn(t *testing.T) {
	m := newMarket(t)
	m.register("kept", "maker")
	m.register("sold", "maker")
	soldAt := m.pass("sold", "maker", "buyer", sale)
	m.pass("sold", "buyer", "last", sale)
	m.register("on offer", "maker")
	m.offer("on offer", "maker", "buyer", sale)
	maker, buyer, nobody := m.parties["maker"].Party(), m.parties["buyer"].Party(), ledger.PartyID{7}
	list := func(who string, request *custodyv1.ListItemsRequest) string {
		got, err := custodyv1.NewLedgerServiceClient(m.as(t, who)).ListItems(t.Context(), request)
		if err != nil {
			return problemOf(t, err).reason
		}
		var names []string
		for name, id := range m.items {
			for _, view := range got.Items {
				if string(view.Item) == string(id[:]) {
					names = append(names, fmt.Sprintf("%s@%d", name, view.LastIndex))
				}
			}
		}
		if len(names) != len(got.Items) {
			t.Errorf("%d items, of which these are known: %q", len(got.Items), names)
		}
		return fmt.Sprint(len(names), strings.Contains(strings.Join(names, " "), fmt.Sprintf("sold@%d", soldAt)))
	}
	held := func(party ledger.PartyID) *custodyv1.ListItemsRequest {
		return &custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Holder{Holder: party[:]}}
	}
	for name, test := range map[string]struct {
		who     string
		request *custodyv1.ListItemsRequest
		want    string
	}{
		"what one has":            {"maker", held(maker), "2 false"},
		"a reader":                {"reader", held(maker), "2 false"},
		"a rival's":               {"rival", held(maker), "NOT_PERMITTED"},
		"of nobody":               {"rival", held(nobody), "NOT_PERMITTED"},
		"what one had":            {"maker", &custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Had{Had: maker[:]}}, "1 true"},
		"what one registered":     {"maker", &custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Registrant{Registrant: maker[:]}}, "3 true"},
		"what is offered":         {"buyer", &custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_OfferedTo{OfferedTo: buyer[:]}}, "1 false"},
		"what a rival is offered": {"maker", &custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_OfferedTo{OfferedTo: buyer[:]}}, "NOT_PERMITTED"},
	} {
		if got := list(test.who, test.request); got != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}
}

// TestRefusedWritesTellNothing: a write about an item that its party may not see is
// answered to the letter as one about an item that does not exist.
func TestRefusedWritesTellNothing(t *testing.T) {
	m := newMarket(t)
	there := m.register("kept", "maker")
	missing := ledger.ItemID{1, 2, 3}
	rival, offer := m.parties["rival"], ledger.EventID{5}
	ref := func(item ledger.ItemID) ledger.ItemRef { return ledger.ItemRef{Item: item, Prev: m.prev[there]} }
	writes := map[string]func(item ledger.ItemID) (ledger.SignedEvent, error){
		"offer": func(item ledger.ItemID) (ledger.SignedEvent, error) {
			return rival.Offer(ref(item), client.OfferTerms{To: m.parties["buyer"].Party(), Mode: sale, ExpiresAt: m.Now().Add(time.Hour)})
		},
		"accept": func(item ledger.ItemID) (ledger.SignedEvent, error) {
			return rival.Accept(ref(item), offer, m.parties["maker"].Party())
		},
		"decline": func(item ledger.ItemID) (ledger.SignedEvent, error) {
			return rival.Decline(ref(item), offer, custodyv1.DeclineReason_DECLINE_REASON_NOT_AS_DESCRIBED)
		},
		"void": func(item ledger.ItemID) (ledger.SignedEvent, error) {
			return rival.Void(ref(item), custodyv1.VoidReason_VOID_REASON_DUPLICATE)
		},
		"release": func(item ledger.ItemID) (ledger.SignedEvent, error) {
			return rival.Release(ref(item), custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, "BE")
		},
	}
	size, _ := m.Backend.Store.Head()
	for name, write := range writes {
		for _, who := range []string{"stranger", "rival"} {
			service := custodyv1.NewLedgerServiceClient(m.as(t, who))
			send := func(item ledger.ItemID) string {
				_, err := service.Append(t.Context(), appendRequest(m.Signed(write(item))))
				return strings.ReplaceAll(fmt.Sprint(err), item.String(), "ITEM")
			}
			hidden, absent := send(there), send(missing)
			if hidden != absent || !strings.Contains(hidden, "code = NotFound") {
				t.Errorf("%s by a %s:\n%s, where the item is\n%s, where none is", name, who, hidden, absent)
			}
		}
		service := custodyv1.NewLedgerServiceClient(m.as(t, "reader"))
		if _, err := service.Append(t.Context(), appendRequest(m.Signed(write(there)))); problemOf(t, err).reason == "UNKNOWN_ITEM" {
			t.Errorf("%s: a reader, who sees the item, is told that there is none", name)
		}
	}
	if now, _ := m.Backend.Store.Head(); now != size {
		t.Errorf("%d entries were recorded", now-size)
	}
}

// TestSignedByCaller: a login of one party does not carry another one's events.
func TestSignedByCaller(t *testing.T) {
	m := newMarket(t)
	service := custodyv1.NewLedgerServiceClient(m.as(t, "rival"))
	size, _ := m.Backend.Store.Head()
	_, err := service.Append(t.Context(), appendRequest(m.Register(m.parties["maker"])))
	if got := problemOf(t, err); got.reason != "NOT_CALLER" || got.code != codes.PermissionDenied {
		t.Errorf("another party's event: %+v", got)
	}
	if now, _ := m.Backend.Store.Head(); now != size {
		t.Error("it was recorded")
	}
	if _, err := service.Append(t.Context(), appendRequest(m.Register(m.parties["rival"]))); err != nil {
		t.Errorf("one's own event: %v", err)
	}
}

// TestClaimsAreFound: any party learns that a report number is claimed and whom to call,
// and nothing of the item; not without end.
func TestClaimsAreFound(t *testing.T) {
	m := newMarket(t)
	report := &custodyv1.OutsideId{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_INSCRIPTION, Issuer: "GIA", Number: "2141438171"}
	m.Record(m.Register(m.parties["maker"], report))
	service := custodyv1.NewLedgerServiceClient(m.as(t, "rival"))
	got, err := service.FindClaim(t.Context(), &custodyv1.FindClaimRequest{OutsideId: report})
	association := m.Association(0).Party()
	if err != nil || got.Claims != 1 || len(got.Associations) != 1 || string(got.Associations[0]) != string(association[:]) {
		t.Fatalf("%v, %v", got, err)
	}
	listed, err := service.ListItems(t.Context(), &custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_OutsideId{OutsideId: report}})
	if err != nil || len(listed.Items) != 0 {
		t.Errorf("the item itself: %v, %v", listed, err)
	}
	for range api.ClaimQuestionsMax - 1 {
		if _, err := service.FindClaim(t.Context(), &custodyv1.FindClaimRequest{OutsideId: report}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := service.FindClaim(t.Context(), &custodyv1.FindClaimRequest{OutsideId: report}); problemOf(t, err).reason != "TOO_MANY_QUESTIONS" {
		t.Errorf("one question more than a day has: %v", err)
	}
	other := custodyv1.NewLedgerServiceClient(m.as(t, "buyer"))
	if _, err := other.FindClaim(t.Context(), &custodyv1.FindClaimRequest{OutsideId: report}); err != nil {
		t.Errorf("another party: %v", err)
	}
}

// TestRevokedKeyEndsItsStreams: a stream ends when the key behind its login is revoked,
// also while its caller takes nothing, and no other one does.
func TestRevokedKeyEndsItsStreams(t *testing.T) {
	m := newMarket(t)
	maker := m.parties["maker"]
	key := m.Key()
	add, err := maker.KeyAdd(key.Public(), ledger.ScopeRegister)
	if err != nil {
		t.Fatal(err)
	}
	if err := add.Sign(key); err != nil {
		t.Fatal(err)
	}
	m.Record(m.Signed(add.Signed()))
	watch := func(login *tls.Certificate) grpc.ServerStreamingClient[custodyv1.WatchResponse] {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		t.Cleanup(cancel)
		stream, err := custodyv1.NewLedgerServiceClient(connectAs(t, m.server, login)).Watch(ctx, &custodyv1.WatchRequest{ConcerningMe: true})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := stream.Recv(); err != nil { // its admission
			t.Fatal(err)
		}
		return stream
	}
	revoked, goesOn := watch(m.LoginWith(m.Ledger, maker.Party(), key, time.Now().Add(time.Hour))), watch(m.Login(m.parties["buyer"].Party()))
	m.Record(m.Signed(maker.KeyRevoke(key.Public().ID(), custodyv1.RevokeReason_REVOKE_REASON_LOST)))
	for {
		_, err := revoked.Recv()
		if err == nil {
			continue
		}
		if got := problemOf(t, err); got.reason != "LOGIN_INVALID" {
			t.Errorf("the revoked key's stream ended with %+v", got)
		}
		break
	}
	m.register("new", "buyer")
	if got, err := goesOn.Recv(); err != nil || got.Entry == nil {
		t.Errorf("another party's stream: %v", err)
	}
}

// TestWatchWhatConcernsMe: a party is sent its own entries and those on what it has.
func TestWatchWhatConcernsMe(t *testing.T) {
	m := newMarket(t)
	from, _ := m.Backend.Store.Head()
	m.register("another's", "rival")
	m.register("sold", "maker")
	first := m.pass("sold", "maker", "buyer", sale)
	m.pass("sold", "buyer", "last", sale)
	m.register("end", "maker")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	service := custodyv1.NewLedgerServiceClient(m.as(t, "maker"))
	stream, err := service.Watch(ctx, &custodyv1.WatchRequest{FromIndex: from, ConcerningMe: true})
	if err != nil {
		t.Fatal(err)
	}
	var got []uint64
	for len(got) < 4 {
		response, err := stream.Recv()
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, response.Entry.Index)
	}
	if want := []uint64{first - 2, first - 1, first, first + 3}; fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("entries %v, want %v: the registration, the sale, and the last registration", got, want)
	}
	audit := custodyv1.NewAuditServiceClient(m.as(t, "maker"))
	for _, test := range []struct {
		from, to uint64
		reason   string
	}{
		{first, first + 1, ""}, {first - 2, first + 1, ""}, {first + 1, first + 2, "NOT_PERMITTED"}, {from, first, "NOT_PERMITTED"}, {first, 0, "NOT_PERMITTED"},
	} {
		if got := reasonOf(t, firstOf(audit.Entries(ctx, &custodyv1.EntriesRequest{From: test.from, To: test.to}))); got != test.reason {
			t.Errorf("entries %d to %d: %q, want %q", test.from, test.to, got, test.reason)
		}
	}
	for name, request := range map[string]*custodyv1.WatchRequest{
		"everything":        {FromIndex: from},
		"an item of others": {Item: func() []byte { id := m.items["another's"]; return id[:] }()},
	} {
		if got := problemOf(t, firstOf(service.Watch(ctx, request))).reason; got != "NOT_PERMITTED" && got != "NOT_FOUND" {
			t.Errorf("%s: %s", name, got)
		}
	}
}
