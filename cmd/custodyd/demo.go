package main

import (
	"context"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo"
)

func demoCommand() *cobra.Command {
	var options demo.Options
	command := &cobra.Command{
		Use:   "demo",
		Short: "Play the whole story on three nodes of this machine",
		Long: `Starts a ledger of three made-up associations on this machine, and follows a
jeweler: a stock list, a supplier's answer, a correction, an invoice, its
declaration of origin, and a customer's check. Each step shows its custody commands.
The ledger then faces heavy trade, a crashed node, cheats and forgery. An auditor
witnesses it all, refuses a second history, and writes a report. index.html has
every act in detail.

At the end, two dealers' pages are open to click through, and the demo prints the
commands of a signed transfer. The file env in its folder sets up a shell for them.
Pages and nodes go on serving until Ctrl-C; with --exit they stop at the end. The
programs custody and custody-audit must lie beside this one. The exit status is 0 if every act held.`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			self, err := os.Executable()
			if err != nil {
				return err
			}
			options.Custodyd = self
			options.Custody = filepath.Join(filepath.Dir(self), "custody"+filepath.Ext(self))
			options.CustodyAudit = filepath.Join(filepath.Dir(self), "custody-audit"+filepath.Ext(self))
			options.Out = command.OutOrStdout()

			// The nodes and the watch outlive a closed terminal, so the demo must stop them.
			ctx := command.Context()
			if !signal.Ignored(syscall.SIGHUP) {
				var stop context.CancelFunc
				ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
				defer stop()
			}
			return demo.Run(ctx, options)
		},
	}
	flags := command.Flags()
	flags.StringVar(&options.Dir, "dir", "", "empty folder for everything that is written (default a new temporary one)")
	flags.BoolVar(&options.Replace, "replace", false, "if a demo that has stopped left the folder of --dir, delete everything in that folder first")
	flags.BoolVar(&options.Exit, "exit", false, "stop everything and exit after the last act")
	command.MarkFlagDirname("dir")
	return command
}
