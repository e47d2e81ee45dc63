package cli

import (
	"fmt"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ConfirmRole is called before an association grants a role. For an auditor it says what the
// role reveals and, on a terminal, asks.
func (a *App) ConfirmRole(role custodyv1.Role) error {
	if role != custodyv1.Role_ROLE_AUDITOR {
		return nil
	}
	fmt.Fprintln(a.Err, "Attention: an auditor can read and export all trade at your node, that of other associations' dealers too.")
	if !a.Interactive() {
		return nil
	}
	return a.Confirm("Has your association appointed this auditor?")
}
