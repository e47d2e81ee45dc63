package enroll

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Admits reports whether an invitation for one role admits a party that asks for another.
// An invitation without a role admits anybody but an auditor, who reads the trade of all members.
func Admits(invited, asked custodyv1.Role) bool {
	if invited == custodyv1.Role_ROLE_UNSPECIFIED {
		return asked != custodyv1.Role_ROLE_AUDITOR
	}
	return asked == invited
}

// RoleWarnings returns what an association must accept before it grants a role.
func RoleWarnings(role custodyv1.Role) []business.Warning {
	if role != custodyv1.Role_ROLE_AUDITOR {
		return nil
	}
	return []business.Warning{{
		Code:    AuditorRole,
		Message: "an auditor can read and export all trade at your node, that of other associations' dealers too.",
	}}
}

// checkRoleExists refuses a role that the ledger's rules do not have yet.
func checkRoleExists(ctx context.Context, a *account.Account, role custodyv1.Role) error {
	if role != custodyv1.Role_ROLE_AUDITOR {
		return nil
	}
	return a.NeedVersion2(ctx, "the role auditor")
}

// checkRole refuses a request for a role that its invitation does not admit.
func (r *application) checkRole() error {
	if role := r.request.Admit.Role; !Admits(r.Role, role) {
		return fault.New(RoleNotAdmitted, "",
			"request %d asks for the role %s, which its invitation was not for; refuse it, and invite again for that role if you agree",
			r.Number, words.Of(role)).With("role", words.Of(role))
	}
	return nil
}

// checkExpectedRole compares a request with the role that the clerk expects, if any.
func checkExpectedRole(expected, asked custodyv1.Role) error {
	if expected != custodyv1.Role_ROLE_UNSPECIFIED && expected != asked {
		return fault.New(RoleDiffers, "", "this request is for the role %s, not %s; ask for a new request", words.Of(asked), words.Of(expected))
	}
	return nil
}
