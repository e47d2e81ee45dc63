package api

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// describeRequest returns the kind and the subjects of a request, for the record of reads.
func describeRequest(request any) readlog.Read {
	read := readlog.Read{What: "other", Subjects: itemSubjects(requestedItems(request))}
	add := func(subject string) { read.Subjects = append(read.Subjects, recordText(subject)) }
	if party := requestedParty(request); len(party) == len(ledger.PartyID{}) {
		add("party " + ledger.PartyID(party).String())
	}
	if r, ok := request.(interface{ GetOutsideId() *custodyv1.OutsideId }); ok && r.GetOutsideId() != nil {
		add("number " + r.GetOutsideId().Issuer + " " + r.GetOutsideId().Number)
	}
	switch r := request.(type) {
	case *custodyv1.EntriesRequest, *custodyv1.WatchRequest:
		read.What = "entries"
	case *custodyv1.FetchRequest:
		read.What = "entries"
		read.From = r.From
	case *custodyv1.GetItemRequest, *custodyv1.ItemHistoryRequest, *custodyv1.GetStatementsRequest:
		read.What = "items"
	case *custodyv1.GetBundleRequest:
		read.What = "proofs"
		if len(r.Offer) > 0 {
			add(fmt.Sprintf("offer %x", r.Offer))
		}
	case *custodyv1.ListItemsRequest, *custodyv1.ListChangedRequest, *custodyv1.ListChangedSummariesRequest:
		read.What = "stock"
	case *custodyv1.FindClaimRequest:
		read.What = "claims"
	case *custodyv1.GetSummariesRequest, *custodyv1.GatherSummariesRequest,
		*custodyv1.GetEndorsementRequest, *custodyv1.GatherEndorsementRequest:
		read.What = "summaries"
	case *custodyv1.GetAdvisoriesRequest, *custodyv1.GatherAdvisoriesRequest, *custodyv1.ListAdvisoriesRequest:
		read.What = "advisories"
	case *custodyv1.TraceRequest:
		read.What = "trace"
		if r.GetProducer() != "" {
			add("producer " + r.GetProducer())
		}
		if r.GetDocumentSha256() != nil {
			add(fmt.Sprintf("document %x", r.GetDocumentSha256()))
		}
	case *custodyv1.ListCasesRequest:
		read.What = "cases"
	case *custodyv1.ListPartiesRequest:
		read.What = "members"
	}
	return read
}

func requestedItems(request any) (items [][]byte) {
	switch r := request.(type) {
	case interface{ GetItem() []byte }:
		return [][]byte{r.GetItem()}
	case interface{ GetItems() [][]byte }:
		return r.GetItems()
	case interface {
		GetSubjects() []*custodyv1.AdvisorySubject
	}:
		for _, subject := range r.GetSubjects() {
			items = append(items, subject.Item)
		}
	case *custodyv1.GatherSummariesRequest:
		for _, subject := range r.Subjects {
			items = append(items, subject.Item)
		}
	}
	return items
}

// itemSubjects names distinct items. It stops at one more than a row holds, from which the row learns that there are more.
func itemSubjects(items [][]byte) (subjects []string) {
	for _, id := range items {
		if len(id) != len(ledger.ItemID{}) || len(subjects) > readlog.SubjectsMax {
			continue
		}
		if subject := "item " + ledger.ItemID(id).String(); !slices.Contains(subjects, subject) {
			subjects = append(subjects, subject)
		}
	}
	return subjects
}

// requestedParty returns the party whose goods a request is about, or nil.
func requestedParty(request any) []byte {
	switch r := request.(type) {
	case interface{ GetParty() []byte }:
		return r.GetParty()
	case *custodyv1.ListItemsRequest: // at most one of these is set
		return slices.Concat(r.GetHolder(), r.GetOwner(), r.GetRegistrant(), r.GetOfferedTo(), r.GetHad())
	case *custodyv1.GetEndorsementRequest:
		return r.Declaration.GetParty()
	case *custodyv1.GatherEndorsementRequest:
		return r.Declaration.GetParty()
	}
	return nil
}

// asksForOwnList reports whether a party lists its own goods, as every sync does.
func asksForOwnList(request any, party ledger.PartyID) bool {
	switch request.(type) {
	case *custodyv1.ListItemsRequest, *custodyv1.ListChangedRequest, *custodyv1.ListChangedSummariesRequest,
		*custodyv1.ListAdvisoriesRequest:
		return party != ledger.PartyID{} && bytes.Equal(requestedParty(request), party[:])
	}
	return false
}
