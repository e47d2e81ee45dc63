package peer

import (
	"context"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Adviser signs advisory lists that it has computed itself. The error is a gRPC status.
type Adviser interface {
	SignAdvisories(context.Context, *custodyv1.SignAdvisoriesRequest) ([][]byte, error)
}

// advice implements AdvisoryPeerService.
type advice struct {
	custodyv1.UnimplementedAdvisoryPeerServiceServer
	adviser Adviser
}

func (a advice) SignAdvisories(ctx context.Context, request *custodyv1.SignAdvisoriesRequest) (*custodyv1.SignAdvisoriesResponse, error) {
	signatures, err := a.adviser.SignAdvisories(ctx, request)
	return &custodyv1.SignAdvisoriesResponse{Signatures: signatures}, err
}

// SignAdvisories asks a node for its signatures, which are not verified.
func (c *Client) SignAdvisories(ctx context.Context, node string, request *custodyv1.SignAdvisoriesRequest) ([][]byte, error) {
	conn, err := c.conn(node)
	if err != nil {
		return nil, err
	}
	response, err := custodyv1.NewAdvisoryPeerServiceClient(conn).SignAdvisories(ctx, request)
	return response.GetSignatures(), err
}
