package peer

import (
	"context"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Summarizer signs summaries that it has computed itself. The error is a gRPC status.
type Summarizer interface {
	SignSummaries(context.Context, *custodyv1.SignSummariesRequest) ([][]byte, error)
	SignEndorsement(context.Context, *custodyv1.SignEndorsementRequest) ([]byte, error)
}

// summaryService implements SummaryPeerService.
type summaryService struct {
	custodyv1.UnimplementedSummaryPeerServiceServer
	summarizer Summarizer
}

func (s summaryService) SignSummaries(ctx context.Context, request *custodyv1.SignSummariesRequest) (*custodyv1.SignSummariesResponse, error) {
	signatures, err := s.summarizer.SignSummaries(ctx, request)
	return &custodyv1.SignSummariesResponse{Signatures: signatures}, err
}

// SignSummaries asks a node for its signatures, which are not verified. A node that is not upgraded to the
// version of the request yet answers UNIMPLEMENTED.
func (c *Client) SignSummaries(ctx context.Context, node string, request *custodyv1.SignSummariesRequest) ([][]byte, error) {
	conn, err := c.conn(node)
	if err != nil {
		return nil, err
	}
	response, err := custodyv1.NewSummaryPeerServiceClient(conn).SignSummaries(ctx, request)
	return response.GetSignatures(), err
}

func (s summaryService) SignEndorsement(ctx context.Context, request *custodyv1.SignEndorsementRequest) (*custodyv1.SignEndorsementResponse, error) {
	signature, err := s.summarizer.SignEndorsement(ctx, request)
	return &custodyv1.SignEndorsementResponse{Signature: signature}, err
}

// SignEndorsement is like SignSummaries, for one run of a declaration.
func (c *Client) SignEndorsement(ctx context.Context, node string, request *custodyv1.SignEndorsementRequest) ([]byte, error) {
	conn, err := c.conn(node)
	if err != nil {
		return nil, err
	}
	response, err := custodyv1.NewSummaryPeerServiceClient(conn).SignEndorsement(ctx, request)
	return response.GetSignature(), err
}
