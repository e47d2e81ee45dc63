package trade

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
)

// offerMoveUp offers rules version 5 to a shop on its own, if its older rules limit the fix of an item.
// Moving up is permanent, so --yes does not answer the question, and a script gets only a hint.
func offerMoveUp(a *cli.App, action *cli.Action, item string) error {
	if !a.IsSelfKept() || a.Output == "json" {
		return nil
	}
	s, err := a.Shop()
	if err != nil {
		return err
	}
	if canMoveUp, err := office.CanMoveUp(a.Context(), &a.Account, s.Client); err != nil || !canMoveUp {
		return err
	}
	if s, err = a.SyncedShop(); err != nil {
		return err
	}
	target, err := action.Target(a, item, action.Prefer...)
	if err != nil {
		return err
	}
	fixable, err := s.Registry.Fixable(a.Context(), target, 0)
	if err != nil || fixable.Limit == "" {
		return err
	}

	if !a.Interactive() || action.Yes || a.DryRun {
		fmt.Fprintln(a.Err, "To fix any value of these goods, first move up to newer rules with 'custody gov activate'.")
		return nil
	}
	fmt.Fprintln(a.Err, "Your present rules can fix only some values of these goods.", office.MoveUpNotice)
	if agrees, err := a.Agrees(a.Context(), "Move up now?"); err != nil || !agrees {
		return err
	}
	return office.MoveUp(a.Context(), s.Client)
}
