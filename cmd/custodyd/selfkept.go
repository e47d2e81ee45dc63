package main

import (
	"context"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/alone"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/store"
)

// selfKeptCommand has the steps that custody runs for a shop on its own. Each writes one outcome to standard output.
func selfKeptCommand() *cobra.Command {
	command := &cobra.Command{Use: "self-kept", Short: "Keep one shop's ledger; custody starts this", Hidden: true}
	add := func(use string, run func(ctx context.Context, d ownnode.Dir, args []string, ready func()) error) {
		command.AddCommand(&cobra.Command{
			Use:  use,
			Args: cobra.ExactArgs(strings.Count(use, " ")),
			RunE: func(command *cobra.Command, args []string) error {
				signal.Ignore(syscall.SIGPIPE) // the caller may end first
				var once sync.Once
				report := func(err error) { once.Do(func() { ownnode.WriteOutcome(command.OutOrStdout(), err) }) }
				err := run(command.Context(), ownnode.Dir(args[0]), args[1:], func() { report(nil) })
				report(err)
				return err
			},
		})
	}
	add("found DIR NAME COUNTRY KEY", func(_ context.Context, d ownnode.Dir, args []string, _ func()) error {
		governance, err := ledger.ParseKeyText(args[2])
		if err != nil {
			return err
		}
		return alone.Found(d, args[0], args[1], governance)
	})
	add("restore DIR", func(ctx context.Context, d ownnode.Dir, _ []string, _ func()) error { return alone.Restore(ctx, d) })
	add("check-time DIR", func(_ context.Context, d ownnode.Dir, _ []string, _ func()) error { return alone.CheckSnapshotTime(d) })
	add("run DIR", func(ctx context.Context, d ownnode.Dir, _ []string, ready func()) error {
		relaxTimers()
		go ownnode.TrimMemory(ctx)
		return alone.Server{Dir: d, Idle: time.Minute, Clock: time.Now, DiskSpace: store.DiskSpace}.Run(ctx, ready)
	})
	return command
}
