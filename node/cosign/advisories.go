package cosign

import (
	"context"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Lists returns the payload of each subject's advisory list under a head.
type Lists func(ctx context.Context, log store.Log, head advisory.List, subjects []*custodyv1.AdvisorySubject) ([][]byte, error)

// Advisories gathers a quorum's signatures on the list of each subject, all at one final size of at least size.
// Errors are as those of Statements.
func (s *Cosigner) Advisories(ctx context.Context, size uint64, subjects []*custodyv1.AdvisorySubject) (*custodyv1.GetAdvisoriesResponse, error) {
	note, lists, err := s.gatherBatch(ctx, s.advisoryBatch(subjects), size)
	if err != nil {
		return nil, err
	}
	return &custodyv1.GetAdvisoriesResponse{Note: note, Lists: lists}, nil
}

// SignAdvisories answers another node.
func (s *Cosigner) SignAdvisories(ctx context.Context, request *custodyv1.SignAdvisoriesRequest) ([][]byte, error) {
	return s.signBatch(ctx, s.advisoryBatch(request.Subjects), request.Size, request.Digest)
}

func (s *Cosigner) advisoryBatch(subjects []*custodyv1.AdvisorySubject) batch {
	return batch{
		name: "advisory lists", payloadType: sign.AdvisoriesPayloadType,
		compute: func(ctx context.Context, size uint64) ([][]byte, error) {
			return s.lists(ctx, &custodyv1.SignAdvisoriesRequest{Size: size, Subjects: subjects})
		},
		ask: func(ctx context.Context, node string, size uint64, digest []byte) ([][]byte, error) {
			return s.config.SignLists(ctx, node, &custodyv1.SignAdvisoriesRequest{Size: size, Subjects: subjects, Digest: digest})
		},
	}
}

// lists computes the payloads that every node signs alike. The caller has awaited the size.
func (s *Cosigner) lists(ctx context.Context, request *custodyv1.SignAdvisoriesRequest) ([][]byte, error) {
	malformed := func(subject *custodyv1.AdvisorySubject) bool {
		return len(subject.Item) != len(ledger.ItemID{}) || subject.CutOff >= request.Size
	}
	switch {
	case s.config.Lists == nil:
		return nil, status.Error(codes.Unimplemented, "this signer computes no advisory lists")
	case len(request.Subjects) > contract.AdvisorySubjectsMax || slices.ContainsFunc(request.Subjects, malformed):
		return nil, status.Errorf(codes.InvalidArgument, "subjects: expected at most %d items, with cut-offs below the size", contract.AdvisorySubjectsMax)
	}
	snapshot := s.config.Snapshot()
	defer snapshot.Close()
	head, err := s.headAt(snapshot, request.Size)
	if err != nil {
		return nil, err
	}
	return s.config.Lists(ctx, snapshot, advisory.List{Ledger: s.config.LedgerID, Size: head.Size, Root: head.Root, At: head.at}, request.Subjects)
}
