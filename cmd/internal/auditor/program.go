// Package auditor is the work of an auditor that custody and custody-audit share: it opens the sources of a ledger,
// audits or watches them with package audit, keeps what was verified, and words the verdict. It knows no profile and no
// private book.
package auditor

import (
	"fmt"
	"io"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/client"
)

// Program is the program in which an audit runs.
type Program struct {
	Name   string // as a person types it; the program has the commands audit and verify
	Access Access
	Now    func() time.Time
	Env    func(string) string // reads the environment, which may name the settings folder

	Out, Err io.Writer
	JSON     bool // results are printed as JSON
	// Print writes a result to Out.
	Print func(Printable) error
	// NewBar starts to show the progress of a long step. It may be nil.
	NewBar func(total uint64, what string) Bar
	// DroppedLines returns how many lines of Out and Err were lost. It is nil if they wait for their readers.
	DroppedLines func() uint64
	// RetryHint is the advice for an error that time may cure.
	RetryHint string
}

// Access is how a program reaches a ledger.
type Access interface {
	// Genesis reads the genesis file.
	Genesis() (file []byte, genesis *ledger.Genesis, err error)
	// ClientOf makes a client that asks these nodes, or today's members if there are none. The program closes
	// the client when it ends, unless the caller has done so.
	ClientOf(nodes []string) (*client.Client, error)
	// MembersOf returns the newest members that the program has proof of. It asks nobody.
	MembersOf(genesis []byte) client.Members
}

// Printable is a result: as JSON by its tags, and as text by Text.
type Printable interface {
	Text(w io.Writer)
}

// Bar shows the progress of one step.
type Bar interface {
	Set(done uint64)
	Done()
}

type noBar struct{}

func (noBar) Set(uint64) {}
func (noBar) Done()      {}

func (p Program) newBar(total uint64, what string) Bar {
	if p.NewBar == nil {
		return noBar{}
	}
	return p.NewBar(total, what)
}

// collectors returns the program's own metrics.
func (p Program) collectors() []prometheus.Collector {
	if p.DroppedLines == nil {
		return nil
	}
	return []prometheus.Collector{prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "custody_audit_log_dropped_lines_total", Help: "Lines that were dropped because standard output or standard error did not take them.",
	}, func() float64 { return float64(p.DroppedLines()) })}
}

func (p Program) auditHint() string { return fmt.Sprintf("'%s audit' finds out more.", p.Name) }

// ShowProgress returns a function for audit.Auditor.Progress, and one to call when the audit has ended.
func (p Program) ShowProgress() (show func(audit.Progress), done func()) {
	bars := &progress{program: p}
	return bars.show, bars.done
}

// progress shows one bar for each source in turn.
type progress struct {
	program Program
	bar     Bar // nil before the first
	what    string
}

// show is told how far an audit is.
func (p *progress) show(now audit.Progress) {
	verb := "compare "
	if now.Replay {
		verb = "verify "
	}
	if what := verb + now.Source; what != p.what {
		p.done()
		p.what, p.bar = what, p.program.newBar(now.Total, what)
	}
	p.bar.Set(now.Done)
}

func (p *progress) done() {
	if p.bar != nil {
		p.bar.Done()
	}
}
