package main

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func (a *app) verifyCommand() *cobra.Command {
	var policyPath, bundlePath string
	cmd := &cobra.Command{
		Use:   "verify FILE --genesis FILE",
		Short: "Check a file of evidence, and name whom it convicts",
		Long: `Check a file of evidence that an audit, a witness or a node has kept. The exit code is 0
if the evidence holds. No node is needed, unless the nodes' keys have changed since
the genesis: then give --node, which proves the changes, or a newer --bundle.
'custody verify' checks the proofs of goods, such as declarations.`,
		Args: arguments("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			file, err := keyfile.ReadText(args[0], evidence.BytesMax)
			if err != nil {
				return err
			}
			trust, err := a.trust(cmd.Context(), policyPath, bundlePath)
			if err != nil {
				return err
			}
			e, err := evidence.Parse(file)
			if err != nil {
				return notProven(args[0], err, "Give a file that an audit, a witness or a node has kept as evidence. 'custody verify' checks other proofs.")
			}
			result, err := auditor.JudgeEvidence(e, trust)
			if err != nil {
				return notProven(args[0], err, "Check that --genesis names this ledger's file. If the nodes' keys have changed since, give --node or --bundle too.")
			}
			return a.print(result)
		},
	}
	a.addGenesisFlag(cmd)
	a.addNodeFlags(cmd, "it is asked for the changes of keys")
	cmd.Flags().StringVar(&policyPath, "policy", "", "policy `file` of the ledger, instead of its genesis")
	cmd.Flags().StringVar(&bundlePath, "bundle", "", "bundle `file` of the ledger that shows how its keys changed")
	cmd.MarkFlagsMutuallyExclusive("policy", "genesis")
	cmd.MarkFlagsMutuallyExclusive("bundle", "node")
	return cmd
}

func notProven(what string, err error, hint string) error {
	err = fmt.Errorf("%s does not verify: %w", what, err)
	return cmp.Or[error](exit.NewerRules(err), &exit.Error{Code: exit.Tampered, Err: err, Hint: hint})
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
