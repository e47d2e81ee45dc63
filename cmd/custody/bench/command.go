package bench

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
)

// Command is 'custody bench'.
func Command(a *cli.App) *cobra.Command {
	var config Config
	var jsonPath, publish string
	var quick bool
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Measure a ledger of three nodes on this machine",
		Long: `Found a ledger of made-up associations, run its three nodes on this machine with
fsync and TLS on, measure appends, reads, an audit, overload and the death of the
leader, and delete it. No ledger that was there before is touched. The nodes run the
custodyd that lies beside this program. With --etcd, three nodes of etcd run beside
them and are loaded in turn.`,
		Args: cli.Arguments(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if quick {
				shorten(&config, cmd.Flags().Changed)
			}
			if config.Rounds < 1 || config.Round <= 0 || config.Kills < 0 {
				return cli.Usage(cmd, "--rounds and --round: expected more than nothing; --kills: expected 0 or more")
			}
			slices.Sort(config.Clients)
			config.Clients = slices.Compact(config.Clients)
			if len(config.Clients) == 0 || config.Clients[0] < 1 || config.Clients[len(config.Clients)-1] > clientsMax {
				return cli.Usage(cmd, "--clients: expected numbers from 1 to %d", clientsMax)
			}
			return runBench(cmd.Context(), a, config, jsonPath, publish)
		},
	}
	flags := cmd.Flags()
	flags.IntSliceVar(&config.Clients, "clients", []int{1, 64, 256, 1000}, "numbers of concurrent clients")
	flags.IntVar(&config.Rounds, "rounds", 5, "how often everything is measured, in turn")
	flags.DurationVar(&config.Round, "round", 2*time.Second, "how long one measurement lasts")
	flags.IntVar(&config.Kills, "kills", 10, "how often the leader is killed")
	flags.StringVar(&config.Only, "only", "", "measure only the loads with this in their names, and neither overload nor kills (`text`)")
	flags.BoolVar(&quick, "quick", false, "a short form that shows that everything runs, not how fast")
	flags.StringVar(&config.Etcd, "etcd", "", "also measure etcd, in turn, by this program of scripts/etcd (`file`)")
	flags.String("plain", "", "")
	flags.MarkDeprecated("plain", "it has no effect; go test -bench . ./ledger/sign measures signatures")
	flags.BoolVar(&config.Logins, "logins", false, "also measure what login certificates cost: every load with and without, in turn")
	flags.StringVar(&config.Commit, "commit", "", "what the programs were built from, for the report (`name`); by default what they know themselves")
	flags.StringVar(&jsonPath, "json", "", "also write the figures as JSON to this `file`")
	flags.StringVar(&publish, "publish", "", "also write the tables to bench.md in this `folder`")
	cmd.AddCommand(growthCommand(a))
	return cmd
}

// clientsMax bounds the clients of one load; overload has ten times as many.
const clientsMax = 5_000

// shorten sets what a quick run does where nothing else was asked for.
func shorten(config *Config, asked func(string) bool) {
	if !asked("clients") {
		config.Clients = []int{1, 8}
	}
	if !asked("rounds") {
		config.Rounds = 1
	}
	if !asked("round") {
		config.Round = 200 * time.Millisecond
	}
	if !asked("kills") {
		config.Kills = 1
	}
}

// nodeProgram gives the path of the custodyd beside this program.
func nodeProgram() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	path := filepath.Join(filepath.Dir(self), "custodyd")
	if _, err := os.Stat(path); err != nil {
		return "", fmt.Errorf("the nodes run the custodyd beside this program: %w; build it with make build", err)
	}
	return path, nil
}

func runBench(ctx context.Context, a *cli.App, config Config, jsonPath, publish string) error {
	var err error
	if config.Program, err = nodeProgram(); err != nil {
		return err
	}
	if config.Etcd != "" { // it runs in a folder of its own
		if config.Etcd, err = filepath.Abs(config.Etcd); err != nil {
			return err
		}
	}
	config.Step = func(step string) { fmt.Fprintln(a.Err, step) }
	report, err := Run(ctx, config)
	if err != nil {
		return err
	}
	if jsonPath != "" {
		if err := writeJSONFile(jsonPath, report); err != nil {
			return err
		}
	}
	if publish != "" {
		if err := writeFile(filepath.Join(publish, "bench.md"), report.page); err != nil {
			return err
		}
	}
	return a.Print(report)
}

func writeJSONFile(path string, value any) error {
	return writeFile(path, func(w io.Writer) error { return cli.WriteJSON(w, value) })
}
