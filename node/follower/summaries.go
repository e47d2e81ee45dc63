package follower

import (
	"context"
	"errors"
	"fmt"
	"io"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Summaries has a follower's own node gather summaries and endorsements. Their readers verify them.
type Summaries struct {
	Follower *Follower
	Source   custodyv1.SummaryFollowerServiceClient
}

// Summaries returns one summary for each subject.
func (s Summaries) Summaries(ctx context.Context, request *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error) {
	if err := s.Follower.Behind(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := s.Source.GatherSummaries(ctx, request)
	all := &custodyv1.GatherSummariesResponse{}
	for err == nil && len(all.Summaries) <= len(request.Subjects) {
		var response *custodyv1.GatherSummariesResponse
		if response, err = stream.Recv(); err == nil {
			proto.Merge(all, response)
		}
	}
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, orNoSummaries(err)
	case len(all.Summaries) != len(request.Subjects):
		return nil, fmt.Errorf("follower: the node returned %d summaries, expected %d", len(all.Summaries), len(request.Subjects))
	}
	return all, nil
}

// Endorsement returns one run of an endorsement.
func (s Summaries) Endorsement(ctx context.Context, request *custodyv1.GatherEndorsementRequest) (*custodyv1.FinalStatement, error) {
	response, err := s.Source.GatherEndorsement(ctx, request)
	return response.GetEndorsement(), orNoSummaries(err)
}

func orNoSummaries(err error) error {
	if status.Code(err) == codes.Unimplemented {
		return contract.ErrNoSummaries
	}
	return err
}
