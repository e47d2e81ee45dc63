package joining

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ValidMax is the longest time for which an invitation holds.
const ValidMax = 90 * 24 * time.Hour

const (
	nameBytesMax     = 256
	answerBytesLimit = 1 << 20 // a page ends after the invitation that passes it
)

// Config is what a Service is made of. All fields but Keys are required.
type Config struct {
	Dir     string // made if it is missing
	Genesis []byte // the file
	Clock   func() time.Time
	Random  io.Reader
	Keys    Keys
	// KeepExpired makes Open delete nothing, for a start at which Clock may be wrong.
	KeepExpired bool
}

// Keys ties invitations to the association's governance keys.
type Keys interface {
	// Inviting returns the id of the key that the caller's invitations name.
	Inviting(ctx context.Context) []byte
	// Revoked reports whether the key of an invitation, nil if unknown, has been revoked.
	Revoked(key []byte, invitedMs uint64) bool
}

// Service is the JoinService of one node. Who may call which method is for the guard that
// it is registered behind. Safe for concurrent use.
type Service struct {
	custodyv1.UnimplementedJoinServiceServer
	config Config

	mu   sync.Mutex
	book *book // guarded by mu
}

// Open reads what is kept.
func Open(config Config) (*Service, error) {
	b, err := openBook(config.Dir)
	if err != nil {
		return nil, err
	}
	s := &Service{config: config, book: b}
	if config.KeepExpired {
		return s, nil
	}
	return s, b.forget(s.now())
}

func (s *Service) now() uint64 { return uint64(s.config.Clock().UnixMilli()) }

// current returns an invitation as it stands. An unused one ends with its governance key.
func (s *Service) current(i invitation) invitation {
	unused := i.State == custodyv1.InvitationState_INVITATION_STATE_OPEN || i.State == custodyv1.InvitationState_INVITATION_STATE_BOUND
	if unused && s.config.Keys != nil && s.config.Keys.Revoked(i.Key, i.Invited) {
		i.State = custodyv1.InvitationState_INVITATION_STATE_REFUSED
	}
	return i
}

// find gives where the invitation of a code is. The caller holds mu.
func (s *Service) find(code []byte) (int, error) {
	if err := sized("code", code, contract.InvitationCodeBytes); err != nil {
		return 0, err
	}
	hash := contract.InvitationCodeHash(code)
	at := s.book.byCode(hash[:])
	if at < 0 || s.book.Invitations[at].forgotten(s.now()) {
		return 0, refuse(codes.NotFound, contract.ReasonInvitationUnknown, "code", "this node knows no such invitation; ask the association that sent it for a new one")
	}
	return at, nil
}

// GetInvitation implements JoinService.
func (s *Service) GetInvitation(_ context.Context, r *custodyv1.GetInvitationRequest) (*custodyv1.GetInvitationResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, err := s.find(r.Code)
	if err != nil {
		return nil, err
	}
	i := s.current(s.book.Invitations[at])
	response := &custodyv1.GetInvitationResponse{State: i.State, NowMs: s.now(), ExpiresMs: i.Expires, Name: i.Name, Country: i.Country, Role: i.Role}
	if r.Genesis {
		response.Genesis = s.config.Genesis
	}
	return response, nil
}

// BindInvitation implements JoinService.
func (s *Service) BindInvitation(_ context.Context, r *custodyv1.BindInvitationRequest) (*custodyv1.BindInvitationResponse, error) {
	if err := sized("commitment", r.Commitment, sha256.Size); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	at, err := s.find(r.Code)
	if err != nil {
		return nil, err
	}
	i := s.current(s.book.Invitations[at])
	if i.Commitment != nil {
		if string(i.Commitment) != string(r.Commitment) {
			return nil, used()
		}
		return &custodyv1.BindInvitationResponse{NodeRandom: i.NodeRandom}, nil
	}
	if err := open(i, s.now()); err != nil {
		return nil, err
	}
	random := make([]byte, contract.JoinRandomBytes)
	if _, err := io.ReadFull(s.config.Random, random); err != nil {
		return nil, err
	}
	if err := s.book.changeOne(at, func(i *invitation) {
		i.State, i.Commitment, i.NodeRandom = custodyv1.InvitationState_INVITATION_STATE_BOUND, r.Commitment, random
	}); err != nil {
		return nil, err
	}
	return &custodyv1.BindInvitationResponse{NodeRandom: random}, nil
}

// open demands that an invitation can still be bound.
func open(i invitation, now uint64) error {
	switch {
	case i.State != custodyv1.InvitationState_INVITATION_STATE_OPEN:
		return takenBack()
	case now > i.Expires:
		return refuse(codes.FailedPrecondition, contract.ReasonInvitationEnded, "code", fmt.Sprintf("the invitation ended at %s, and it is %s by this node's clock", text(i.Expires), text(now)))
	}
	return nil
}

// UseInvitation implements JoinService.
func (s *Service) UseInvitation(_ context.Context, r *custodyv1.UseInvitationRequest) (*custodyv1.UseInvitationResponse, error) {
	if err := sized("dealer_random", r.DealerRandom, contract.JoinRandomBytes); err != nil {
		return nil, err
	}
	if n := len(r.Request); n == 0 || n > contract.JoinRequestBytesMax {
		return nil, refuse(codes.InvalidArgument, contract.ReasonInvalidArgument, "request", fmt.Sprintf("a request has 1 to %d bytes, got %d", contract.JoinRequestBytesMax, n))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	at, err := s.find(r.Code)
	if err != nil {
		return nil, err
	}
	i := s.current(s.book.Invitations[at])
	commitment := contract.JoinCommitment(r.Request, [contract.JoinRandomBytes]byte(r.DealerRandom))
	switch {
	case i.Commitment == nil:
		return nil, refuse(codes.FailedPrecondition, contract.ReasonRequestDiffers, "request", "the invitation is not bound to a request yet")
	case string(i.Commitment) != string(commitment[:]):
		return nil, refuse(codes.FailedPrecondition, contract.ReasonRequestDiffers, "request", "the invitation is bound to another request")
	case i.State == custodyv1.InvitationState_INVITATION_STATE_REFUSED && i.Requested == 0:
		return nil, takenBack()
	case i.State != custodyv1.InvitationState_INVITATION_STATE_BOUND:
		return &custodyv1.UseInvitationResponse{}, nil
	}
	if err := keyfile.Write(s.book.requestPath(i.Number), r.Request, 0o600); err != nil {
		return nil, err
	}
	return &custodyv1.UseInvitationResponse{}, s.book.changeOne(at, func(i *invitation) {
		i.State, i.DealerRandom, i.Requested = custodyv1.InvitationState_INVITATION_STATE_REQUESTED, r.DealerRandom, s.now()
	})
}

func takenBack() error {
	return refuse(codes.FailedPrecondition, contract.ReasonInvitationEnded, "code", "the association took the invitation back")
}

func used() error {
	return refuse(codes.FailedPrecondition, contract.ReasonInvitationUsed, "code", "the invitation was used already, for another request; if that was not you, tell the association, and have it send a new one")
}
