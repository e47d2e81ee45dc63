package shop

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// moveUpFields returns the choice that Fix a mistake gives a shop on its own under rules version 4, or else nil.
func (v *visit) moveUpFields() ([]site.Field, error) {
	canMoveUp, err := office.CanMoveUp(v.R.Context(), v.Account, v.Shop.Client)
	if err != nil || !canMoveUp {
		return nil, err
	}
	const label = "Move up to newer rules, so that I can fix every value"
	return []site.Field{{Name: "move-up", Label: label, Type: "button"}}, nil
}

// moveUp is a choice of Fix a mistake that goes with no other.
func moveUp(t *task, changed typedgoods.Values) error {
	if len(changed) > 0 {
		return fault.New(fault.Invalid, "move-up", "move up to the newer rules first, and change the values afterward")
	}
	if err := t.confirm("Move up now?", business.Warning{Code: planning.Irreversible, Message: office.MoveUpNotice}); err != nil {
		return err
	}
	if err := office.MoveUp(t.Ctx, t.Shop.Client); err != nil {
		return err
	}
	t.Text = "You can now fix every value. Choose Fix a mistake again."
	return nil
}
