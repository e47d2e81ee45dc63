package trade

import (
	"crypto/sha256"
	"encoding/hex"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/ledger"
)

// Recall is 'custody recall'.
func Recall(a *cli.App) *cobra.Command {
	var typed oversight.Recall
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "recall [ITEM] --ground origin --second ASSOCIATION",
		Short: "Association: recall an item, a document or a producer, together with a second association",
		Long: `Recall an item, even one that was used up, a --document or a --producer.
A recall only warns; to stop an item, use 'custody hold'.`,
		RunE: func(_ *cobra.Command, args []string) (err error) {
			if len(args) > 0 {
				if typed.Item, err = a.Item(args[0]); err != nil {
					return err
				}
			}
			return action.Record(a, request.Of(typed))
		},
	}
	document := func(text string) ([]byte, error) {
		sum, err := fileOrHash(a)(text)
		if !strings.EqualFold(text, hex.EncodeToString(sum)) {
			typed.FileName = filepath.Base(text)
		}
		return sum, err
	}
	cli.Parsed(cmd, &typed.DocumentSHA256, document, "document", "the document as a `file`, or its SHA-256")
	cmd.Flags().StringVar(&typed.Producer, "producer", "", "the producer's `name`, as the records have it")
	cli.Choice(cmd, &typed.Ground, "ground", "why")
	cli.Require(cmd, "ground")
	addSecondFlag(a, cmd, &action, &typed.Second)
	cmd.AddCommand(caseListCommand(a, "list", office.Recalls, "recall", "Association: list the recalls in force"))
	cmd.AddCommand(dismissCommand(a, "lift", "Association: lift a recall, together with a second association"))
	return addYesFlag(a, cmd, &action)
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
	var typed oversight.Dismissal
	var action cli.Action
	cmd := &cobra.Command{
		Use:   verb + " EVENT [--item ITEM] --second ASSOCIATION",
		Short: short,
		RunE: cli.On(ledger.ParseEventID, func(_ *cobra.Command, event ledger.EventID, _ []string) error {
			typed.Event = event
			return action.Record(a, request.Of(typed))
		}),
	}
	cli.Parsed(cmd, &typed.Item, a.Item, "item", "the `item` that the event is about, if any")
	addSecondFlag(a, cmd, &action, &typed.Second)
	return addYesFlag(a, cmd, &action)
}
