package enroll

import custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"

// Admits reports whether an invitation for one role admits a party that asks for another.
// An invitation without a role admits anybody but an auditor, who reads the trade of all members.
func Admits(invited, asked custodyv1.Role) bool {
	if invited == custodyv1.Role_ROLE_UNSPECIFIED {
		return asked != custodyv1.Role_ROLE_AUDITOR
	}
	return asked == invited
}
