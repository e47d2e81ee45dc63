package cli

import (
	"os"
	"time"

	"github.com/schollz/progressbar/v3"
	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
)

// Bar is a progress bar on a terminal, and nothing elsewhere.
type Bar struct{ shown *progressbar.ProgressBar }

// NewBar draws on standard error only, so that it never stands in a result.
func (a *App) NewBar(total uint64, what string) Bar {
	return a.newBar(total, what, progressbar.OptionShowIts())
}

func (a *App) newBar(total uint64, what string, times progressbar.Option) Bar {
	file, ok := a.Err.(*os.File)
	if !ok || a.Output == "json" || !term.IsTerminal(int(file.Fd())) {
		return Bar{}
	}
	return Bar{progressbar.NewOptions64(int64(total),
		progressbar.OptionSetWriter(file),
		progressbar.OptionSetDescription(what),
		progressbar.OptionSetWidth(30),
		progressbar.OptionShowCount(),
		times,
		progressbar.OptionThrottle(100*time.Millisecond),
		progressbar.OptionClearOnFinish(),
		progressbar.OptionFullWidth(),
	)}
}

// Set shows how much is done.
func (b Bar) Set(done uint64) {
	if b.shown != nil {
		_ = b.shown.Set64(int64(done)) // a terminal that went away is no reason to stop
	}
}

// Done takes the bar off the terminal.
func (b Bar) Done() {
	if b.shown != nil {
		_ = b.shown.Finish()
	}
}

// longStep is the size from which a step gets a bar.
const longStep = 1_000

// WithProgress makes a command show a bar for each long step of its services.
func (a *App) WithProgress(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		var bar Bar
		var shown meter.Reading
		m := &meter.Meter{Changed: func(now meter.Reading) {
			if now.What != shown.What || now.Total != shown.Total {
				bar.Done()
				if bar, shown = (Bar{}), now; now.Total >= longStep {
					bar = a.newBar(uint64(now.Total), now.What, progressbar.OptionSetPredictTime(false)) // it starts late
				}
			}
			bar.Set(uint64(now.Done))
		}}
		a.ctx = m.Attach(cmd.Context())
		cmd.SetContext(a.ctx)
		return run(cmd, args)
	}
	return cmd
}
