package api_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/web"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// itemsOfRival is how many items each of the two rivals has.
const itemsOfRival = 1000

// trade is what one rival does, and what the other one must not learn.
type trade struct {
	items   []ledger.ItemID
	events  []ledger.EventID
	entries []uint64
	offer   ledger.EventID
}

// stock registers a rival's items, sells every tenth to its partner, and leaves one on offer.
func (m *market) stock(rival, partner string) *trade {
	t := &trade{}
	for i := range itemsOfRival {
		name := fmt.Sprintf("%s %d", rival, i)
		item := m.register(name, rival)
		t.items, t.events = append(t.items, item), append(t.events, m.prev[item])
		if i%10 == 0 {
			t.entries = append(t.entries, m.pass(name, rival, partner, sale))
			t.events = append(t.events, m.prev[item])
		}
	}
	t.offer = m.offer(fmt.Sprintf("%s 1", rival), rival, partner, sale)
	t.events = append(t.events, t.offer)
	return t
}

// TestRivalsLearnNothing: a member who calls everything that there is, with ids of a rival's
// items in hand, learns neither the items nor their number nor the rival's partners. What
// it is told of an item of the rival is to the letter what it is told of one that does not
// exist.
func TestRivalsLearnNothing(t *testing.T) {
	suitetest.NeedLong(t)
	m := newMarket(t)
	theirs, own := m.stock("rival", "last"), m.stock("maker", "buyer")
	for _, party := range []string{"rival", "maker"} {
		m.withdraw(party+" 1", party, m.file(party+" 1", party, gradingReport, "GIA", madeUpNumber))
		m.file(party+" 2", party, gradingReport, "GIA", madeUpNumber+"2")
	}
	disputed := theirs.items[3]
	m.do("rival", ledger.EventOf(&custodyv1.Dispute{Item: disputed[:], Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE}))
	m.Finalize()
	from, _ := m.Backend.Store.Head()
	end := m.register("end", "maker")
	spy := &spy{t: t, conn: m.as(t, "maker"), end: m.prev[end]}

	rival, partner, self := m.parties["rival"].Party(), m.parties["last"].Party(), m.parties["maker"].Party()
	letter := messageTo(partner, theirs.offer, []byte("a sealed invoice of the rival"))
	if _, err := custodyv1.NewMailServiceClient(m.as(t, "rival")).PutMail(t.Context(), letter); err != nil {
		t.Fatal(err)
	}
	waiting, err := custodyv1.NewMailServiceClient(m.as(t, "last")).ListMail(t.Context(), &custodyv1.ListMailRequest{})
	if err != nil {
		t.Fatal(err)
	}
	for _, known := range []bool{true, false} {
		item, offer := theirs.items[1], theirs.offer
		if !known {
			item, offer = ledger.ItemID{1, 2, 3}, ledger.EventID{1, 2, 3}
		}
		spy.about(known, item, offer, partner)
	}
	for method, requests := range map[string][]proto.Message{
		custodyv1.LedgerService_ListItems_FullMethodName: {
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Holder{Holder: self[:]}, PageSize: 1000},
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Holder{Holder: rival[:]}, PageSize: 1000},
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Owner{Owner: rival[:]}, PageSize: 1000},
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Registrant{Registrant: rival[:]}, PageSize: 1000},
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_OfferedTo{OfferedTo: partner[:]}, PageSize: 1000},
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Had{Had: rival[:]}, PageSize: 1000},
		},
		custodyv1.LedgerService_ListChanged_FullMethodName: {
			&custodyv1.ListChangedRequest{Party: self[:]}, &custodyv1.ListChangedRequest{Party: rival[:]},
		},
		custodyv1.AdvisoryService_GetAdvisories_FullMethodName: {
			&custodyv1.GetAdvisoriesRequest{Subjects: []*custodyv1.AdvisorySubject{{Item: own.items[1][:]}, {Item: own.items[2][:]}}},
		},
		custodyv1.AdvisoryService_ListAdvisories_FullMethodName: {
			&custodyv1.ListAdvisoriesRequest{}, &custodyv1.ListAdvisoriesRequest{Party: self[:]}, &custodyv1.ListAdvisoriesRequest{Party: rival[:]},
		},
		custodyv1.AdvisoryService_Trace_FullMethodName: {
			&custodyv1.TraceRequest{From: &custodyv1.TraceRequest_Party{Party: rival[:]}},
			&custodyv1.TraceRequest{From: &custodyv1.TraceRequest_Party{Party: partner[:]}},
			&custodyv1.TraceRequest{From: &custodyv1.TraceRequest_Party{Party: self[:]}},
			&custodyv1.TraceRequest{From: &custodyv1.TraceRequest_DocumentSha256{DocumentSha256: madeUpFile}},
		},
		custodyv1.OfficeService_ListParties_FullMethodName: {&custodyv1.ListPartiesRequest{}},
		custodyv1.OfficeService_ListCases_FullMethodName: {
			&custodyv1.ListCasesRequest{Kind: custodyv1.CaseKind_CASE_KIND_DISPUTE},
		},
		custodyv1.IssuerService_ListCopies_FullMethodName: {&custodyv1.ListCopiesRequest{}},
		custodyv1.MailService_ListDrafts_FullMethodName:   {&custodyv1.ListDraftsRequest{}},
		custodyv1.MailService_ListMail_FullMethodName:     {&custodyv1.ListMailRequest{}, &custodyv1.ListMailRequest{Book: true}},
		custodyv1.MailService_ReadMail_FullMethodName: {
			&custodyv1.ReadMailRequest{Handle: waiting.Objects[0].Handle, Digest: letter.Digest, Length: uint32(letter.Size)},
		},
		custodyv1.MailService_GetMailStatus_FullMethodName: {&custodyv1.GetMailStatusRequest{To: partner[:], Id: letter.Id}},
		custodyv1.LedgerService_GetParty_FullMethodName:    {&custodyv1.GetPartyRequest{Party: rival[:]}},
		custodyv1.LedgerService_GetStatus_FullMethodName:   {&custodyv1.GetStatusRequest{}},
		custodyv1.LedgerService_Watch_FullMethodName: {
			&custodyv1.WatchRequest{}, &custodyv1.WatchRequest{FromIndex: from}, &custodyv1.WatchRequest{ConcerningMe: true},
		},
		custodyv1.AuditService_Entries_FullMethodName:        {&custodyv1.EntriesRequest{}, &custodyv1.EntriesRequest{From: theirs.entries[0], To: theirs.entries[0] + 1}},
		custodyv1.AuditService_GetPolicy_FullMethodName:      {&custodyv1.GetPolicyRequest{}},
		custodyv1.AuditService_GetPolicyProof_FullMethodName: {&custodyv1.GetPolicyProofRequest{}},
		custodyv1.AuditService_GetCheckpoint_FullMethodName:  {&custodyv1.GetCheckpointRequest{}},
		custodyv1.AuditService_GetInclusionProof_FullMethodName: {
			&custodyv1.GetInclusionProofRequest{Index: theirs.entries[0]},
		},
	} {
		for _, request := range requests {
			spy.call(method, request)
		}
	}
	site := httptest.NewServer(web.Handler(web.Config{
		Metrics: prometheus.NewRegistry(), NotReady: func() []string { return nil }, Logger: slog.New(slog.DiscardHandler), Log: m.Backend.Store,
	}))
	defer site.Close()
	for _, path := range []string{"/metrics", "/checkpoint", "/tile/0/000", "/tile/entries/000", "/tile/entries/001"} {
		spy.fetch(site.URL + path)
	}

	secrets := map[string][]byte{}
	for i, item := range theirs.items {
		secrets[fmt.Sprint("item ", i)] = item[:]
		secrets[fmt.Sprint("item in letters ", i)] = []byte(item.String())
	}
	for i, event := range theirs.events {
		secrets[fmt.Sprint("event ", i)] = event[:]
		secrets[fmt.Sprint("event in letters ", i)] = []byte(hex.EncodeToString(event[:]))
	}
	secrets["the mail"], secrets["the state of the mail"] = letter.Data, letter.Audience
	secrets["the rival's partner"] = partner[:]
	secrets["the rival's partner in letters"] = []byte(partner.String())
	heard := spy.heard.Bytes()
	for what, secret := range secrets {
		if bytes.Contains(heard, secret) {
			t.Errorf("a member was told %s of its rival", what)
		}
	}
	if !bytes.Contains(heard, own.items[2][:]) || !bytes.Contains(heard, own.events[2][:]) {
		t.Error("a member was not even told of its own trade: the test asks for nothing")
	}
}

func TestIssuerLearnsOnlyItsOwnCopies(t *testing.T) {
	m := newMarket(t, ledgertest.OnVersion3)
	issuer := m.parties["maker"].Party()
	second := m.Association(1).Party()
	draft, err := m.Association(0).Draft(ledger.EventOf(&custodyv1.Accredit{
		Party: issuer[:], Second: second[:], Name: "Example Laboratory", Kinds: []*custodyv1.AccreditedKind{{Kind: gradingReport}},
	}), nil, m.KeyOf(issuer).Public(), m.Governance[1].Public())
	m.Signed(ledger.SignedEvent{}, err)
	m.Signed(ledger.SignedEvent{}, errors.Join(draft.Sign(m.KeyOf(issuer)), draft.Sign(m.Governance[1])))
	m.Record(m.Signed(draft.Signed()))

	m.register("graded", "rival")
	own := m.file("graded", "rival", gradingReport, "Example Laboratory", "1")
	m.pass("graded", "rival", "last", sale)
	other := m.register("other", "rival")
	m.file("other", "rival", gradingReport, "GIA", madeUpNumber)
	m.file("other", "rival", custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, "Example Laboratory", "2")
	m.withdraw("other", "rival", m.file("other", "rival", gradingReport, "Example Laboratory", "3"))
	filer := m.parties["rival"].Party()
	owner := m.parties["last"].Party()
	for _, who := range []string{"maker", "buyer", "stranger"} {
		spy := &spy{t: t, conn: m.as(t, who)}
		spy.call(custodyv1.IssuerService_ListCopies_FullMethodName, &custodyv1.ListCopiesRequest{})
		spy.call(custodyv1.LedgerService_GetItem_FullMethodName, &custodyv1.GetItemRequest{Item: m.named("graded").Item})
		for what, id := range map[string][]byte{"copy": own[:], "other item": other[:], "filer": filer[:], "owner": owner[:]} {
			if told := bytes.Contains(spy.heard.Bytes(), id); told != (who == "maker" && what == "copy") {
				t.Errorf("%s is told of the %s: %v", who, what, told)
			}
		}
	}
}

// spy is a member who calls everything and keeps every answer.
type spy struct {
	t      *testing.T
	conn   *grpc.ClientConn
	end    ledger.EventID // of its own last entry, at which it stops watching
	heard  bytes.Buffer
	absent map[string]string // answers to questions about what exists, by question
}

// about asks everything about an item and an offer, once for those of a rival and once for
// such as do not exist, and compares the answers.
func (s *spy) about(known bool, item ledger.ItemID, offer ledger.EventID, partner ledger.PartyID) {
	if known {
		s.absent = map[string]string{}
	}
	for name, question := range map[string]struct {
		method  string
		request proto.Message
	}{
		"item":       {custodyv1.LedgerService_GetItem_FullMethodName, &custodyv1.GetItemRequest{Item: item[:], Proof: true}},
		"final item": {custodyv1.LedgerService_GetItem_FullMethodName, &custodyv1.GetItemRequest{Item: item[:], Consistency: &custodyv1.Consistency{Level: &custodyv1.Consistency_Final{Final: true}}}},
		"history":    {custodyv1.LedgerService_ItemHistory_FullMethodName, &custodyv1.ItemHistoryRequest{Item: item[:]}},
		"bundle":     {custodyv1.LedgerService_GetBundle_FullMethodName, &custodyv1.GetBundleRequest{Items: [][]byte{item[:]}}},
		"offer":      {custodyv1.LedgerService_GetBundle_FullMethodName, &custodyv1.GetBundleRequest{Offer: offer[:]}},
		"advisories": {custodyv1.AdvisoryService_GetAdvisories_FullMethodName, &custodyv1.GetAdvisoriesRequest{Subjects: []*custodyv1.AdvisorySubject{{Item: item[:]}}}},
		"summary":    {custodyv1.SummaryService_GetSummaries_FullMethodName, &custodyv1.GetSummariesRequest{Version: 1, Items: [][]byte{item[:]}}},
		"notice":     {custodyv1.AdvisoryService_ListAdvisories_FullMethodName, &custodyv1.ListAdvisoriesRequest{Item: item[:]}},
		"trace":      {custodyv1.AdvisoryService_Trace_FullMethodName, &custodyv1.TraceRequest{From: &custodyv1.TraceRequest_Item{Item: item[:]}}},
		"mail keys":  {custodyv1.MailService_GetMailKeys_FullMethodName, &custodyv1.GetMailKeysRequest{Party: partner[:], Trade: offer[:]}},
		"mail":       {custodyv1.MailService_PutMail_FullMethodName, messageTo(partner, offer, []byte("x"))},
		"watch":      {custodyv1.LedgerService_Watch_FullMethodName, &custodyv1.WatchRequest{Item: item[:]}},
	} {
		answer := s.call(question.method, question.request)
		if known {
			s.absent[name] = answer
		} else if s.absent[name] != answer {
			s.t.Errorf("%s of a rival: %s\nof nobody: %s", name, s.absent[name], answer)
		}
	}
}

// call makes a call, keeps what is answered, and gives it in words.
func (s *spy) call(method string, request proto.Message) string {
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()
	stream, err := s.conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, method)
	if err == nil {
		err = errors.Join(stream.SendMsg(request), stream.CloseSend())
	}
	if err != nil {
		s.t.Fatal(err)
	}
	answers := 0
	for {
		answer := answerOf(method)
		err := stream.RecvMsg(answer)
		if errors.Is(err, io.EOF) {
			return fmt.Sprint(answers, " answers")
		}
		if err != nil {
			said, marshalled := proto.Marshal(status.Convert(err).Proto())
			if marshalled != nil {
				s.t.Fatal(marshalled)
			}
			s.heard.Write(said)
			return err.Error()
		}
		answers++
		b, err := proto.Marshal(answer)
		if err != nil {
			s.t.Fatal(err)
		}
		s.heard.Write(b)
		if w, ok := answer.(*custodyv1.WatchResponse); ok && s.isEnd(w.Entry) {
			return "its own entries"
		}
	}
}

func (s *spy) isEnd(entry *custodyv1.RawEntry) bool {
	decoded, err := ledger.DecodeEntry(entry.Entry)
	return err == nil && ledger.SignedEvent.ID(decoded.Signed) == s.end
}

// answerOf makes an empty answer of a method.
func answerOf(method string) proto.Message {
	d, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(strings.ReplaceAll(method[1:], "/", ".")))
	if err != nil {
		panic(err)
	}
	return newMessage(d.(protoreflect.MethodDescriptor).Output()).Interface()
}

func newMessage(d protoreflect.MessageDescriptor) protoreflect.Message {
	kind, err := protoregistry.GlobalTypes.FindMessageByName(d.FullName())
	if err != nil {
		panic(err)
	}
	return kind.New()
}

// fetch keeps what a page says.
func (s *spy) fetch(url string) {
	response, err := http.Get(url)
	if err != nil {
		s.t.Fatal(err)
	}
	defer response.Body.Close()
	if _, err := io.Copy(&s.heard, response.Body); err != nil {
		s.t.Fatal(err)
	}
}
