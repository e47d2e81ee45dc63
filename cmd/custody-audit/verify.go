package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/cmd/internal/signatures"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// noWarnings ends the list of what a receipt or a checkpoint does not prove.
const noWarnings = "That nothing speaks against the goods. " + signatures.NoWarnings

// otherFiles is the advice for a file that this program does not check.
const otherFiles = "'custody verify' checks declarations and disclosures. This program checks evidence, receipts, checkpoints, bundles and summaries, " +
	"and 'custody-audit audit --summaries' computes the summaries of a declaration again."

// evidenceStart also matches evidence that was cut short or altered further on.
var evidenceStart = regexp.MustCompile(`^\s*\{\s*"format":\s*"` + evidence.Format + `"`)

// check verifies one file under the keys that are trusted.
type check func(anchor.Trust) (auditor.Printable, error)

func (a *app) verifyCommand() *cobra.Command {
	var policyPath, bundlePath, eventPath string
	cmd := &cobra.Command{
		Use:   "verify FILE [--genesis FILE]",
		Short: "Check evidence, a receipt, a checkpoint, a bundle or a summary",
		Long: `Check a file of evidence, and name whom it convicts. Or check the signatures of a
receipt (.tlog-proof), a checkpoint, a bundle or a summary. The exit code is 0 if the
file holds, 5 if it does not, and 1 if it was not checked. A --policy can demand witnesses.
No node is needed, unless the nodes' keys have changed since the genesis: then give
--node, which proves the changes, or a newer --bundle. Evidence of two histories
convicts only with either of them, because a node may have only followed a recovery.

This command shows no warnings about the goods, such as a theft or a recall.
'custody verify' shows them, and also checks declarations and disclosures.`,
		Args: arguments("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			check, err := chooseCheck(args[0], eventPath)
			if err != nil {
				return err
			}
			trust, err := a.trust(cmd.Context(), policyPath, bundlePath)
			if err != nil {
				return err
			}
			result, err := check(trust)
			if err != nil {
				return notProven(args[0], err, "Check that --genesis or --policy names this ledger's file. If the nodes' keys have changed since, give --node or --bundle too.")
			}
			return a.print(result)
		},
	}
	a.addGenesisFlag(cmd)
	a.addNodeFlags(cmd, "it is asked for the changes of keys")
	cmd.Flags().StringVar(&policyPath, "policy", "", "policy `file` of the ledger, instead of its genesis")
	cmd.Flags().StringVar(&bundlePath, "bundle", "", "bundle `file` of the ledger that shows how its keys changed")
	cmd.Flags().StringVar(&eventPath, "event", "", "for a receipt: `file` with the signed event, such as the event.pb of 'custody receipt --save'")
	cmd.MarkFlagsMutuallyExclusive("policy", "genesis", "profile")
	cmd.MarkFlagsMutuallyExclusive("bundle", "node")
	return cmd
}

// chooseCheck reads a file, and decides by its content how to check it. No error of chooseCheck is a verdict.
func chooseCheck(path, eventPath string) (check, error) {
	file, err := keyfile.ReadLimited(path, bundle.BytesMax)
	if err != nil { // a declaration is a folder, and its archive can be larger than any bundle
		return nil, &exit.Error{Code: exit.Local, Err: err, Hint: otherFiles}
	}
	text := keyfile.DecodeText(file)
	switch {
	case signatures.IsReceipt(text):
		return receiptCheck(text, eventPath)
	case eventPath != "":
		return nil, fmt.Errorf("--event is for a receipt, and %s is none", path)
	case bytes.HasPrefix(file, []byte(bundle.Magic)):
		return func(trust anchor.Trust) (auditor.Printable, error) { return signatures.VerifyBundle(file, trust) }, nil
	case signed.IsFile(file):
		return func(trust anchor.Trust) (auditor.Printable, error) { return signatures.VerifySummaries(file, trust) }, nil
	case evidenceStart.Match(text):
		return evidenceCheck(text), nil
	case signatures.IsCheckpoint(text):
		return checkpointCheck(text), nil
	}
	return nil, &exit.Error{Code: exit.Local, Err: fmt.Errorf("%s was not checked: it is no kind of file that this program knows", path), Hint: otherFiles}
}

func evidenceCheck(file []byte) check {
	return func(trust anchor.Trust) (auditor.Printable, error) {
		e, err := evidence.Parse(file)
		if err != nil {
			return nil, err
		}
		return auditor.JudgeEvidence(e, trust)
	}
}

func checkpointCheck(file []byte) check {
	return func(trust anchor.Trust) (auditor.Printable, error) {
		result, err := signatures.VerifyCheckpoint(file, trust)
		if err == nil {
			result.NotShown = append(result.NotShown, noWarnings)
		}
		return result, err
	}
}

func receiptCheck(file []byte, eventPath string) (check, error) {
	if eventPath == "" {
		return nil, errors.New("a receipt does not hold its event: name the event's file with --event")
	}
	event, entry, err := signatures.ReadEvent(eventPath)
	if err != nil {
		return nil, err
	}
	return func(trust anchor.Trust) (auditor.Printable, error) {
		result, err := signatures.VerifyReceipt(file, event, entry, trust)
		if err == nil {
			result.NotShown = append(result.NotShown, noWarnings)
		}
		return result, err
	}, nil
}

// notProven gives a failed check its exit code and its advice. The hint is for a failure without a known cause.
func notProven(what string, err error, hint string) error {
	code, verdict := exit.Tampered, "does not verify"
	switch {
	case errors.Is(err, evidence.ErrTrust):
		code, verdict, hint = exit.Local, "was not checked", "Give --genesis instead of --policy, or add --bundle."
	case errors.Is(err, bundle.ErrNotWitnessed):
		verdict, hint = "is not witnessed", "That is no sign of forgery, because the witness may have been down. Ask for a new file."
	case errors.Is(err, anchor.ErrOtherLedger):
		hint = "Get that ledger's genesis from an association that you trust, and not from the sender: anybody can found a ledger."
	case errors.Is(err, bundle.ErrOtherHistory), errors.Is(err, bundle.ErrLost):
		hint = "Do not rely on the file. Keep it, and tell the associations."
	}
	err = fmt.Errorf("%s %s: %w", what, verdict, err)
	return cmp.Or[error](exit.NewerRules(err), &exit.Error{Code: code, Err: err, Hint: hint})
}

// trust returns the keys of the genesis or the policy file, and the later ones that a bundle or a node proves.
func (a *app) trust(ctx context.Context, policyPath, bundlePath string) (anchor.Trust, error) {
	trust, err := a.firstTrust(policyPath)
	if err != nil {
		return trust, err
	}
	var changes []byte
	switch {
	case bundlePath != "":
		changes, err = keyfile.ReadLimited(bundlePath, bundle.BytesMax)
	case len(a.nodes) > 0:
		changes, err = a.askForChanges(ctx)
	default:
		return trust, nil
	}
	if err != nil {
		return trust, err
	}
	report, err := trust.Verify(changes)
	if err != nil {
		return trust, notProven("the proof of the changes of keys", err, "Get a bundle of this ledger from an association.")
	}
	if report.OfFile {
		return trust, fmt.Errorf("the policy in %s was never in force, so no change of keys follows from it; give --genesis instead", policyPath)
	}
	return trust.Extend(report)
}

func (a *app) firstTrust(policyPath string) (anchor.Trust, error) {
	local := anchor.Local{Now: time.Now, Members: func([]byte) []byte { return nil }}
	if policyPath != "" {
		return anchor.FromPolicyFile(policyPath, local)
	}
	file, genesis, err := a.Genesis()
	if err != nil {
		return anchor.Trust{}, err
	}
	return anchor.FromGenesis(file, genesis, local), nil
}

func (a *app) askForChanges(ctx context.Context) ([]byte, error) {
	c, err := a.ClientOf(a.nodes)
	if err != nil {
		return nil, err
	}
	file, _, err := c.PolicyBundle(ctx)
	return file, err
}
