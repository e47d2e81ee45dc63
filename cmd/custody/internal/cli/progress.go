package cli

import (
	"os"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
)

// Bar is a progress bar on a terminal, and nothing elsewhere.
type Bar struct{ shown *progressbar.ProgressBar }

// NewBar draws on standard error only, so that it never stands in a result.
func (a *App) NewBar(total uint64, what string) Bar {
	file, ok := a.Err.(*os.File)
	if !ok || a.Output == "json" || !term.IsTerminal(int(file.Fd())) {
		return Bar{}
	}
	return Bar{progressbar.NewOptions64(int64(total),
		progressbar.OptionSetWriter(file),
		progressbar.OptionSetDescription(what),
		progressbar.OptionSetWidth(30),
		progressbar.OptionShowCount(),
		progressbar.OptionShowIts(),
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
