package bench

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"
)

func growthCommand() *cobra.Command {
	var config GrowthConfig
	var entries uint64
	var out output
	cmd := &cobra.Command{
		Use:   "growth",
		Short: "Fill a ledger of three nodes and measure what grows with it",
		Long: `Found a ledger of made-up associations, run its three nodes on this machine with
fsync and TLS on, fill it with made-up trade, and measure at several sizes: appends,
CPU time, memory, disk, and the restart of a killed node. At the end compare it with an
empty ledger in turn, empty a node and let it catch up, audit everything, and delete it.

10,000,000 entries take an hour or more on two cores, and about 30 GB of disk. When the
budget is up or the disk nearly full, filling ends and the rest is measured with what
there is. No ledger that was there before is touched.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if entries == 0 || config.Rounds < 1 || config.Round <= 0 || config.Budget < 0 {
				return fmt.Errorf("--entries, --rounds and --round: expected more than nothing; --budget: 0 for none, or more")
			}
			config.Points = PointsTo(entries)
			config.Measured = func(r *Growth) error { return out.save(r, pages{"growth.md": r.page, "growth.svg": r.SVG}) }
			if err := config.complete(cmd); err != nil {
				return err
			}
			report, err := Grow(cmd.Context(), config)
			if err != nil {
				return err
			}
			return show(cmd, report)
		},
	}
	flags := cmd.Flags()
	flags.Uint64Var(&entries, "entries", 10_000_000, "how many entries to fill")
	flags.DurationVar(&config.Budget, "budget", 0, "end filling after this time and measure what there is; 0 for no end")
	flags.IntVar(&config.Rounds, "rounds", 3, "how often appends are measured at a size")
	flags.DurationVar(&config.Round, "round", 3*time.Second, "how long one measurement lasts")
	flags.StringVar(&config.Commit, "commit", "", "what the programs were built from, for the report (`name`); by default what they know themselves")
	flags.StringVar(&config.Dir, "dir", "", "found the ledgers in new folders of this `folder`; default: that for temporary files")
	flags.StringVar(&out.jsonPath, "json", "", "also write the figures as JSON to this `file`, anew at every size")
	flags.StringVar(&out.folder, "publish", "", "also write the tables and a plot to growth.md and growth.svg in this `folder`, anew at every size")
	return cmd
}
