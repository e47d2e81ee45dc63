package api

import (
	"bytes"
	"context"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// draftsPerPage keeps a page of the largest drafts below PageBytesMax.
const draftsPerPage = 50

// PostDraft merges a draft into the copy of each signer. The copies may differ after a failure, until the call is repeated.
func (s mailService) PostDraft(ctx context.Context, request *custodyv1.PostDraftRequest) (*custodyv1.PostDraftResponse, error) {
	draft, event, err := contract.OpenDraft(request.Draft)
	if err != nil {
		return nil, invalid(contract.ReasonInvalidArgument, "draft", printable(err.Error(), messageBytesMax))
	}
	if event.Ledger != s.node.config.Ledger {
		return nil, invalid(ledger.WrongLedger, "draft", "its event is for another ledger")
	}
	var status *custodyv1.DraftStatus
	err = s.node.with(ctx, nil, func(snapshot *store.Snapshot) (err error) {
		if f := mayPost(snapshot, callerOf(ctx).party, draft, event); f != nil {
			return f
		}
		status, err = s.draftStatus(snapshot, request.Draft, event)
		return err
	})
	if err != nil {
		return nil, err
	}
	if status.Obstacle != "" && request.Draft.Closing == nil { // the answer says why nothing is stored
		return &custodyv1.PostDraftResponse{Status: status}, nil
	}
	for _, party := range status.Parties {
		if ledger.PartyID(party) == (ledger.PartyID{}) {
			continue
		}
		err := s.Store.PutDraft(ctx, event.Party, ledger.PartyID(party), event.ID, func(stored []byte) []byte {
			old := &custodyv1.PostedDraft{}
			if proto.Unmarshal(stored, old) == nil && bytes.Equal(old.Event, draft.Event) {
				status.Draft = contract.MergeDrafts(status.Draft, old)
			}
			merged, _ := proto.Marshal(status.Draft) // it has no text that could be invalid
			return merged
		})
		if err != nil {
			return nil, mailError(ctx, err)
		}
	}
	return &custodyv1.PostDraftResponse{Status: status}, nil
}

// mayPost admits a signer of an event that a present association has signed as its own.
func mayPost(snapshot *store.Snapshot, caller ledger.PartyID, draft *ledger.Draft, event *ledger.Event) *fault {
	var named, signed bool
	for i, signer := range draft.Signers {
		key, ok := snapshot.Key(signer.ID())
		named = named || ok && key.Party == caller
		signed = signed || ok && key.Party == event.Party && key.Live() && key.Scopes != 0 && draft.Signatures[i] != nil
	}
	if author, _ := snapshot.Party(event.Party); named && signed && author.Association && author.Left == 0 {
		return nil
	}
	return &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, field: "draft",
		message: "nodes keep only drafts that an association has signed as its own, and only for their signers; pass others on as files"}
}

// draftStatus says whether an event is recorded or, if not, whether the rules would accept it with all its signatures.
func (s mailService) draftStatus(snapshot *store.Snapshot, draft *custodyv1.PostedDraft, event *ledger.Event) (*custodyv1.DraftStatus, error) {
	status := &custodyv1.DraftStatus{Draft: draft}
	for _, signer := range event.Signers {
		key, _ := snapshot.Key(signer.ID())
		status.Parties = append(status.Parties, slices.Clone(key.Party[:]))
	}
	receipt, recorded, err := snapshot.Receipt(event.ID)
	if err != nil {
		return nil, err
	}
	if recorded {
		status.Receipt = receiptMessage(receipt)
		return status, nil
	}
	// An idle ledger's time is behind that of the event.
	trial := rules.NewSequencer(s.node.config.Ledger, ledger.RulesVersion1, snapshot, snapshot.Head())
	outcome, _ := trial.Append(ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: event}}}, max(snapshot.Head().RecordedAt, event.OccurredAt))
	if outcome.Rejection != nil {
		status.Obstacle = printable(outcome.Rejection.Message, messageBytesMax)
	}
	return status, nil
}

// ListDrafts costs a party without drafts no read of the ledger.
func (s mailService) ListDrafts(ctx context.Context, request *custodyv1.ListDraftsRequest) (*custodyv1.ListDraftsResponse, error) {
	stored, next, err := s.Store.Drafts(ctx, callerOf(ctx).party, request.After, draftsPerPage)
	response := &custodyv1.ListDraftsResponse{Next: next}
	if err != nil || len(stored) == 0 {
		return answer(response, mailError(ctx, err))
	}
	return answer(response, s.node.with(ctx, nil, func(snapshot *store.Snapshot) error {
		for _, data := range stored {
			draft := &custodyv1.PostedDraft{}
			if proto.Unmarshal(data, draft) != nil {
				continue
			}
			_, event, err := contract.OpenDraft(draft)
			if err != nil { // of a later release
				continue
			}
			status, err := s.draftStatus(snapshot, draft, event)
			if err != nil {
				return err
			}
			response.Drafts = append(response.Drafts, status)
		}
		return nil
	}))
}
