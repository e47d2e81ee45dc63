package joining_test

import (
	"context"
	"crypto/rand"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/office/joining"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FuzzService: whatever is asked is answered, or refused with a reason.
func FuzzService(f *testing.F) {
	service, err := joining.Open(joining.Config{Dir: f.TempDir(), Clock: time.Now, Random: rand.Reader})
	if err != nil {
		f.Fatal(err)
	}
	code := make([]byte, client.InvitationCodeBytes)
	hash, bound := client.InvitationCodeHash(code), client.JoinCommitment([]byte{1}, [32]byte{})
	for i, m := range []proto.Message{
		&custodyv1.InviteRequest{ValidForMs: 1e9, Invitations: []*custodyv1.NewInvitation{{CodeHash: hash[:]}}},
		&custodyv1.GetInvitationRequest{Code: code},
		&custodyv1.BindInvitationRequest{Code: code, Commitment: bound[:]},
		&custodyv1.UseInvitationRequest{Code: code, Request: []byte{1}, DealerRandom: make([]byte, 32)},
		&custodyv1.ListInvitationsRequest{AfterNumber: 1 << 63},
		&custodyv1.SettleInvitationRequest{Number: 1, State: custodyv1.InvitationState_INVITATION_STATE_REFUSED},
	} {
		b, err := proto.Marshal(m)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(uint8(i), b)
	}
	calls := []func(context.Context, []byte) error{
		taking(service.Invite), taking(service.GetInvitation), taking(service.BindInvitation),
		taking(service.UseInvitation), taking(service.ListInvitations), taking(service.SettleInvitation),
	}
	f.Fuzz(func(t *testing.T, which uint8, b []byte) {
		err := calls[int(which)%len(calls)](t.Context(), b)
		if err == nil {
			return
		}
		for _, detail := range status.Convert(err).Details() {
			if info, ok := detail.(*errdetails.ErrorInfo); ok && info.Reason != "" {
				return
			}
		}
		t.Fatalf("refused without a reason: %v", err)
	})
}

// taking is a method that decodes its request, and is not called with what is none.
func taking[M any, P interface {
	*M
	proto.Message
}, A any](method func(context.Context, P) (A, error)) func(context.Context, []byte) error {
	return func(ctx context.Context, b []byte) error {
		request := P(new(M))
		if proto.Unmarshal(b, request) != nil {
			return nil
		}
		_, err := method(ctx, request)
		return err
	}
}
