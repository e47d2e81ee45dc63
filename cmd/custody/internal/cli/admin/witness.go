package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/node/client"
)

// Witness is 'custody witness'.
func Witness(a *cli.App) *cobra.Command {
	return cli.Group("witness", "Demand an auditor's signature before anything counts as final",
		&cobra.Command{
			Use:   "demand KEY",
			Short: "Count a receipt as final only if this witness has signed it too",
			Long: `Count a receipt as final only if this witness has signed it too. You are then warned
if a dishonest association shows you one history, and other dealers a different one.

KEY is the line that the auditor publishes. Take it from the auditor, and not from an
association or an invitation. The demand holds for this ledger on this computer, until you
remove it. While the witness is down, sales go on, but acceptances and --wait final end
with "recorded, not final yet".`,
			RunE: cli.With(a.Demand, func(cmd *cobra.Command, demand account.Demand, args []string) error {
				given, err := account.ParseWitnesses(args[0])
				if err != nil {
					return err
				}
				if len(given) != 1 {
					return cli.Usage(cmd, "KEY: expected the key of one witness")
				}
				all, err := demand.Witnesses.With(given[0])
				if err != nil {
					return err
				}
				if len(all) > len(demand.Witnesses) {
					demand = account.Demand{Witnesses: all}
				}
				return changeWitnesses(cmd.Context(), a, demand)
			}),
		},
		&cobra.Command{
			Use:   "quorum NUMBER|all",
			Short: "Say how many of the witnesses that you demand must sign",
			Long: `Say how many of the witnesses that you demand must sign, so that one can be down. The
number must be more than half of them, or two histories could each find enough. After you
add or remove a witness, all must sign again.`,
			RunE: cli.With(a.Demand, func(cmd *cobra.Command, demand account.Demand, args []string) (err error) {
				if demand.Quorum, err = account.ParseQuorum(args[0]); err != nil {
					return err
				}
				return changeWitnesses(cmd.Context(), a, demand)
			}),
		},
		&cobra.Command{
			Use:   "list",
			Short: "List the witnesses that you demand, and whether they sign",
			RunE: cli.With(a.Demand, func(cmd *cobra.Command, demand account.Demand, _ []string) error {
				return showWitnesses(cmd.Context(), a, demand)
			}),
		},
		&cobra.Command{
			Use:   "remove NAME",
			Short: "Stop demanding a witness",
			RunE: cli.With(a.Demand, func(cmd *cobra.Command, demand account.Demand, args []string) error {
				all := demand.Witnesses
				at := slices.IndexFunc(all, func(key checkpoint.Key) bool { return key.Name == args[0] || key.String() == args[0] })
				if at < 0 {
					return fault.New(account.BadWitness, "", "you demand no witness named %.60q; 'custody witness list' shows the names", args[0])
				}
				return changeWitnesses(cmd.Context(), a, account.Demand{Witnesses: slices.Delete(all, at, at+1)})
			}),
		},
	)
}

func changeWitnesses(ctx context.Context, a *cli.App, demand account.Demand) error {
	if err := a.SetDemand(demand); err != nil {
		return err
	}
	return showWitnesses(ctx, a, demand)
}

type witnessesResult struct {
	Witnesses []demandedWitness `json:"witnesses"`
	Quorum    int               `json:"quorum,omitempty"` // left out if all must sign
	missing   account.Witnesses // nil if the demand is met
}

type demandedWitness struct {
	Name string `json:"name"`
	Key  string `json:"key"`
	// Cosigned reports whether a node's newest final checkpoint has the witness's signature. It is left out if no node answered.
	Cosigned *bool `json:"cosigned,omitempty"`
}

// showWitnesses also works while no node answers, because the demand is a setting of this computer.
func showWitnesses(ctx context.Context, a *cli.App, demand account.Demand) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	missing, isMet, err := demand.Check(ctx, c)
	if errors.Is(err, client.ErrTampered) {
		return err
	}
	result := witnessesResult{Witnesses: []demandedWitness{}, Quorum: demand.Quorum}
	for _, key := range demand.Witnesses {
		w := demandedWitness{Name: key.Name, Key: key.String()}
		if err == nil {
			w.Cosigned = new(!slices.Contains(missing, key))
		}
		result.Witnesses = append(result.Witnesses, w)
	}
	if err == nil && !isMet {
		result.missing = missing
	}
	if isMet && len(demand.Witnesses) > 0 {
		// A sync stores that the receipts so far are witnessed. That cannot be proved while a witness is down.
		if err := a.SyncIfOwnShop(); err != nil {
			a.Warn(fmt.Errorf("this computer has not stored which of your receipts are witnessed: %w", err))
		}
	}
	return a.Print(result)
}

func (r witnessesResult) Text(w io.Writer) {
	if len(r.Witnesses) == 0 {
		fmt.Fprintln(w, "You demand no witness. A receipt is final once enough associations have signed it.")
	}
	for _, witness := range r.Witnesses {
		fmt.Fprintf(w, "You demand the witness %s.\n  key  %s\n", witness.Name, witness.Key)
		switch {
		case witness.Cosigned == nil:
			fmt.Fprintln(w, "  No node answers, so it is not known whether this witness signs.")
		case *witness.Cosigned:
			fmt.Fprintln(w, "  It has signed the ledger's newest checkpoint.")
		case len(r.missing) == 0:
			fmt.Fprintln(w, "  It has not signed the ledger's newest checkpoint, but enough others have.")
		}
	}
	if r.Quorum > 0 {
		fmt.Fprintf(w, "%d of these witnesses must sign.\n", r.Quorum)
	} else if len(r.Witnesses) > 1 {
		fmt.Fprintln(w, "All of these witnesses must sign; 'custody witness quorum' changes that.")
	}
	if len(r.missing) > 0 {
		fmt.Fprintln(w, "Attention:", r.missing.NotWitnessedText())
	}
}
