package summaries

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/store"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/advisories"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Service computes summaries from a node's store and its advisory index.
type Service struct {
	genesis *ledger.Genesis
	index   *advisories.Index
}

// New returns the service of a ledger.
func New(genesis *ledger.Genesis, index *advisories.Index) *Service { return &Service{genesis, index} }

// Payloads returns the summary of each subject. The head has the ledger, size, root and time.
func (s *Service) Payloads(
	ctx context.Context, log *store.Snapshot, head signed.Head, asked []*custodyv1.SummarySubject,
) (payloads [][]byte, err error) {
	var subjects []signed.Subject
	for i, subject := range asked {
		if i == contract.SummarySubjectsMax || len(subject.Item) != len(ledger.ItemID{}) || subject.CutOff >= head.Size {
			return nil, status.Errorf(codes.InvalidArgument,
				"subjects: expected at most %d items, with cut-offs below the size", contract.SummarySubjectsMax)
		}
		subjects = append(subjects, signed.Subject{Item: ledger.ItemID(subject.Item), CutOff: subject.CutOff, Portion: subject.Portion})
	}
	err = s.index.Read(ctx, log, head.Size, func(view *advisories.View) (err error) {
		payloads, err = Source{s.genesis, log, view, head}.Payloads(ctx, subjects)
		return err
	})
	return payloads, err
}
