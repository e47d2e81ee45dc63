package cli

import (
	"context"
	"fmt"
	"os/exec"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
)

// This file starts custodyd for the work that needs a node's code, so that the
// program which every shop downloads does not carry it.

// command prepares a run of the custodyd beside this program, or else of the one on PATH.
func command(ctx context.Context, args ...string) (*exec.Cmd, error) {
	path, err := account.NodeProgram()
	if err != nil {
		return nil, err
	}
	return exec.CommandContext(ctx, path, args...), nil
}

// Bench is 'custody bench'.
func Bench(a *App) *cobra.Command {
	return &cobra.Command{
		Use:                "bench",
		Short:              "Measure a ledger of three nodes on this machine (starts custodyd)",
		DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			run, err := command(cmd.Context(), append([]string{"bench"}, withoutGlobalFlags(cmd, args)...)...)
			if err != nil {
				return err
			}
			run.Stdout, run.Stderr = a.Out, a.Err
			// The end of its input tells it to stop its nodes. A signal would be its second
			// after Ctrl-C, and end it before that.
			input, err := run.StdinPipe()
			if err != nil {
				return err
			}
			run.Args, run.Cancel = append(run.Args, "--until-end-of-input"), input.Close
			if err := run.Run(); err != nil {
				return fmt.Errorf("custodyd bench did not finish (%w); see its message above", err)
			}
			return nil
		},
	}
}

// withoutGlobalFlags drops the flags that every custody command accepts and a benchmark has no use for.
func withoutGlobalFlags(cmd *cobra.Command, args []string) (rest []string) {
	for i := 0; i < len(args); i++ {
		name, isFlag := strings.CutPrefix(args[i], "--")
		name, _, hasValue := strings.Cut(name, "=")
		flag := cmd.Root().PersistentFlags().Lookup(name)
		if !isFlag || flag == nil || name == "output" {
			rest = append(rest, args[i])
		} else if !hasValue && flag.NoOptDefVal == "" {
			i++
		}
	}
	return rest
}
