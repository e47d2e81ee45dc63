package follower

import (
	"context"

	"google.golang.org/protobuf/proto"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Summaries has a follower's own node gather summaries and endorsements. Their readers verify them.
type Summaries struct {
	Follower *Follower
	Source   custodyv1.SummaryFollowerServiceClient
}

// Summaries returns one summary for each subject.
func (s Summaries) Summaries(ctx context.Context, request *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error) {
	all := &custodyv1.GatherSummariesResponse{}
	add := func(response *custodyv1.GatherSummariesResponse) int {
		proto.Merge(all, response)
		return len(all.Summaries)
	}
	if err := relay(ctx, s.Follower, s.Source.GatherSummaries, request, len(request.Subjects), add); err != nil {
		return nil, err
	}
	return all, nil
}

// Endorsement returns one run of an endorsement.
func (s Summaries) Endorsement(ctx context.Context, request *custodyv1.GatherEndorsementRequest) (*custodyv1.FinalStatement, error) {
	response, err := s.Source.GatherEndorsement(ctx, request)
	return response.GetEndorsement(), err
}
