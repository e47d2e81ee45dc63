package trade

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Accredit is 'custody accredit'.
func Accredit(a *cli.App) *cobra.Command {
	var typed oversight.Accreditation
	var action cli.Action
	cmd := &cobra.Command{
		Use:   `accredit PARTY --name "Example Lab" --kinds grading-report --second ASSOCIATION`,
		Short: "Association: give a laboratory, mine or refiner a public name as an issuer of documents",
		Long: `Give a party a public name, and the standing of an issuer of some kinds of documents.
It adds to an earlier accreditation. The party and a second
association find the draft in 'custody inbox', and sign it with 'custody countersign'.`,
		RunE: cli.On(a.Party, func(_ *cobra.Command, party ledger.PartyID, _ []string) error {
			typed.Party = party
			return action.Record(a, request.Of(typed))
		}),
	}
	cmd.Flags().StringVar(&typed.Name, "name", "", "the `name` on its documents")
	cli.Parsed(cmd, &typed.Kinds, documentKinds, "kinds", "`kinds` of documents as for 'custody attest', with commas between")
	cli.Require(cmd, "name", "kinds")
	addSecondFlag(a, cmd, &action, &typed.Second)
	cmd.AddCommand(a.MemberList("Association: list the accreditations in force", &office.MemberQuery{Accredited: true}))
	cmd.AddCommand(accreditRevokeCommand(a))
	return addYesFlag(a, cmd, &action)
}

func documentKinds(text string) (kinds []custodyv1.DocumentKind, err error) {
	for word := range strings.SplitSeq(text, ",") {
		kind, err := words.Parse[custodyv1.DocumentKind](strings.TrimSpace(word))
		if err != nil {
			return nil, err
		}
		kinds = append(kinds, kind)
	}
	return kinds, nil
}

func accreditRevokeCommand(a *cli.App) *cobra.Command {
	var typed oversight.AccreditationEnd
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "revoke [PARTY] [--for-cause]",
		Short: "End your own accreditation, or one that your association granted",
		RunE: func(_ *cobra.Command, args []string) (err error) {
			if typed.Party, err = a.PartyOf(args); err != nil {
				return err
			}
			return action.Record(a, request.Of(typed))
		},
	}
	cmd.Flags().BoolVar(&typed.ForCause, "for-cause", false, "association: its earlier documents are in doubt too")
	return addYesFlag(a, cmd, &action)
}
