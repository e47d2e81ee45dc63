package peer

import (
	"context"
	"fmt"

	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Governor is what a node does for the others about members and rules.
type Governor interface {
	Greeting() (*custodyv1.GreetResponse, error)
	Activate(ctx context.Context, resolution []byte, leaveBehind bool) (*ledger.Rejection, error)
}

// governance implements PeerGovernanceService.
type governance struct {
	custodyv1.UnimplementedPeerGovernanceServiceServer
	governor Governor
}

func (g governance) Greet(context.Context, *custodyv1.GreetRequest) (*custodyv1.GreetResponse, error) {
	return g.governor.Greeting()
}

func (g governance) Activate(ctx context.Context, request *custodyv1.ActivateRequest) (*custodyv1.ActivateResponse, error) {
	switch rejection, err := g.governor.Activate(ctx, request.Resolution, request.LeaveBehind); {
	case err != nil:
		return nil, statusOf(err)
	case rejection != nil:
		return &custodyv1.ActivateResponse{Reason: string(rejection.Reason), Message: rejection.Message}, nil
	}
	return &custodyv1.ActivateResponse{}, nil
}

// Greet asks a node which server it runs and which rules it knows.
func (c *Client) Greet(ctx context.Context, node string) (*custodyv1.GreetResponse, error) {
	conn, err := c.conn(node)
	if err != nil {
		return nil, err
	}
	return custodyv1.NewPeerGovernanceServiceClient(conn).Greet(ctx, &custodyv1.GreetRequest{})
}

// Activate passes an activation on to a node, if it is the leader.
func (c *Client) Activate(ctx context.Context, node string, resolution []byte, leaveBehind bool) (*ledger.Rejection, error) {
	conn, err := c.conn(node)
	if err != nil {
		return nil, err
	}
	response, err := custodyv1.NewPeerGovernanceServiceClient(conn).Activate(ctx, &custodyv1.ActivateRequest{Resolution: resolution, LeaveBehind: leaveBehind})
	switch {
	case err != nil && ctx.Err() == nil && len(status.Convert(err).Details()) == 0:
		return nil, fmt.Errorf("%w: %w", consensus.ErrOutcomeUnknown, err)
	case response.GetReason() != "":
		return ledger.Reject(ledger.Reason(response.Reason), "%s", response.Message), nil
	}
	return nil, readError(ctx, err)
}
