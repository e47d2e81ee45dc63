// Command custodyd runs a node of the custody ledger.
package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	_ "golang.org/x/crypto/x509roots/fallback"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/bench"
	"github.com/custodyledger/custodyledger/cmd/internal/usage"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/version"
)

func main() { os.Exit(run(os.Args[1:])) }

// run gives the exit code: 0, or 1 after any error. An interrupt or SIGTERM
// asks the command to end well; a second one ends it at once.
func run(args []string) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop)
	root := rootCommand()
	root.SetArgs(args)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return 0
	}
	if !errors.Is(err, errReported) {
		fmt.Fprintf(os.Stderr, "custodyd: %v\n", err)
	}
	return 1
}

// errReported ends a command whose output has said already what is wrong.
var errReported = errors.New("reported")

//go:embed limits.txt
var limits string

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "custodyd",
		Short: "Run a node of the custody ledger",
		Long: `custodyd runs a node of the custody ledger: one member of a Raft cluster that replicates a
hash-chained log of signed events, and serves it to dealers and auditors over gRPC.

A pilot of one association:
                custodyd init pilot --host .. --country .. --agree-to-acme-terms

Founding a ledger with others, once:
  each member   custodyd init node --id .. --association .. --dir ..
                prints and deletes its recovery sheet, and gives its part.json to the others
  one of them   custodyd init genesis --name .. part-a.json part-b.json part-c.json
                and gives genesis.json to the others
  each member   custodyd init fingerprint genesis.json
                and reads the fingerprint to the others, by voice
  each member   custodyd init found --config custodyd.yaml
                custodyd run --config custodyd.yaml`,
		Version:       version.Text(),
		SilenceUsage:  true,
		SilenceErrors: true,
		Args:          cobra.NoArgs,
	}
	usage.Simplify(root)
	usage.AddLimits(root, limits)
	root.AddCommand(
		initCommand(),
		runCommand(),
		joinCommand(),
		rejoinCommand(),
		recoverCommand(),
		backupCommand(),
		restoreCommand(),
		eraseCommand(),
		readsCommand(),
		statusCommand(),
		stopWaitingCommand(),
		doctorCommand(),
		followerCommand(),
		demoCommand(),
		readDataCommand(), recomputeCommand(), selfKeptCommand(),
		bench.Command(),
	)
	return root
}

// configFlag adds --config to a command.
func configFlag(command *cobra.Command, path *string) {
	command.Flags().StringVarP(path, "config", "c", "", "configuration file of the node")
	command.MarkFlagRequired("config")
	command.MarkFlagFilename("config", "yaml")
}

// withConfig adds --config to a command, and has it run with that configuration.
func withConfig(command *cobra.Command, run func(*cobra.Command, config.Config, []string) error) *cobra.Command {
	var path string
	configFlag(command, &path)
	command.RunE = func(command *cobra.Command, args []string) error {
		config, err := config.Load(path)
		if err != nil {
			return err
		}
		return run(command, config, args)
	}
	return command
}

func checkOutput(output string) error {
	if output != "table" && output != "json" {
		return fmt.Errorf("-o %s: expected table or json", output)
	}
	return nil
}

func checkPositive(flag string, d time.Duration) error {
	if d <= 0 {
		return fmt.Errorf("--%s %v: expected a duration above 0, such as 5s", flag, d)
	}
	return nil
}

func printJSON(w io.Writer, value any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(value)
}
