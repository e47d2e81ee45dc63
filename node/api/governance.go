package api

import (
	"context"
	"fmt"
	"strconv"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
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

// knowsRules refuses a caller that would misjudge what the ledger has recorded.
func (g *guard) knowsRules(ctx context.Context) *fault {
	council := g.config.Governance().Council
	if council == nil {
		return nil
	}
	for _, named := range metadata.ValueFromIncomingContext(ctx, contract.RulesVersionHeader) {
		if version, err := strconv.ParseUint(named, 10, 32); err == nil && uint32(version) >= council.Rules.Version {
			return nil
		}
	}
	release := "a release that knows it" // a genesis names none
	if council.Rules.Name != "" {
		release = "release " + council.Rules.Name + " or later"
	}
	return &fault{code: codes.FailedPrecondition, reason: ledger.RulesUnknown, message: fmt.Sprintf(
		"the ledger follows rules version %d; install %s (other programs send %s: %[1]d)",
		council.Rules.Version, release, contract.RulesVersionHeader)}
}
