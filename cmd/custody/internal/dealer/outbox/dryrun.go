package outbox

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
)

// rehearse makes the checks of a commit that need no key.
func (op Operation) rehearse(ctx context.Context, s *Outbox, b *planning.Batch) error {
	if len(b.Plans) == 0 {
		return s.Mail.CheckWrite()
	}
	for _, group := range op.groups(b) {
		if err := planning.CheckPlans(group); err != nil {
			return err
		}
		if err := s.checkUnlocked(ctx, group); err != nil {
			return err
		}
		if err := s.planner.Rehearse(ctx, group); err != nil {
			return err
		}
	}
	return nil
}
