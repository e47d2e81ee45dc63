package bench

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"
)

// Command is 'custodyd bench'.
func Command() *cobra.Command {
	var config Config
	var out output
	var quick bool
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Measure a ledger of three nodes on this machine",
		Long: `Found a ledger of made-up associations, run its three nodes on this machine with
fsync and TLS on, measure appends, reads, an audit, overload and the death of the
leader, and delete it. No ledger that was there before is touched. With --etcd,
three nodes of etcd run beside them and are loaded in turn.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if quick {
				shorten(&config, cmd.Flags().Changed)
			}
			if config.Rounds < 1 || config.Round <= 0 || config.Kills < 0 {
				return fmt.Errorf("--rounds and --round: expected more than nothing; --kills: expected 0 or more")
			}
			slices.Sort(config.Clients)
			config.Clients = slices.Compact(config.Clients)
			if len(config.Clients) == 0 || config.Clients[0] < 1 || config.Clients[len(config.Clients)-1] > clientsMax {
				return fmt.Errorf("--clients: expected numbers from 1 to %d", clientsMax)
			}
			if err := config.complete(cmd); err != nil {
				return err
			}
			report, err := Run(cmd.Context(), config)
			if err != nil {
				return err
			}
			return errors.Join(out.save(report, pages{"bench.md": report.page, "headlines.md": report.headlinePage, "bench.svg": report.plot}), show(cmd, report))
		},
	}
	flags := cmd.Flags()
	flags.IntSliceVar(&config.Clients, "clients", []int{1, 64, 256, 1000}, "numbers of concurrent clients")
	flags.IntVar(&config.Rounds, "rounds", 5, "how often everything is measured, in turn")
	flags.DurationVar(&config.Round, "round", 2*time.Second, "how long one measurement lasts")
	flags.IntVar(&config.Kills, "kills", 10, "how often the leader is killed")
	flags.StringVar(&config.Only, "only", "", "measure only the loads with this in their names ('a|b' for either), and neither overload nor kills (`text`)")
	flags.BoolVar(&quick, "quick", false, "a short form that shows that everything runs, not how fast")
	flags.StringVar(&config.Etcd, "etcd", "", "also measure etcd, in turn, by this program of scripts/etcd (`file`)")
	flags.BoolVar(&config.Logins, "logins", false, "also measure what login certificates cost: every load with and without, in turn")
	flags.StringVar(&config.Commit, "commit", "", "what the programs were built from, for the report (`name`); by default what they know themselves")
	flags.StringVar(&config.Profiles, "profiles", "", "also write each node's CPU profile of each round to this `folder`")
	flags.StringVar(&out.jsonPath, "json", "", "also write the figures as JSON to this `file`")
	flags.StringVar(&out.folder, "publish", "", "also write the tables to bench.md and headlines.md, and a plot to bench.svg, in this `folder`")
	cmd.PersistentFlags().StringP("output", "o", "text", "text or json")
	cmd.AddCommand(growthCommand())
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

// complete adds what no flag says: the nodes run this very program.
func (c *Config) complete(cmd *cobra.Command) (err error) {
	if format := cmd.Flag("output").Value.String(); format != "text" && format != "json" {
		return fmt.Errorf("--output %q: expected text or json", format)
	}
	c.Step = func(step string) { cmd.PrintErrln(step) }
	if c.Program, err = os.Executable(); err == nil && c.Etcd != "" {
		c.Etcd, err = filepath.Abs(c.Etcd) // it runs in a folder of its own
	}
	return err
}

// output says where results go besides the screen.
type output struct{ jsonPath, folder string }

// pages write the files that are published, by name.
type pages map[string]func(io.Writer) error

func (o output) save(report any, published pages) (err error) {
	write := func(path string, content func(io.Writer) error) {
		var b bytes.Buffer
		err = errors.Join(err, content(&b), os.WriteFile(path, b.Bytes(), 0o666))
	}
	if o.jsonPath != "" {
		write(o.jsonPath, func(w io.Writer) error { return writeJSON(w, report) })
	}
	for name, content := range published {
		if o.folder != "" {
			write(filepath.Join(o.folder, name), content)
		}
	}
	return err
}

func show(cmd *cobra.Command, report interface{ Text(io.Writer) }) error {
	if cmd.Flag("output").Value.String() == "json" {
		return writeJSON(cmd.OutOrStdout(), report)
	}
	report.Text(cmd.OutOrStdout())
	return nil
}

func writeJSON(w io.Writer, value any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(value)
}
