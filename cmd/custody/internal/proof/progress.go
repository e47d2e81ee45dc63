package proof

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger/audit"
)

// Progress shows one bar for each source in turn.
type Progress struct {
	App  *cli.App
	Bar  cli.Bar
	what string
}

// Show is told how far an audit is.
func (p *Progress) Show(now audit.Progress) {
	verb := "compare "
	if now.Replay {
		verb = "verify "
	}
	if what := verb + now.Source; what != p.what {
		p.Bar.Done()
		p.what, p.Bar = what, p.App.NewBar(now.Total, what)
	}
	p.Bar.Set(now.Done)
}
