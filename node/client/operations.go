package client

import (
	"context"

	"google.golang.org/grpc"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Operations returns the state of the node's backups, public site and e-mail. It needs the association's login.
func (n *JoinNode) Operations(ctx context.Context) (response *custodyv1.GetOperationsResponse, err error) {
	err = n.callConn(ctx, AttemptTimeoutDefault, func(ctx context.Context, conn grpc.ClientConnInterface) (err error) {
		response, err = custodyv1.NewOperationsServiceClient(conn).GetOperations(ctx, &custodyv1.GetOperationsRequest{})
		return err
	})
	return response, err
}

// SendInvitation has the node mail a letter. After a lost answer it may arrive twice.
func (n *JoinNode) SendInvitation(ctx context.Context, to, letter string) error {
	return n.callConn(ctx, mailAttemptTimeout, func(ctx context.Context, conn grpc.ClientConnInterface) error {
		_, err := custodyv1.NewOperationsServiceClient(conn).SendInvitation(ctx, &custodyv1.SendInvitationRequest{To: to, Letter: letter})
		return err
	})
}
