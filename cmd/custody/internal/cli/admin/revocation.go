package admin

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const revocationHelp = `Of the links and QR codes that a revoked key made, those of pieces already sold to customers
keep working. All others end, such as those on stock labels. If somebody may misuse the key,
say --compromised: then all end, those on customers' certificates too. This cannot be changed later.`

// revocation holds the flags of a command that revokes keys.
type revocation struct {
	cmd         *cobra.Command
	compromised bool
	yes         bool
}

func (r *revocation) addFlags(cmd *cobra.Command) {
	r.cmd = cmd
	cmd.Flags().BoolVar(&r.compromised, "compromised", false, "somebody may misuse the old key: end all its links, on certificates too")
	cmd.Flags().BoolVarP(&r.yes, "yes", "y", false, "do not ask before revoking")
}

// confirm says which links will end, and returns the approval of a warning.
// On a terminal it asks whether the key is compromised, and then the question.
func (r *revocation) confirm(a *cli.App, warning fault.Code, question string) (approval enroll.Approval, err error) {
	asks := a.Interactive() && !r.yes
	if asks && !r.cmd.Flags().Changed("compromised") {
		r.compromised, err = a.Agrees(a.Context(), "Could somebody misuse the old key, such as a thief who knows its passphrase?\n"+
			"If so, the QR codes that it put on customers' certificates will stop working")
		if err != nil {
			return approval, err
		}
	}
	approval = enroll.Accept(warning)
	approval.Compromised = r.compromised
	reason := approval.RevokeReason(custodyv1.RevokeReason_REVOKE_REASON_LOST) // the other reasons end the same links
	fmt.Fprintln(a.Err, format.LinksEnded(&custodyv1.KeyRevoke{Reason: reason}))
	if asks {
		err = a.Confirm(question)
	}
	return approval, err
}
