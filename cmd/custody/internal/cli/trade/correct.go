package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Correct is 'custody correct'.
func Correct(a *cli.App) *cobra.Command {
	var action cli.Action
	request := dealer.Correction{Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA}
	cmd := &cobra.Command{
		Use:   `correct ITEM --is "colour=F report=GIA:2141438167" --origin 1=BW/RU`,
		Short: "Correct what you registered; the registration stays readable",
		Long: `Correct what you registered. What you give replaces what was there. An origin can
only be corrected to less certain: more possible countries, or unknown. Where
somebody else holds the item by now, that party countersigns (--draft).`,
		RunE: func(_ *cobra.Command, args []string) error {
			request.WithHolder = action.Draft != ""
			return cli.Perform(a, &action, args[0], (*dealer.Service).PlanCorrection, request,
				"What was registered of item %s is corrected.")
		},
	}
	f := cmd.Flags()
	f.StringVar(&request.Is, "is", "", "a `line` of description and outside ids, as for 'custody transform --out'")
	f.StringVar(&request.ProcessedIn, "processed-in", "", "country where it was processed")
	f.StringVar(&request.CustomsOrigin, "customs-origin", "", "country of origin in the eyes of customs")
	f.StringVar(&request.ExportedFrom, "exported-from", "", "country it was exported from")
	f.StringVar(&request.HSCode, "hs", "", "customs code of six digits")
	f.StringArrayVar(&request.Origins, "origin", nil, "`N=COUNTRIES` or N=unknown of origin component N, from 1")
	cli.Choice(cmd, &request.Reason, "reason", "why")
	action.AddDraftFlags(cmd)
	action.Add(cmd)
	return action.AddRequestFlags(a, cmd)
}
