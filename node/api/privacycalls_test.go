package api_test

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// question has the values that requests are made of.
type question struct {
	party   []byte   // the caller
	key     []byte   // the id of the caller's key
	parties [][]byte // all businesses
	items   [][]byte // all items
	seen    [][]byte // the items that the node shows to the caller
	last    uint64   // the index of the last entry
	earlier uint64   // the index of a random entry

	item []byte // only for aboutItem
	link string // the caller's share link for item

	event recordedEvent // only for aboutEvent
}

// readCall says how TestNobodySeesMore tries one method. The zero value sends an empty request.
type readCall struct {
	aboutItem  func(q question) []proto.Message // for every item, and for one that does not exist
	aboutEvent func(q question) []proto.Message // for the last event, and for an earlier one
	once       func(q question) []proto.Message
	writes     bool // the method changes something, and is not tried
}

func requests(messages ...proto.Message) []proto.Message { return messages }

// readCalls has every method of the client port. A new method fails the test until it has a row here.
var readCalls = map[string]readCall{
	"LedgerService/GetItem": {aboutItem: func(q question) []proto.Message {
		final := &custodyv1.Consistency{Level: &custodyv1.Consistency_Final{Final: true}}
		return requests(&custodyv1.GetItemRequest{Item: q.item, Proof: true}, &custodyv1.GetItemRequest{Item: q.item, Consistency: final})
	}},
	"LedgerService/ItemHistory": {aboutItem: func(q question) []proto.Message {
		return requests(&custodyv1.ItemHistoryRequest{Item: q.item})
	}},
	"LedgerService/GetBundle": {
		aboutItem: func(q question) []proto.Message {
			return requests(&custodyv1.GetBundleRequest{Items: [][]byte{q.item}}, &custodyv1.GetBundleRequest{Link: q.link})
		},
		aboutEvent: func(q question) []proto.Message { return requests(&custodyv1.GetBundleRequest{Offer: q.event.ID[:]}) },
		once:       func(q question) []proto.Message { return requests(&custodyv1.GetBundleRequest{Items: q.seen}) },
	},
	"LedgerService/Watch": {
		aboutItem: func(q question) []proto.Message { return requests(&custodyv1.WatchRequest{Item: q.item}) },
		once: func(question) []proto.Message {
			return requests(&custodyv1.WatchRequest{ConcerningMe: true}, &custodyv1.WatchRequest{})
		},
	},
	"LedgerService/FindClaim": {aboutItem: func(q question) []proto.Message {
		return requests(&custodyv1.FindClaimRequest{Link: q.link})
	}},
	"LedgerService/ListItems": {once: func(q question) []proto.Message {
		return requests(
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Holder{Holder: q.party}},
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Owner{Owner: q.party}},
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Registrant{Registrant: q.party}},
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_OfferedTo{OfferedTo: q.party}},
			&custodyv1.ListItemsRequest{By: &custodyv1.ListItemsRequest_Had{Had: q.party}},
		)
	}},
	"LedgerService/ListChanged": {once: func(q question) []proto.Message {
		return requests(&custodyv1.ListChangedRequest{Party: q.party})
	}},
	"LedgerService/GetParty": {once: func(q question) []proto.Message {
		return requests(&custodyv1.GetPartyRequest{Party: q.party})
	}},
	"LedgerService/GetReceipt": {aboutEvent: func(q question) []proto.Message {
		return requests(&custodyv1.GetReceiptRequest{EventId: q.event.ID[:], DisputeEnd: true})
	}},
	"LedgerService/GetAbsence": {aboutEvent: func(q question) []proto.Message {
		return requests(&custodyv1.GetAbsenceRequest{EventId: q.event.ID[:]})
	}},
	"AuditService/Entries": {aboutEvent: func(q question) []proto.Message {
		return requests(&custodyv1.EntriesRequest{From: q.event.index, To: q.event.index + 1})
	}},
	"AuditService/GetInclusionProof": {aboutEvent: func(q question) []proto.Message {
		return requests(&custodyv1.GetInclusionProofRequest{Index: q.event.index})
	}},
	"AdvisoryService/GetAdvisories": {aboutItem: func(q question) []proto.Message {
		return requests(&custodyv1.GetAdvisoriesRequest{Subjects: []*custodyv1.AdvisorySubject{{Item: q.item}}})
	}},
	"AdvisoryService/ListAdvisories": {
		aboutItem: func(q question) []proto.Message { return requests(&custodyv1.ListAdvisoriesRequest{Item: q.item}) },
		once:      func(q question) []proto.Message { return requests(&custodyv1.ListAdvisoriesRequest{Party: q.party}) },
	},
	"AdvisoryService/Trace": {
		aboutItem: func(q question) []proto.Message {
			return requests(&custodyv1.TraceRequest{From: &custodyv1.TraceRequest_Item{Item: q.item}})
		},
		once: func(q question) (all []proto.Message) {
			for _, party := range q.parties {
				all = append(all, &custodyv1.TraceRequest{From: &custodyv1.TraceRequest_Party{Party: party}})
			}
			return all
		},
	},
	"SummaryService/GetSummaries": {
		aboutItem: func(q question) []proto.Message {
			return requests(&custodyv1.GetSummariesRequest{Version: 2, Link: q.link})
		},
		once: func(q question) []proto.Message { // all items in one request, which none of them may fail
			all := requests(&custodyv1.GetSummariesRequest{Version: 1, Items: q.items}, &custodyv1.GetSummariesRequest{Version: 2, Items: q.items})
			for _, cutOff := range []uint64{q.earlier, q.last - 1, q.last, q.last + 1} {
				cutOffs := slices.Repeat([]uint64{cutOff}, len(q.items))
				all = append(all, &custodyv1.GetSummariesRequest{Version: 2, Items: q.items, CutOffs: cutOffs})
			}
			return all
		},
	},
	"SummaryService/GetEndorsement": {once: func(q question) []proto.Message {
		declaration := &custodyv1.Declaration{Party: q.party, KeyId: q.key, ManifestSha256: make([]byte, 32), Total: uint32(len(q.items))}
		for _, item := range q.items {
			declaration.Goods = append(declaration.Goods, &custodyv1.SummarySubject{Item: item, CutOff: q.last})
		}
		return requests(&custodyv1.GetEndorsementRequest{Declaration: declaration})
	}},
	"SummaryService/ListChangedSummaries": {once: func(q question) []proto.Message {
		return requests(&custodyv1.ListChangedSummariesRequest{Party: q.party, Since: 1})
	}},

	// These take no item.
	"LedgerService/GetStatus":          {},
	"AuditService/GetTreeHead":         {},
	"AuditService/GetCheckpoint":       {},
	"AuditService/ReportLoss":          {},
	"AuditService/GetPolicy":           {},
	"AuditService/GetPolicyProof":      {},
	"AuditService/GetConsistencyProof": {},
	"GovernanceService/GetProgress":    {},
	"IssuerService/ListCopies":         {},
	"JoinService/GetInvitation":        {},
	"MailService/GetMailKeys":          {},
	"MailService/GetMailSigner":        {},
	"MailService/GetMailStatus":        {},
	"MailService/GetNoticeAddress":     {},
	"MailService/ListDrafts":           {},
	"MailService/ListMail":             {},
	"MailService/ReadMail":             {},

	// These are not for dealers.
	"AdvisoryFollowerService/GatherAdvisories": {},
	"FollowerService/Fetch":                    {},
	"FollowerService/GetStatements":            {},
	"JoinService/ListInvitations":              {},
	"OfficeService/ListCases":                  {},
	"OfficeService/ListParties":                {},
	"OperationsService/GetOperations":          {},
	"OperationsService/ListMemberActivity":     {},
	"OperationsService/ListReads":              {},
	"SummaryFollowerService/GatherEndorsement": {},
	"SummaryFollowerService/GatherSummaries":   {},

	"GovernanceService/SubmitResolution": {writes: true},
	"JoinService/BindInvitation":         {writes: true},
	"JoinService/Invite":                 {writes: true},
	"JoinService/SettleInvitation":       {writes: true},
	"JoinService/UseInvitation":          {writes: true},
	"LedgerService/Append":               {writes: true},
	"LedgerService/AppendGroup":          {writes: true},
	"LedgerService/AppendStream":         {writes: true},
	"MailService/ConfirmMail":            {writes: true},
	"MailService/DeleteBookObjects":      {writes: true},
	"MailService/PostDraft":              {writes: true},
	"MailService/PublishMailKey":         {writes: true},
	"MailService/PutMail":                {writes: true},
	"MailService/SetNoticeAddress":       {writes: true},
	"OperationsService/NameMember":       {writes: true},
	"OperationsService/SendInvitation":   {writes: true},
}

// readMethod is a row of readCalls with the method's full name.
type readMethod struct {
	readCall
	name string
}

// readMethods enumerates the services of the client port, and returns their methods that read.
func readMethods() (methods []readMethod, err error) {
	protoregistry.GlobalFiles.RangeFilesByPackage("custody.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			service := file.Services().Get(i)
			if service.Name() == "StartService" { // it serves only the operator, and reads no trade
				continue
			}
			if strings.Contains(string(service.Name()), "Peer") { // only nodes reach the peer port
				continue
			}
			for j := range service.Methods().Len() {
				method := service.Methods().Get(j)
				name := fmt.Sprintf("%s/%s", service.Name(), method.Name())
				call, known := readCalls[name]
				if !known {
					err = fmt.Errorf("%s has no row in readCalls; add the requests by which a dealer could read with it", name)
					return false
				}
				if call.aboutItem == nil && call.aboutEvent == nil && call.once == nil {
					call.once = func(question) []proto.Message { return requests(newMessage(method.Input()).Interface()) }
				}
				if !call.writes {
					methods = append(methods, readMethod{call, "/custody.v1." + name})
				}
			}
		}
		return true
	})
	return methods, err
}

// absentItem is the id of no item.
var absentItem = ledger.ItemID{1}
