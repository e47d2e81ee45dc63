package cli

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ConfirmRole is called before an association grants a role. It shows the role's warnings and, on a terminal, asks.
func (a *App) ConfirmRole(role custodyv1.Role) error {
	warnings := enroll.RoleWarnings(role)
	for _, w := range warnings {
		fmt.Fprintln(a.Err, "Attention:", w.Message)
	}
	if len(warnings) == 0 || !a.Interactive() {
		return nil
	}
	return a.Confirm("Has your association appointed this auditor?")
}
