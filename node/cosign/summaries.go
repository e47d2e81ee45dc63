package cosign

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Summarize returns the payload of each subject's summary under a head, and the items that no reader may get.
type Summarize func(context.Context, *store.Snapshot, signed.Head, []*custodyv1.SummarySubject) (payloads, withheld [][]byte, err error)

// Summaries gathers a quorum's signatures on the summary of each subject, all at one final size.
// Errors are as those of Statements, or contract.ErrNoSummaries.
func (s *Cosigner) Summaries(ctx context.Context, request *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error) {
	response := &custodyv1.GatherSummariesResponse{}
	note, summaries, err := s.gatherBatch(ctx, s.summaryBatch(request.Version, request.Subjects, response), max(request.AtLeastSize, 1))
	if err != nil {
		return nil, err
	}
	response.Note, response.Summaries = note, summaries
	return response, nil
}

// SignSummaries answers another node.
func (s *Cosigner) SignSummaries(ctx context.Context, request *custodyv1.SignSummariesRequest) ([][]byte, error) {
	if !signsVersion(request.Version) {
		return nil, status.Error(codes.Unimplemented, contract.ErrNoSummaries.Error())
	}
	return s.signBatch(ctx, s.summaryBatch(request.Version, request.Subjects, &custodyv1.GatherSummariesResponse{}), request.Size, request.Digest)
}

func signsVersion(version uint32) bool {
	return signed.Version <= version && version <= signed.VersionNewest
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

// summaryBatch adds the time that it computes, and the withheld items, to a response.
func (s *Cosigner) summaryBatch(version uint32, subjects []*custodyv1.SummarySubject, response *custodyv1.GatherSummariesResponse) batch {
	return batch{
		name: "summaries", eager: true, payloadType: signed.PayloadType, large: len(subjects) > smallBatch,
		compute: func(ctx context.Context, size uint64) ([][]byte, error) {
			if s.config.Summarize == nil || !signsVersion(version) {
				return nil, contract.ErrNoSummaries
			}
			return s.computeAt(ctx, size, len(subjects), func(snapshot *store.Snapshot, at signed.Moment) (payloads [][]byte, err error) {
				defer func(began time.Time) { response.WorkMs += uint64(time.Since(began).Milliseconds()) }(time.Now())
				head := signed.Head{Version: uint8(version), Ledger: at.Ledger, Size: size, Root: at.Root, At: at.At}
				payloads, response.Withheld, err = s.config.Summarize(ctx, snapshot, head, subjects)
				return payloads, err
			})
		},
		ask: func(ctx context.Context, node string, size uint64, digest []byte) ([][]byte, error) {
			return s.config.SignSummaries(ctx, node, &custodyv1.SignSummariesRequest{Version: version, Subjects: subjects, Size: size, Digest: digest})
		},
	}
}
