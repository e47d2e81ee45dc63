package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

func addStateFlags(cmd *cobra.Command, options *auditor.Options) {
	cmd.Flags().StringVar(&options.State, "state", "", "`file` that keeps what was verified, so that the next audit goes on from there")
	cmd.Flags().StringVar(&options.Evidence, "evidence", "", "`folder` for evidence of what is found; default: audits/evidence in the settings folder")
}

func (a *app) auditCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "audit [--genesis FILE] [--state FILE] [--summaries FILE] [--data DIR]",
		Short: "Verify every signature, rule and hash of the ledger once",
		Long: `Verify every signature, rule and hash of the ledger, and compare the result with the
checkpoints that the associations signed. Several sources must hold the same ledger.
An audit of nodes keeps its newest checkpoint in your settings folder, and the next one
refuses a ledger that contradicts it. With --state, the audit uses that file instead,
goes on where the last one ended, and also refuses a ledger that is shorter.
One node that admits you is enough. Of the other nodes, the checkpoints are compared.

--summaries computes signed summaries again, and names the signers of a false one.
--data reads a node's backup, or the data folder of a stopped node. Both flags start
custodyd, which must be in the same folder as this program or on the PATH.`,
		Args: arguments(),
	}
	var options auditor.Options
	where := a.addSourceFlags(cmd)
	addStateFlags(cmd, &options)
	cmd.Flags().StringVar(&options.PolicyPath, "policy", "", "policy `file` that the ledger must also hold under")
	cmd.Flags().StringArrayVar(&options.Summaries, "summaries", nil, "`file` or declaration with signed summaries to check; may be repeated")
	cmd.Flags().StringArrayVar(&a.dataFolders, "data", nil, "`folder` of a backup, or of a node that is not running; may be repeated")
	cmd.MarkFlagsMutuallyExclusive("summaries", "state")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		options.Where = where()
		if a.profileName == "" {
			a.genesisPath = cmp.Or(a.genesisPath, options.GenesisUnderPolicy())
		}
		return auditor.Run(cmd.Context(), a.program(), options)
	}
	return cmd
}

func (a *app) watchCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "watch [--genesis FILE] --state FILE [--witness NAME]",
		Short: "Audit new entries every second, raise alarms, and act as a witness",
		Long: `Audit new entries every second, print each new final checkpoint, and raise alarms.
The first finding ends the watch with exit code 5, and is repeated at every start.
With --witness, the watch also cosigns the nodes' checkpoints, and only one history.`,
		Args: arguments(),
	}
	options := auditor.Options{Watch: true}
	where := a.addSourceFlags(cmd)
	addStateFlags(cmd, &options)
	options.Alarms.AddFlags(cmd, "")
	cmd.Flags().StringVar(&options.Witness.Name, "witness", "", "cosign checkpoints under this `name`, such as audit.example.org; the first start makes the key")
	cmd.Flags().StringVar(&options.Witness.Listen, "witness-listen", ":7424", "`address` at which the nodes reach the witness")
	giveUp := cmd.Flags().String("witness-give-up", "", "consent to give up the cosigned checkpoint with this `root`, as the witness has printed it")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := options.Alarms.Check(); err != nil {
			return usageError(cmd, err)
		}
		if err := readWitnessFlags(cmd, &options, *giveUp); err != nil {
			return usageError(cmd, err)
		}
		options.Where = where()
		a.detachOutput()
		return auditor.Run(cmd.Context(), a.program(), options)
	}
	return cmd
}

func readWitnessFlags(cmd *cobra.Command, options *auditor.Options, giveUp string) (err error) {
	isWitness := options.Witness.Name != ""
	switch {
	case !isWitness && slices.ContainsFunc([]string{"witness", "witness-listen", "witness-give-up"}, cmd.Flags().Changed):
		return errors.New("a witness needs a name: give --witness with a domain of yours, such as audit.example.org")
	case isWitness && options.State == "":
		return errors.New("--witness needs --state, because a witness must remember what it has cosigned")
	case giveUp != "":
		if options.Witness.GiveUp, err = merkle.ParseHash(giveUp); err != nil {
			return fmt.Errorf("--witness-give-up %.80q: expected the 64 hexadecimal digits that the witness has printed", giveUp)
		}
	}
	return nil
}

func (a *app) exportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "export DIR [--genesis FILE]",
		Short: "Copy the final ledger into a folder, or extend that copy",
		Long: `Write everything up to the last final checkpoint as files, which 'audit --dir' verifies
without a node. A folder that was exported before is checked and extended. The entries
hold every member's trade, so only you can read the folder.`,
		Args: arguments("DIR"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return auditor.ExportNodes(cmd.Context(), a.program(), a.nodes, args[0])
		},
	}
	a.addFlags(cmd)
	return cmd
}
