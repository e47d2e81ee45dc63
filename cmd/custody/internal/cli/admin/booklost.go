package admin

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/node/client"
)

const lossDigits = 8

type lossReport struct {
	Recorded []string      `json:"recorded,omitempty"`
	Lost     []dealer.Loss `json:"lost"`
}

func (r *lossReport) Text(w io.Writer) {
	for _, text := range r.Recorded {
		fmt.Fprintln(w, text)
	}
	if len(r.Lost) == 0 {
		fmt.Fprintln(w, "Your book knows of no entry that the ledger has lost.")
		return
	}
	for _, l := range r.Lost {
		fmt.Fprintf(w, "%.*s  %s\n", lossDigits, l.Event, words.Join(" ", l.Text+".", l.Needs))
	}
	fmt.Fprintln(w, "'custody book lost --record' records them again. 'custody book lost --dismiss ID' drops one that no longer holds.")
}

func bookLostCommand(a *cli.App) *cobra.Command {
	var record, dismiss, yes bool
	cmd := &cobra.Command{
		Use:   "lost [ID...]",
		Short: "List your entries that a recovery of the ledger lost, and record them again",
		RunE: cli.With(a.OwnShop, func(cmd *cobra.Command, s *dealer.Service, ids []string) error {
			if _, err := a.SyncedShop(); err != nil && !dealer.IsKeyLost(err) {
				return err
			}
			if dealer.IsKeyLost(a.AfterOutput) { // it is the first line of the list
				a.AfterOutput = nil
			}
			chosen, err := chooseLosses(s, ids)
			switch {
			case err != nil:
				return err
			case dismiss && len(ids) == 0:
				return cli.Usage(cmd, "--dismiss: name the entries, as 'custody book lost' lists them")
			case record && !yes && !a.Interactive() && len(chosen) > 0:
				return errors.New("nothing was recorded; check the list of 'custody book lost', then say --yes")
			}
			report, waits := &lossReport{}, map[string]string{}
			for i := 0; i < len(chosen); i++ {
				l := chosen[i]
				wasLockedOut := s.Mail.KeyLog().LockedOut()
				if dismiss {
					err = s.DismissLoss(l.Event)
				} else if record && l.Needs == "" {
					err = recordAgain(a, s, l, yes, report)
				}
				if record && err == nil && wasLockedOut && !s.Mail.KeyLog().LockedOut() {
					var rest []dealer.Loss // which the node shows only to a key that it knows
					if rest, err = s.FindLosses(a.Context()); len(ids) == 0 {
						chosen = append(chosen[:i+1], rest...)
					}
				}
				if fault.CodeOf(err) == dealer.LossWaits || errors.Is(err, client.ErrRefused) {
					waits[l.Event.String()], err = "Not recorded: "+err.Error(), nil
					a.AfterOutput = errors.New("some entries were not recorded again")
				}
				if err != nil {
					a.AfterOutput = err
					break
				}
			}
			if report.Lost, err = s.Losses(); report.Lost == nil {
				report.Lost = []dealer.Loss{}
			}
			for i, l := range report.Lost {
				report.Lost[i].Needs += waits[l.Event.String()]
			}
			return a.Show(report, err)
		}),
	}
	cmd.Flags().BoolVar(&record, "record", false, "record the named entries again, or all, asking for each")
	cmd.Flags().BoolVar(&dismiss, "dismiss", false, "stop listing the named entries")
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask")
	cmd.MarkFlagsMutuallyExclusive("record", "dismiss")
	return cli.Everyday(cmd)
}

// chooseLosses returns the named losses, or all, in the order in which to record them.
func chooseLosses(s *dealer.Service, ids []string) ([]dealer.Loss, error) {
	all, err := s.Losses()
	if err != nil || len(ids) == 0 {
		return all, err
	}
	names := func(id string, l dealer.Loss) bool {
		return len(id) >= lossDigits && strings.HasPrefix(l.Event.String(), id)
	}
	for _, id := range ids {
		if !slices.ContainsFunc(all, func(l dealer.Loss) bool { return names(id, l) }) {
			return nil, fmt.Errorf("%.70q is not one of the ids that 'custody book lost' lists", id)
		}
	}
	return slices.DeleteFunc(all, func(l dealer.Loss) bool {
		return !slices.ContainsFunc(ids, func(id string) bool { return names(id, l) })
	}), nil
}

func recordAgain(a *cli.App, s *dealer.Service, l dealer.Loss, yes bool, report *lossReport) error {
	plan, err := s.PlanAgain(a.Context(), l.Event)
	if err != nil {
		return err
	}
	for _, w := range plan.Warnings {
		if !w.Routine || !yes {
			fmt.Fprintln(a.Err, w.Message)
		}
	}
	if !yes {
		if agreed, err := a.Agrees(a.Context(), plan.Question); !agreed {
			return err
		}
	}
	results, err := s.Commit(a.Context(), dealer.Approval{Accepted: dealer.WarningCodes(plan)}, plan)
	if err == nil {
		report.Recorded = append(report.Recorded, results[0].Text)
	}
	return err
}
