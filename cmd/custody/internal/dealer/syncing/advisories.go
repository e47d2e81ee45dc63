package syncing

import (
	"cmp"
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// AdvisoriesBehind is the code of the warning that the last sync could not get advisories.
const AdvisoriesBehind fault.Code = "advisories-behind"

// syncAdvisories copies a node's advisories on the party's goods into the book. A node whose index lags, as after
// a large import, does not fail the sync: the old copy stays, and the next sync asks again.
func (s *Syncer) syncAdvisories(ctx context.Context, ledgerGrew bool) error {
	wasBehind, err := s.Book.AdvisoriesBehind()
	if err != nil || !wasBehind && !ledgerGrew {
		return err
	}
	all, listErr := s.records.ListAdvisories(ctx, s.Book.Party)
	if all != nil {
		err = s.Book.SetAdvisories(all)
	}
	if behind := listErr != nil; err == nil && behind != wasBehind {
		err = s.Book.SetAdvisoriesBehind(behind)
	}
	return cmp.Or(err, ctx.Err())
}
