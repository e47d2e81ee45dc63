package client

import (
	"context"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Operations returns the state of the node's backups, public site and e-mail. It needs the association's login.
func (n *JoinNode) Operations(ctx context.Context) (response *custodyv1.GetOperationsResponse, err error) {
	err = n.callConn(ctx, attemptTimeoutDefault, func(ctx context.Context, conn grpc.ClientConnInterface) (err error) {
		response, err = custodyv1.NewOperationsServiceClient(conn).GetOperations(ctx, &custodyv1.GetOperationsRequest{})
		return err
	})
	return response, err
}

// SendInvitation has the node send a letter by e-mail. If the node's answer is lost, the letter may arrive twice.
func (n *JoinNode) SendInvitation(ctx context.Context, to, letter string) error {
	return n.callConn(ctx, mailAttemptTimeout, func(ctx context.Context, conn grpc.ClientConnInterface) error {
		_, err := custodyv1.NewOperationsServiceClient(conn).SendInvitation(ctx, &custodyv1.SendInvitationRequest{To: to, Letter: letter})
		return err
	})
}

// Reads returns one day of the node's record of who read other parties' trade. That is the latest recorded day up
// to the given one, such as "2027-01-31", or the latest of all if day is empty. It needs the login of a governance
// key.
func (n *JoinNode) Reads(ctx context.Context, day string) (response *custodyv1.ListReadsResponse, err error) {
	err = n.callConn(ctx, attemptTimeoutDefault, func(ctx context.Context, conn grpc.ClientConnInterface) (err error) {
		response, err = custodyv1.NewOperationsServiceClient(conn).ListReads(ctx, &custodyv1.ListReadsRequest{Day: day})
		return err
	})
	return response, err
}

// MemberActivity returns, for each member of the node's association, when it last called and backed up, and with
// which programs.
func (n *JoinNode) MemberActivity(ctx context.Context) ([]*custodyv1.MemberActivity, error) {
	var members []*custodyv1.MemberActivity
	var page *custodyv1.ListMemberActivityResponse
	for page == nil || len(page.NextPageToken) > 0 {
		request := &custodyv1.ListMemberActivityRequest{PageToken: page.GetNextPageToken()}
		err := n.callConn(ctx, attemptTimeoutDefault, func(ctx context.Context, conn grpc.ClientConnInterface) (err error) {
			page, err = custodyv1.NewOperationsServiceClient(conn).ListMemberActivity(ctx, request)
			return err
		})
		if err != nil {
			return nil, err
		}
		members = append(members, page.Members...)
	}
	return members, nil
}

// NameMember has the node keep the legal name of a member that its association sponsors.
func (n *JoinNode) NameMember(ctx context.Context, party ledger.PartyID, name string) error {
	return n.callConn(ctx, attemptTimeoutDefault, func(ctx context.Context, conn grpc.ClientConnInterface) error {
		_, err := custodyv1.NewOperationsServiceClient(conn).NameMember(ctx, &custodyv1.NameMemberRequest{Party: party[:], Name: name})
		return err
	})
}
