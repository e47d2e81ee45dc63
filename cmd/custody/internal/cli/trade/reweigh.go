package trade

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// Reweigh is 'custody reweigh'.
func Reweigh(a *cli.App) *cobra.Command {
	var typed workshop.Weighing
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "reweigh ITEM --mass 1.01ct",
		Short: "Say what your scales show; what is known of the origin keeps its totals",
		RunE: func(_ *cobra.Command, args []string) error {
			var planned *planning.Plan
			action.Planned = func(plans []*planning.Plan) error {
				planned = plans[0]
				return nil
			}
			err := action.Perform(a, request.Of(typed), args[0], "Item %s is weighed again.")
			return explainGain(err, planned, typed)
		},
	}
	cli.Parsed(cmd, &typed.Mass, typedgoods.Weighed, "mass", "what the scales show, with its unit")
	cmd.Flags().Uint32Var(&typed.Count, "pieces", 0, "how many pieces were counted; default: as before")
	cli.Require(cmd, "mass")
	action.Add(cmd)
	return action.AddRequestFlags(a, cmd)
}

// explainGain rewords the refusal of a weight that is too high, since the ledger's own words speak of a loss.
// It returns any other error as it is.
func explainGain(err error, p *planning.Plan, w workshop.Weighing) error {
	refused, ok := errors.AsType[*client.Refused](err)
	if !ok || p == nil || refused.Reason != ledger.DifferenceTooLarge || !strings.HasSuffix(refused.Field, ".mass") {
		return err
	}
	if !w.IsGainFor(p) {
		return err
	}
	what := p.Goods.Title() + " weighs more than its record says, and scales do not add so much."
	reworded := *refused
	reworded.Message = what
	return &cli.ExitError{
		Code: cli.ExitCode(err), Err: business.NewRefusal(&reworded, fault.Invalid, what),
		Hint: "Weigh again. If the recorded weight is wrong, fix it with 'custody correct ITEM --set weight=WEIGHT'.",
	}
}
