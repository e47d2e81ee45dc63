package audit

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// Absence is 'custody absence'.
func Absence(a *cli.App) *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "absence EVENT_ID",
		Short: "Make evidence that a promised event was not recorded",
		Long: `Make evidence that a promised event was not recorded.

When a write ends with an unknown outcome, the node may have promised that it will be
recorded or refused by a deadline. This computer keeps such promises. After the deadline,
this command has the associations sign that the event is not on the ledger, and writes
an evidence file for each promise. Give it to your association; 'custody verify' checks it.

The node that promised must answer for it: the rules may have refused the event, or the
leader may have dropped it.`,
		RunE: cli.On(ledger.ParseEventID, func(cmd *cobra.Command, event ledger.EventID, _ []string) error {
			found, err := brokenPromises(cmd.Context(), a, event)
			if err != nil {
				return err
			}
			result := &absenceResult{Event: event.String()}
			for _, e := range found {
				path, err := auditor.KeepEvidence(dir, e)
				if err != nil {
					return err
				}
				result.Files = append(result.Files, path)
			}
			return a.Print(result)
		}),
	}
	cmd.Flags().StringVar(&dir, "evidence", ".", "`folder` to write the evidence to")
	return cmd
}

type absenceResult struct {
	Event string   `json:"event"`
	Files []string `json:"evidence"`
}

func (r *absenceResult) Text(w io.Writer) {
	fmt.Fprintf(w, "Event %s was promised and is not on the ledger. Give this to your association:\n  %s\n", r.Event, strings.Join(r.Files, "\n  "))
}

// keptPromises gives those about an event, and the last of their deadlines.
func keptPromises(a *cli.App, event ledger.EventID) (promises []account.Promise, deadline uint64, err error) {
	folder, err := a.Home()
	if err == nil {
		promises, err = account.LoadPromises(folder, event)
	}
	if err == nil && len(promises) == 0 {
		err = fmt.Errorf("this computer has no promise about event %s; run this where the event was sent, or ask with 'custody receipt'", event)
	}
	for _, p := range promises {
		promise, damaged := ledger.ParsePromise(p.Payload)
		deadline, err = max(deadline, promise.Deadline), cmp.Or(err, damaged)
	}
	return promises, deadline, err
}

func brokenPromises(ctx context.Context, a *cli.App, event ledger.EventID) (found []*evidence.Evidence, err error) {
	promises, deadline, err := keptPromises(a, event)
	if err != nil {
		return nil, err
	}
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	if err := checkOverdue(ctx, c, event, deadline); err != nil {
		return nil, err
	}
	_, absence, err := c.Absent(ctx, event, deadline)
	if err != nil {
		return nil, err
	}
	var signatures []evidence.NodeSignature
	for _, s := range absence.Signatures {
		signatures = append(signatures, evidence.NodeSignature{Node: s.NodeId, Signature: s.Signature})
	}
	trust, err := provenPolicies(ctx, a, c)
	if err != nil {
		return nil, err
	}
	for _, p := range promises {
		e, err := evidence.BrokenPromise(trust, evidence.Signed(p), absence.Payload, signatures)
		if err != nil {
			return nil, err
		}
		found = append(found, e)
	}
	return found, nil
}

func checkOverdue(ctx context.Context, c *client.Client, event ledger.EventID, deadline uint64) error {
	state, err := c.ReceiptState(ctx, client.ReceiptQuery{Event: event})
	switch {
	case err != nil:
		return err
	case state.Receipt != nil:
		return &cli.ExitError{Code: cli.ExitRefused, Err: fmt.Errorf("the promise was kept: the event is entry %d", state.Receipt.Index), Hint: "'custody receipt' proves it."}
	case state.At.LedgerTime <= deadline:
		return &cli.ExitError{Code: cli.ExitRefused, Err: fmt.Errorf("the ledger has no entry later than the deadline, %s", telling.Moment(deadline)), Hint: "Try again when somebody has recorded something after it."}
	}
	return nil
}

// provenPolicies trusts the keys that nodes have ever had: a promise may be older than a change.
func provenPolicies(ctx context.Context, a *cli.App, c *client.Client) (*evidence.Trust, error) {
	genesis, _, err := a.Genesis()
	if err != nil {
		return nil, err
	}
	_, report, err := c.PolicyBundle(ctx)
	if err != nil {
		return nil, err
	}
	return anchor.EvidenceTrust(genesis, report)
}
