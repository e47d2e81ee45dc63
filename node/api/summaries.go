package api

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/store"
	"github.com/custodyledger/custodyledger/node/access"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/share"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SummarySigner gathers summaries that a quorum has signed.
type SummarySigner interface {
	// Summaries returns one summary for each subject, at one final size.
	Summaries(context.Context, *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error)
}

// summaryService is SummaryService and SummaryFollowerService.
type summaryService struct {
	custodyv1.UnimplementedSummaryServiceServer
	custodyv1.UnimplementedSummaryFollowerServiceServer
	node *ledgerService
}

// GetSummaries streams the signed summaries of those items that the caller may see.
func (s summaryService) GetSummaries(request *custodyv1.GetSummariesRequest, stream grpc.ServerStreamingServer[custodyv1.GetSummariesResponse]) error {
	items, f := summaryItems(request)
	if f != nil {
		return f
	}
	ctx, cancel := context.WithTimeout(stream.Context(), s.node.config.CallTimeMax)
	defer cancel()
	wanted := &custodyv1.GatherSummariesRequest{Version: request.Version}
	err := s.node.with(ctx, nil, func(snapshot *store.Snapshot) (err error) {
		wanted.AtLeastSize = snapshot.Size()
		wanted.Subjects, err = summarySubjects(ctx, snapshot, items)
		return err
	})
	if err == nil && len(items) > bundleItemsMax {
		err = readTurn(ctx, s.node.config.Shares, false, float64(len(items))*share.EntryCost)
	}
	if err != nil || len(wanted.Subjects) == 0 {
		return err
	}
	signed, err := s.node.gatherSummaries(ctx, wanted)
	if err != nil {
		return err
	}
	return inResponses(signed.Summaries, func(list []*custodyv1.FinalStatement) error {
		return stream.Send(&custodyv1.GetSummariesResponse{Note: signed.Note, Summaries: list})
	})
}

// GatherSummaries streams signed summaries without asking whom they are for.
func (s summaryService) GatherSummaries(
	request *custodyv1.GatherSummariesRequest, stream grpc.ServerStreamingServer[custodyv1.GatherSummariesResponse],
) error {
	ctx, cancel := context.WithTimeout(stream.Context(), s.node.config.CallTimeMax)
	defer cancel()
	signed, err := s.node.gatherSummaries(ctx, request)
	if err != nil {
		return err
	}
	return inResponses(signed.Summaries, func(list []*custodyv1.FinalStatement) error {
		return stream.Send(&custodyv1.GatherSummariesResponse{Note: signed.Note, Summaries: list})
	})
}

func (s *ledgerService) gatherSummaries(ctx context.Context, request *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error) {
	if s.config.SummarySigner == nil {
		return nil, contract.ErrNoSummaries
	}
	signed, err := s.config.SummarySigner.Summaries(ctx, request)
	return signed, tooLarge(err)
}

func summaryItems(request *custodyv1.GetSummariesRequest) (items []ledger.ItemID, f *fault) {
	switch {
	case request.Version == 0:
		return nil, invalid(ledger.MissingField, "version", "name the version of the summaries")
	case len(request.Items) == 0:
		return nil, invalid(ledger.MissingField, "items", fmt.Sprintf("name 1 to %d items", contract.SummarySubjectsMax))
	case len(request.Items) > contract.SummarySubjectsMax:
		return nil, invalid(ledger.TooLarge, "items", fmt.Sprintf("%d items, at most %d", len(request.Items), contract.SummarySubjectsMax))
	}
	for _, id := range request.Items {
		if f := fixed(id, len(ledger.ItemID{}), "items", "an item id"); f != nil {
			return nil, f
		}
		items = append(items, ledger.ItemID(id))
	}
	return items, nil
}

// summarySubjects returns the items that the caller may have summarized, each as of the last entry that it sees.
func summarySubjects(ctx context.Context, snapshot *store.Snapshot, items []ledger.ItemID) (subjects []*custodyv1.SummarySubject, err error) {
	for _, id := range items {
		item, sight, err := itemFor(ctx, snapshot, id[:], "items")
		if f := (*fault)(nil); errors.As(err, &f) && f.reason == contract.ReasonNotFound || err == nil && !sight.Advised() {
			continue
		}
		if err != nil {
			return nil, err
		}
		subject := &custodyv1.SummarySubject{Item: id[:], CutOff: sight.State}
		if sight.State == access.Now {
			subject.CutOff = max(item.LastIndex, access.Outermost(snapshot, item).LastIndex)
		}
		party := callerOf(ctx).party
		for _, offer := range item.Offers {
			isStranger := !item.Custody.Is(party) && !access.Owns(snapshot, party, item)
			if offer.To == party && offer.Part.Micrograms+uint64(offer.Part.Count) > 0 && isStranger {
				subject.CutOff = offer.Index
				subject.Portion = true
			}
		}
		subjects = append(subjects, subject)
	}
	return subjects, nil
}
