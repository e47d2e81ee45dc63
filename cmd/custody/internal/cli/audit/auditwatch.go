package audit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	// watchEvery is how often a watching audit looks.
	watchEvery = time.Second
	// watchSaveEvery is how often it saves its state, which may be large.
	watchSaveEvery = 10 * time.Minute
)

// watchAudit follows the sources. An interrupt ends it in order.
func watchAudit(ctx context.Context, a *cli.App, flags auditFlags, auditor *audit.Auditor, nodes *todaysNodes, progress *cli.Progress) error {
	again := time.NewTicker(watchEvery)
	defer again.Stop()
	w := watching{app: a, problems: map[string]string{}}
	saved := a.Now()
	report, err := auditor.Follow(ctx, again.C, func(report *audit.Report) error {
		progress.Bar.Done()
		auditor.Progress = nil
		if len(report.Findings()) > 0 {
			return nil
		}
		if err := w.show(report, auditor.State.Recoveries()); err != nil {
			return err
		}
		if err := nodes.update(ctx, auditor); err != nil {
			return err
		}
		if flags.state == "" || a.Now().Sub(saved) < watchSaveEvery {
			return nil
		}
		saved = a.Now()
		return keyfile.Stream(flags.state, 0o600, auditor.State.Save)
	})
	progress.Bar.Done()
	switch {
	case err == nil: // a finding
		if report, err = acrossRecovery(ctx, a, flags, auditor, report); err != nil {
			return err
		}
		if len(report.Findings()) == 0 {
			return watchAudit(ctx, a, flags, auditor, nodes, progress)
		}
		return conclude(a, flags, report, auditor.State)
	case ctx.Err() == nil || !errors.Is(err, ctx.Err()):
		return err
	case flags.state == "" || report != nil && len(report.Findings()) > 0:
		return nil
	}
	return keyfile.Stream(flags.state, 0o600, auditor.State.Save)
}

// watching prints what changes while an audit goes on.
type watching struct {
	app        *cli.App
	final      audit.TreeHead    // printed last
	recoveries int               // printed so far
	problems   map[string]string // of sources that cannot be read, by name
}

// watchLine is a new final checkpoint.
type watchLine struct {
	audit.TreeHead
	Cosigned   []audit.CosignedReport `json:"cosigned"`
	Sources    []string               `json:"sources"`              // that have it
	Recoveries format.Recoveries      `json:"recoveries,omitempty"` // since the line before
}

func (l watchLine) Text(w io.Writer) {
	fmt.Fprint(w, l.Recoveries)
	fmt.Fprintf(w, "final: %d entries, root %s, cosigned by %s; at %s\n", l.Size, l.Root, cosigners(&audit.SignedReport{Cosigned: l.Cosigned}), strings.Join(l.Sources, ", "))
}

func (v *watching) show(report *audit.Report, recoveries format.Recoveries) error {
	for _, s := range report.Sources {
		problem := ""
		if s.Err != nil {
			problem = s.Err.Error()
		}
		switch known := v.problems[s.Name]; {
		case problem != "" && known == "":
			fmt.Fprintf(v.app.Err, "%s: could not be read, the audit goes on: %s\n", s.Name, problem)
		case problem == "" && known != "":
			fmt.Fprintf(v.app.Err, "%s: can be read again\n", s.Name)
		}
		v.problems[s.Name] = problem
	}
	if report.Final == nil || report.Final.Size <= v.final.Size {
		return nil
	}
	v.final = *report.Final
	line := watchLine{TreeHead: v.final, Recoveries: recoveries[v.recoveries:]}
	v.recoveries = len(recoveries)
	for _, s := range report.Sources {
		if s.Err == nil && s.Final != nil && s.Final.TreeHead == v.final {
			line.Cosigned, line.Sources = s.Final.Cosigned, append(line.Sources, s.Name)
		}
	}
	if v.app.Output == "json" {
		object, err := cli.JSONLine(line)
		if err == nil {
			_, err = fmt.Fprintf(v.app.Out, "%s\n", object)
		}
		return err
	}
	return v.app.Print(line)
}
