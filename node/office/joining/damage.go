package joining

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Check returns an error if the invitations in dir cannot be read, or if a request is not the one that its dealer
// sent. It writes nothing. A missing folder has no invitations.
func Check(dir string, now time.Time) error {
	b, err := readBook(dir)
	if err != nil {
		return err
	}
	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, file := range files {
		if b.Next == 1 && filepath.Ext(file.Name()) == ".request" {
			return fmt.Errorf("%s is missing", filepath.Join(dir, bookFile))
		}
	}
	for _, i := range b.Invitations {
		if i.Requested == 0 || i.forgotten(uint64(now.UnixMilli())) {
			continue
		}
		request, err := b.request(i)
		if err != nil {
			return err
		}
		var random [contract.JoinRandomBytes]byte
		copy(random[:], i.DealerRandom)
		if sum := contract.JoinCommitment(request, random); string(sum[:]) != string(i.Commitment) {
			return fmt.Errorf("%s is not the request that %s names", b.requestPath(i.Number), bookFile)
		}
	}
	return nil
}

// Unreadable returns the service of a node whose invitations cannot be read. It refuses every call with that cause.
func Unreadable() custodyv1.JoinServiceServer {
	return unreadable{err: refuse(codes.Unimplemented, contract.ReasonMethodClosed, "",
		"this node cannot read its invitations (joining/"+bookFile+" in its data folder); "+
			"have its operator read the log, put the folder joining back from a good backup, and restart the node")}
}

type unreadable struct {
	custodyv1.UnimplementedJoinServiceServer
	err error
}

func (u unreadable) GetInvitation(context.Context, *custodyv1.GetInvitationRequest) (*custodyv1.GetInvitationResponse, error) {
	return nil, u.err
}

func (u unreadable) BindInvitation(context.Context, *custodyv1.BindInvitationRequest) (*custodyv1.BindInvitationResponse, error) {
	return nil, u.err
}

func (u unreadable) UseInvitation(context.Context, *custodyv1.UseInvitationRequest) (*custodyv1.UseInvitationResponse, error) {
	return nil, u.err
}

func (u unreadable) Invite(context.Context, *custodyv1.InviteRequest) (*custodyv1.InviteResponse, error) {
	return nil, u.err
}

func (u unreadable) ListInvitations(context.Context, *custodyv1.ListInvitationsRequest) (*custodyv1.ListInvitationsResponse, error) {
	return nil, u.err
}

func (u unreadable) SettleInvitation(context.Context, *custodyv1.SettleInvitationRequest) (*custodyv1.SettleInvitationResponse, error) {
	return nil, u.err
}
