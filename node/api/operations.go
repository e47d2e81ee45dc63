package api

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/office/email"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const letterBytesMax = 32 << 10

// Operations is what a node does for its association beside the ledger.
type Operations interface {
	State() *custodyv1.GetOperationsResponse
	SendInvitation(ctx context.Context, to, letter string) error
}

// Notices keeps the addresses of members who want e-mail when goods wait for them.
type Notices interface {
	Address(ledger.PartyID) (address string, offered bool)
	SetAddress(ctx context.Context, party ledger.PartyID, address string) error
}

type operationsService struct {
	custodyv1.UnimplementedOperationsServiceServer
	operations Operations
	node       *ledgerService
}

func (s operationsService) GetOperations(context.Context, *custodyv1.GetOperationsRequest) (*custodyv1.GetOperationsResponse, error) {
	return s.operations.State(), nil
}

func (s operationsService) SendInvitation(ctx context.Context, r *custodyv1.SendInvitationRequest) (*custodyv1.SendInvitationResponse, error) {
	if f := lengthBetween(len(r.Letter), 1, letterBytesMax, "letter"); f != nil {
		return nil, f
	}
	if err := s.operations.SendInvitation(ctx, r.To, r.Letter); err != nil {
		return nil, emailFault(err, "to", err.Error())
	}
	return &custodyv1.SendInvitationResponse{}, nil
}

func (s mailService) GetNoticeAddress(ctx context.Context, _ *custodyv1.GetNoticeAddressRequest) (*custodyv1.GetNoticeAddressResponse, error) {
	response := &custodyv1.GetNoticeAddressResponse{}
	if s.Notices != nil {
		response.Address, response.Offered = s.Notices.Address(callerOf(ctx).party)
	}
	return response, nil
}

func (s mailService) SetNoticeAddress(ctx context.Context, r *custodyv1.SetNoticeAddressRequest) (*custodyv1.SetNoticeAddressResponse, error) {
	me := callerOf(ctx).party
	if s.Notices == nil {
		return nil, emailFault(email.ErrOff, "address", "")
	}
	if r.Address != "" { // a party that has left may still end its notices
		if err := s.mayStore(ctx, me, nil); err != nil {
			return nil, err
		}
	}
	if err := s.Notices.SetAddress(ctx, me, r.Address); err != nil {
		return nil, emailFault(err, "address", "the association's mail server did not take a message for this address; check it, or try later")
	}
	return &custodyv1.SetNoticeAddressResponse{}, nil
}

// emailFault is never retried, because a message may have left. Only the association may read the server's own words.
func emailFault(err error, field, otherwise string) *fault {
	if errors.Is(err, email.ErrAddress) {
		return invalid(contract.ReasonInvalidArgument, field, printable(err.Error(), messageBytesMax))
	}
	if errors.Is(err, email.ErrOff) || errors.Is(err, email.ErrTooOften) {
		otherwise = err.Error()
	}
	return &fault{code: codes.FailedPrecondition, reason: contract.ReasonEmailNotSent, field: field, message: printable(otherwise, messageBytesMax)}
}
