package syncing

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// AdvisoriesBehind is the code of the warning that the last sync could not get advisories.
const AdvisoriesBehind fault.Code = "advisories-behind"

// syncAdvisories copies a node's advisories on the party's goods into the book. A node whose index lags, as after
// a large import, does not fail the sync: the old copy stays, and the next sync asks again.
func (s *Syncer) syncAdvisories(ctx context.Context, ledgerGrew bool) error {
	wasBehind, err := s.Book.AdvisoriesBehind()
	if err != nil {
		return err
	}
	if !wasBehind && !ledgerGrew {
		return nil
	}
	all, listErr := s.records.ListAdvisories(ctx, s.Book.Party)
	if all != nil {
		if err := s.Book.SetAdvisories(all); err != nil {
			return err
		}
	}
	if isBehind := listErr != nil; isBehind != wasBehind {
		if err := s.Book.SetAdvisoriesBehind(isBehind); err != nil {
			return err
		}
	}
	return ctx.Err()
}
