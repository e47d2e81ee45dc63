package peer

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ProposalsMax is the largest number of signed commands in one answer.
const ProposalsMax = 1_000

// errUnknownCaller is the answer to a connection without a node behind it.
func errUnknownCaller() error {
	return status.Error(codes.Unauthenticated, "the caller is no node of this ledger")
}

// Cosign implements PeerService.
func (c *calls) Cosign(ctx context.Context, request *custodyv1.CosignRequest) (*custodyv1.CosignResponse, error) {
	caller, ok := callerOf(ctx)
	switch {
	case !ok:
		return nil, errUnknownCaller()
	case len(request.Note) > checkpoint.NoteBytesMax:
		return nil, status.Errorf(codes.InvalidArgument, "a note of %d bytes, at most %d", len(request.Note), checkpoint.NoteBytesMax)
	}
	c.backend.Committed(ctx, caller, consensus.EntryID{Index: request.RaftIndex, Term: request.RaftTerm})
	return c.responder.Cosign(ctx, caller, request.Note), nil
}

// PrepareCosign implements PeerService.
func (c *calls) PrepareCosign(ctx context.Context, request *custodyv1.PrepareCosignRequest) (*custodyv1.PrepareCosignResponse, error) {
	caller, ok := callerOf(ctx)
	if !ok {
		return nil, errUnknownCaller()
	}
	c.backend.Committed(ctx, caller, consensus.EntryID{Index: request.RaftIndex, Term: request.RaftTerm})
	if len(request.Root) == merkle.HashSize {
		c.responder.PrepareCosign(caller, request.Size, merkle.Hash(request.Root))
	}
	return &custodyv1.PrepareCosignResponse{}, nil
}

// Finalize implements PeerService.
func (c *calls) Finalize(ctx context.Context, request *custodyv1.FinalizeRequest) (*custodyv1.FinalizeResponse, error) {
	entry, err := c.backend.Finalize(ctx, request.Size)
	if err != nil {
		return nil, statusOf(err)
	}
	return &custodyv1.FinalizeResponse{RaftIndex: entry.Index, RaftTerm: entry.Term}, nil
}

// Heads implements PeerService.
func (c *calls) Heads(ctx context.Context, request *custodyv1.HeadsRequest) (*custodyv1.HeadsResponse, error) {
	caller, ok := callerOf(ctx)
	if !ok {
		return nil, errUnknownCaller()
	}
	response, err := c.responder.Heads(caller, request)
	if err != nil {
		return nil, statusOf(err)
	}
	return response, nil
}

// Addresses implements PeerService.
func (c *calls) Addresses(ctx context.Context, request *custodyv1.AddressesRequest) (*custodyv1.AddressesResponse, error) {
	caller, ok := callerOf(ctx)
	if !ok {
		return nil, errUnknownCaller()
	}
	return &custodyv1.AddressesResponse{Known: c.responder.Addresses(caller, request.Own)}, nil
}

// Proposals implements PeerService.
func (c *calls) Proposals(_ context.Context, request *custodyv1.ProposalsRequest) (*custodyv1.ProposalsResponse, error) {
	proposals := c.responder.Proposals(request.NodeId, request.Term, request.FromCounter)
	return &custodyv1.ProposalsResponse{Proposals: proposals[:min(len(proposals), ProposalsMax)]}, nil
}

func (c *Client) service(node string) (custodyv1.PeerServiceClient, error) {
	conn, err := c.conn(node)
	if err != nil {
		return nil, err
	}
	return custodyv1.NewPeerServiceClient(conn), nil
}

// Cosign asks a node to sign a head, and tells it the last raft entry that is applied
// here. A refusal is an answer. Nothing in it is verified.
func (c *Client) Cosign(ctx context.Context, node string, note []byte, applied consensus.EntryID) (*custodyv1.CosignResponse, error) {
	service, err := c.service(node)
	if err != nil {
		return nil, err
	}
	return service.Cosign(ctx, &custodyv1.CosignRequest{Note: note, RaftIndex: applied.Index, RaftTerm: applied.Term})
}

// PrepareCosign tells a node what Cosign is about to ask.
func (c *Client) PrepareCosign(ctx context.Context, node string, size uint64, root merkle.Hash, applied consensus.EntryID) {
	if service, err := c.service(node); err == nil {
		_, _ = service.PrepareCosign(ctx, &custodyv1.PrepareCosignRequest{Size: size, Root: root[:], RaftIndex: applied.Index, RaftTerm: applied.Term})
	}
}

// Finalize asks the leader to make a size final now, and gives a raft entry by which it is.
func (c *Client) Finalize(ctx context.Context, node string, size uint64) (consensus.EntryID, error) {
	service, err := c.service(node)
	if err != nil {
		return consensus.EntryID{}, err
	}
	response, err := service.Finalize(ctx, &custodyv1.FinalizeRequest{Size: size})
	return consensus.EntryID{Index: response.GetRaftIndex(), Term: response.GetRaftTerm()}, err
}

// Addresses tells a node where this one is reached, and gives what it knows of the others.
func (c *Client) Addresses(ctx context.Context, node string, own *custodyv1.NodeAddress) ([]*custodyv1.NodeAddress, error) {
	service, err := c.service(node)
	if err != nil {
		return nil, err
	}
	response, err := service.Addresses(ctx, &custodyv1.AddressesRequest{Own: own})
	return response.GetKnown(), err
}

// Proposals asks a node for a leader's signed commands as they reached it, from
// a counter of a term on, at most ProposalsMax. Nothing in them is verified.
func (c *Client) Proposals(ctx context.Context, node, leader string, term, from uint64) ([]*custodyv1.SignedProposal, error) {
	service, err := c.service(node)
	if err != nil {
		return nil, err
	}
	response, err := service.Proposals(ctx, &custodyv1.ProposalsRequest{NodeId: leader, Term: term, FromCounter: from})
	if err != nil {
		return nil, err
	}
	if len(response.Proposals) > ProposalsMax {
		return nil, fmt.Errorf("peer: node %s gave %d signed commands, at most %d", node, len(response.Proposals), ProposalsMax)
	}
	return response.Proposals, nil
}
