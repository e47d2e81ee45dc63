package summaries

import (
	"context"
	"runtime"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Service computes summaries from a node's store and its advisory index.
type Service struct {
	genesis *ledger.Genesis
	index   *advisories.Index
	// Large requests have their own few workers, so that they delay neither links nor writes.
	small, large chan struct{}
	cache        cache
}

// smallMax is the number of subjects up to which a request is small.
const smallMax = 16

// New returns the service of a ledger.
func New(genesis *ledger.Genesis, index *advisories.Index) *Service {
	cores := runtime.GOMAXPROCS(0)
	return &Service{genesis: genesis, index: index, small: make(chan struct{}, max(2, cores/2)), large: make(chan struct{}, max(1, cores/4))}
}

// Payloads returns the summary of each subject, and the items that are withheld. The head has the version, ledger, size,
// root and time.
func (s *Service) Payloads(
	ctx context.Context, log *store.Snapshot, head signed.Head, asked []*custodyv1.SummarySubject,
) (payloads, withheld [][]byte, err error) {
	results, err := s.results(ctx, log, head, asked)
	for i, r := range results {
		if r.Withheld {
			withheld = append(withheld, asked[i].Item)
		}
	}
	return PayloadsOf(results), withheld, err
}

func (s *Service) results(
	ctx context.Context, log *store.Snapshot, head signed.Head, asked []*custodyv1.SummarySubject,
) (results []Result, err error) {
	var subjects []signed.Subject
	for i, subject := range asked {
		if i == contract.SummarySubjectsMax || len(subject.Item) != len(ledger.ItemID{}) || subject.CutOff >= head.Size {
			return nil, status.Errorf(codes.InvalidArgument,
				"subjects: expected at most %d items, with cut-offs below the size", contract.SummarySubjectsMax)
		}
		subjects = append(subjects, signed.Subject{Item: ledger.ItemID(subject.Item), CutOff: subject.CutOff, Portion: subject.Portion})
	}
	workers := s.large
	if len(subjects) <= smallMax {
		workers = s.small
	}
	select {
	case workers <- struct{}{}:
		defer func() { <-workers }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	id := requestOf(head.Version, subjects)
	answer := s.cache.get(id)
	err = s.index.Read(ctx, log, head.Size, func(view *advisories.View) (err error) {
		answer, err = answer.refresh(ctx, Source{s.genesis, log, view, head}, subjects)
		return err
	})
	if err != nil {
		return nil, err
	}
	s.cache.put(id, &computed{head, cloneResults(answer.results), answer.inputs})
	return answer.results, nil
}
