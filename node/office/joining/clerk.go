package joining

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Invite implements JoinService.
func (s *Service) Invite(ctx context.Context, r *custodyv1.InviteRequest) (*custodyv1.InviteResponse, error) {
	if r.ValidForMs == 0 || r.ValidForMs > uint64(ValidMax.Milliseconds()) {
		return nil, refuse(codes.InvalidArgument, contract.ReasonInvalidArgument, "valid_for_ms", fmt.Sprintf("an invitation holds for at most %d days", ValidMax/(24*time.Hour)))
	}
	for at, n := range r.Invitations {
		if err := check(fmt.Sprintf("invitations.%d", at), n); err != nil {
			return nil, err
		}
	}
	var key []byte
	if s.config.Keys != nil {
		key = s.config.Keys.Inviting(ctx)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	if err := s.book.forget(now); err != nil {
		return nil, err
	}
	response := &custodyv1.InviteResponse{ExpiresMs: now + r.ValidForMs}
	fresh, next := []invitation{}, s.book.Next
	known := map[string]uint64{}
	for _, i := range s.book.Invitations {
		known[string(i.CodeHash)] = i.Number
	}
	for _, n := range r.Invitations {
		number, ok := known[string(n.CodeHash)]
		if !ok {
			number, next = next, next+1
			known[string(n.CodeHash)] = number
			fresh = append(fresh, invitation{
				Number: number, CodeHash: n.CodeHash, Name: n.Name, Country: n.Country, Role: n.Role, Key: key,
				Invited: now, Expires: response.ExpiresMs, State: custodyv1.InvitationState_INVITATION_STATE_OPEN,
			})
		}
		response.Numbers = append(response.Numbers, number)
	}
	if open := s.book.open(); open+len(fresh) > InvitationsMax {
		return nil, refuse(codes.ResourceExhausted, contract.ReasonTooManyInvitations, "invitations",
			fmt.Sprintf("the node keeps %d invitations and requests, at most %d; unused ones go %d days after their end", open, InvitationsMax, keptUnused/(24*time.Hour)))
	}
	if len(fresh) == 0 {
		return response, nil
	}
	return response, s.book.change(func(b *book) { b.Next, b.Invitations = next, append(b.Invitations, fresh...) })
}

func check(at string, n *custodyv1.NewInvitation) error {
	if err := sized(at+".code_hash", n.CodeHash, sha256.Size); err != nil {
		return err
	}
	if len(n.Name) > nameBytesMax || !printable(n.Name) {
		return refuse(codes.InvalidArgument, contract.ReasonInvalidArgument, at+".name", fmt.Sprintf("a name has at most %d bytes, and no control characters", nameBytesMax))
	}
	if n.Country != "" && !ledger.IsCountry(n.Country) {
		return refuse(codes.InvalidArgument, contract.ReasonInvalidArgument, at+".country", "a country is an ISO 3166-1 code of two letters such as BE")
	}
	if _, known := custodyv1.Role_name[int32(n.Role)]; !known {
		return refuse(codes.InvalidArgument, contract.ReasonInvalidArgument, at+".role", "this node does not know the role")
	}
	return nil
}

func printable(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) })
}

// ListInvitations implements JoinService.
func (s *Service) ListInvitations(_ context.Context, r *custodyv1.ListInvitationsRequest) (*custodyv1.ListInvitationsResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	from, found := s.book.byNumber(r.AfterNumber)
	if found {
		from++
	}
	response, now, size := &custodyv1.ListInvitationsResponse{}, s.now(), 0
	for _, i := range s.book.Invitations[from:] {
		if i.forgotten(now) {
			continue
		}
		if size > answerBytesLimit {
			response.More = true
			break
		}
		request, err := s.book.request(i)
		if err != nil {
			return nil, err
		}
		response.Invitations = append(response.Invitations, &custodyv1.Invitation{
			Number: i.Number, State: s.current(i).State, Name: i.Name, Country: i.Country, Role: i.Role,
			InvitedMs: i.Invited, ExpiresMs: i.Expires, RequestedMs: i.Requested,
			Request: request, DealerRandom: i.DealerRandom, NodeRandom: i.NodeRandom,
		})
		size += len(request) + nameBytesMax
	}
	return response, nil
}

// SettleInvitation implements JoinService.
func (s *Service) SettleInvitation(_ context.Context, r *custodyv1.SettleInvitationRequest) (*custodyv1.SettleInvitationResponse, error) {
	const admitted, refused = custodyv1.InvitationState_INVITATION_STATE_ADMITTED, custodyv1.InvitationState_INVITATION_STATE_REFUSED
	if r.State != admitted && r.State != refused {
		return nil, refuse(codes.InvalidArgument, contract.ReasonInvalidArgument, "state", "an invitation is settled as admitted or refused")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	at, found := s.book.byNumber(r.Number)
	if !found {
		return nil, refuse(codes.NotFound, contract.ReasonInvitationUnknown, "number", fmt.Sprintf("this node keeps no invitation number %d", r.Number))
	}
	i := s.book.Invitations[at]
	switch {
	case i.State == r.State:
		return &custodyv1.SettleInvitationResponse{}, nil
	case r.State == admitted && i.Requested == 0:
		return nil, refuse(codes.FailedPrecondition, contract.ReasonInvalidArgument, "state", "nobody can be admitted by it: no request came")
	case i.State == admitted:
		return nil, refuse(codes.FailedPrecondition, contract.ReasonInvitationUsed, "state", "the request was admitted; only a suspension ends a membership")
	case i.State == refused:
		return nil, refuse(codes.FailedPrecondition, contract.ReasonInvitationEnded, "state", "the request was refused; the business needs a new invitation")
	}
	return &custodyv1.SettleInvitationResponse{}, s.book.changeOne(at, func(i *invitation) { i.State = r.State })
}
