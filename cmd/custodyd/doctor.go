package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/doctor"
)

func doctorCommand() *cobra.Command {
	var configPath, output string
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "doctor",
		Short: "Check clock, disk, ports, peers, policy, backups, e-mail and the public site",
		Long: `Checks a node's files, its machine and its lines to the other nodes, and says what
to do about each finding. It suggests timeouts for the round trips that it measures.
Of a stopped node, it reads the ledger and the Raft log as a start would.

Run it as the node's user, while the node runs or not. The exit status is 1 if it
finds a problem, and 0 with warnings alone.`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			if err := errors.Join(checkOutput(output), checkPositive("timeout", timeout)); err != nil {
				return err
			}
			findings := doctor.Examine(command.Context(), configPath, timeout)
			if err := printFindings(command.OutOrStdout(), output, findings); err != nil {
				return err
			}
			if slices.ContainsFunc(findings, func(f doctor.Finding) bool { return f.Level == doctor.Problem }) {
				return errReported
			}
			return nil
		},
	}
	configFlag(command, &configPath)
	command.Flags().StringVarP(&output, "output", "o", "table", "table or json")
	command.Flags().DurationVar(&timeout, "timeout", 5*time.Second, "how long to wait for another node")
	return command
}

func printFindings(w io.Writer, output string, findings []doctor.Finding) error {
	if output == "json" {
		return printJSON(w, findings)
	}
	for _, f := range findings {
		if _, err := fmt.Fprintf(w, "%-7s  %-11s  %s\n", f.Level, f.Check, f.Text); err != nil {
			return err
		}
	}
	return nil
}
