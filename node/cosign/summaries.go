package cosign

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger/store"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Summarize returns the payload of each subject's summary under a head.
type Summarize func(context.Context, *store.Snapshot, signed.Head, []*custodyv1.SummarySubject) ([][]byte, error)

// Summaries gathers a quorum's signatures on the summary of each subject, all at one final size.
// Errors are as those of Statements, or contract.ErrNoSummaries.
func (s *Cosigner) Summaries(ctx context.Context, request *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error) {
	var work time.Duration
	note, summaries, err := s.gatherBatch(ctx, s.summaryBatch(request.Version, request.Subjects, &work), max(request.AtLeastSize, 1))
	if err != nil {
		return nil, err
	}
	return &custodyv1.GatherSummariesResponse{Note: note, Summaries: summaries, WorkMs: uint64(work.Milliseconds())}, nil
}

// SignSummaries answers another node.
func (s *Cosigner) SignSummaries(ctx context.Context, request *custodyv1.SignSummariesRequest) ([][]byte, error) {
	if request.Version != signed.Version {
		return nil, status.Error(codes.Unimplemented, contract.ErrNoSummaries.Error())
	}
	return s.signBatch(ctx, s.summaryBatch(request.Version, request.Subjects, new(time.Duration)), request.Size, request.Digest)
}

// smallBatch is the number of items that are computed without waiting for a place, as for a share link.
const smallBatch = 8

// computeAt calls compute with a final size. Large batches get half of the processors, so that writes keep the rest.
func (s *Cosigner) computeAt(ctx context.Context, size uint64, items int, compute func(*store.Snapshot, signed.Moment) ([][]byte, error)) ([][]byte, error) {
	if items > smallBatch {
		select {
		case s.computing <- struct{}{}:
			defer func() { <-s.computing }()
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	snapshot := s.config.Snapshot()
	defer snapshot.Close()
	head, err := s.headAt(snapshot, size)
	if err != nil {
		return nil, err
	}
	return compute(snapshot, signed.Moment{Ledger: s.config.LedgerID, Size: size, Root: head.Root, At: head.at})
}

// summaryBatch adds the time that it computes to work.
func (s *Cosigner) summaryBatch(version uint32, subjects []*custodyv1.SummarySubject, work *time.Duration) batch {
	return batch{
		name: "summaries", eager: true, payloadType: signed.PayloadType, unsupported: contract.ErrNoSummaries, large: len(subjects) > smallBatch,
		compute: func(ctx context.Context, size uint64) ([][]byte, error) {
			if s.config.Summarize == nil || version != signed.Version {
				return nil, contract.ErrNoSummaries
			}
			return s.computeAt(ctx, size, len(subjects), func(snapshot *store.Snapshot, at signed.Moment) ([][]byte, error) {
				defer func(began time.Time) { *work += time.Since(began) }(time.Now())
				return s.config.Summarize(ctx, snapshot, signed.Head{Ledger: at.Ledger, Size: size, Root: at.Root, At: at.At}, subjects)
			})
		},
		ask: func(ctx context.Context, node string, size uint64, digest []byte) ([][]byte, error) {
			return s.config.SignSummaries(ctx, node, &custodyv1.SignSummariesRequest{Version: version, Subjects: subjects, Size: size, Digest: digest})
		},
	}
}
