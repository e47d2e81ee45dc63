package api

import (
	"context"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// StopWaitingFunc ends a node's wait for one peer. It reports whether the node was waiting for that peer, and returns
// the peers for which the node still waits.
type StopWaitingFunc func(peer string) (ended bool, waitsFor []string)

// startService implements StartService, both for a Notice and for a Server.
type startService struct {
	custodyv1.UnimplementedStartServiceServer
	stopWaiting StopWaitingFunc
}

// StopWaiting implements custodyv1.StartServiceServer.
func (s startService) StopWaiting(ctx context.Context, request *custodyv1.StopWaitingRequest) (*custodyv1.StopWaitingResponse, error) {
	if !overSocket(ctx) {
		return nil, &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, message: "only the node's operator ends a wait, on the node's own machine"}
	}
	ended, waitsFor := s.stopWaiting(request.Peer)
	if ended {
		return &custodyv1.StopWaitingResponse{WaitsFor: waitsFor}, nil
	}
	message := "the node is not waiting for any peer"
	if len(waitsFor) > 0 {
		message = fmt.Sprintf("the node is not waiting for %.40q, but for %s", request.Peer, strings.Join(waitsFor, ", "))
	}
	return nil, invalid(contract.ReasonInvalidArgument, "peer", message)
}
