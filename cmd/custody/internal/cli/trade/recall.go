package trade

import (
	"crypto/sha256"
	"encoding/hex"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/ledger"
)

// Recall is 'custody recall'.
func Recall(a *cli.App) *cobra.Command {
	var request oversight.Recall
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "recall [ITEM] --ground origin --second ASSOCIATION",
		Short: "Association: recall an item, a document or a producer, together with a second association",
		Long: `Recall an item, even one that was used up, a --document or a --producer. It needs rules
version 3. A recall only warns; to stop an item, use 'custody hold'.`,
		RunE: func(_ *cobra.Command, args []string) (err error) {
			if len(args) > 0 {
				if request.Item, err = a.Item(args[0]); err != nil {
					return err
				}
			}
			planner := func(s *shop.Service) cli.ItemlessPlanner[oversight.Recall] { return s.Oversight.PlanRecall }
			return cli.PerformPlan(a, &action, planner, request)
		},
	}
	document := func(text string) ([]byte, error) {
		sum, err := fileOrHash(a)(text)
		if !strings.EqualFold(text, hex.EncodeToString(sum)) {
			request.FileName = filepath.Base(text)
		}
		return sum, err
	}
	cli.Parsed(cmd, &request.DocumentSHA256, document, "document", "the document as a `file`, or its SHA-256")
	cmd.Flags().StringVar(&request.Producer, "producer", "", "the producer's `name`, as the records have it")
	cli.Choice(cmd, &request.Ground, "ground", "why")
	cli.Require(cmd, "ground")
	addSecondFlag(a, cmd, &action, &request.Second)
	cmd.AddCommand(caseListCommand(a, "list", office.Recalls, "recall", "Association: list the recalls in force"))
	cmd.AddCommand(dismissCommand(a, "lift", "Association: lift a recall, together with a second association"))
	return cli.Everyday(addYesFlag(a, cmd, &action))
}

// fileOrHash returns the parser of a flag that takes a file or its SHA-256.
func fileOrHash(a *cli.App) func(string) ([]byte, error) {
	return func(text string) ([]byte, error) {
		if sum, err := hex.DecodeString(text); err == nil && len(sum) == sha256.Size {
			return sum, nil
		}
		return a.HashFile(text)
	}
}

// Dismiss is 'custody dismiss'.
func Dismiss(a *cli.App) *cobra.Command {
	return dismissCommand(a, "dismiss", "Association: dismiss the warning that an event raised, together with a second association")
}

func dismissCommand(a *cli.App, verb, short string) *cobra.Command {
	var request oversight.Dismissal
	var action cli.Action
	cmd := &cobra.Command{
		Use:   verb + " EVENT [--item ITEM] --second ASSOCIATION",
		Short: short,
		RunE: cli.On(ledger.ParseEventID, func(_ *cobra.Command, event ledger.EventID, _ []string) error {
			request.Event = event
			planner := func(s *shop.Service) cli.ItemlessPlanner[oversight.Dismissal] { return s.Oversight.PlanDismissal }
			return cli.PerformPlan(a, &action, planner, request)
		}),
	}
	cli.Parsed(cmd, &request.Item, a.Item, "item", "the `item` that the event is about, if any")
	addSecondFlag(a, cmd, &action, &request.Second)
	return cli.Everyday(addYesFlag(a, cmd, &action))
}
