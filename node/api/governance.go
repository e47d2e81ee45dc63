package api

import (
	"context"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Governor is what a node does about members and rules; *replica.Replica is one.
type Governor interface {
	Progress() *custodyv1.GetProgressResponse
	SubmitResolution(ctx context.Context, resolution []byte, leaveBehind bool) (*ledger.Rejection, error)
}

type governanceService struct {
	custodyv1.UnimplementedGovernanceServiceServer
	governor Governor
	busy     chan struct{} // one resolution at a time: anybody may send one, and it has many signatures
}

func (s *governanceService) GetProgress(context.Context, *custodyv1.GetProgressRequest) (*custodyv1.GetProgressResponse, error) {
	return s.governor.Progress(), nil
}

func (s *governanceService) SubmitResolution(ctx context.Context, request *custodyv1.SubmitResolutionRequest) (*custodyv1.SubmitResolutionResponse, error) {
	select {
	case s.busy <- struct{}{}:
		defer func() { <-s.busy }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	rejection, err := s.governor.SubmitResolution(ctx, request.Resolution, request.LeaveBehind)
	if err == nil && rejection != nil {
		return nil, &fault{code: codes.FailedPrecondition, reason: rejection.Reason, message: printable(rejection.Message, messageBytesMax)}
	}
	return answer(&custodyv1.SubmitResolutionResponse{}, err)
}
