package audit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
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
	monitor, stop, err := startAlarms(ctx, a, flags.alarms)
	if err != nil {
		return err
	}
	defer stop()
	again := time.NewTicker(watchEvery)
	defer again.Stop()
	w := watching{app: a, problems: map[string]string{}}
	save := func() error {
		if flags.state == "" {
			return nil
		}
		return keyfile.Stream(flags.state, 0o600, auditor.State.Save)
	}
	saved := a.Now()
	for ctx.Err() == nil {
		report, convicted, err := w.round(ctx, flags, auditor)
		progress.Bar.Done()
		auditor.Progress = nil
		switch {
		case err != nil && !errors.Is(err, ctx.Err()):
			return err
		case err != nil && report != nil && len(report.Findings()) > 0:
			return nil // interrupted, and nothing is saved of a round with findings
		case err != nil:
			return save()
		case convicted:
			return conclude(a, flags, report, auditor.State)
		}
		monitor.Observe(report)
		if err := w.show(report, auditor.State.Recoveries()); err != nil {
			return err
		}
		if err := nodes.update(ctx, auditor); err != nil && ctx.Err() == nil {
			return err
		}
		if a.Now().Sub(saved) >= watchSaveEvery {
			saved = a.Now()
			if err := save(); err != nil {
				return err
			}
		}
		select {
		case <-again.C:
		case <-ctx.Done():
		}
	}
	return save()
}

// round audits what is new, and reports whether a finding ends the audit.
func (v *watching) round(ctx context.Context, flags auditFlags, auditor *audit.Auditor) (_ *audit.Report, convicted bool, _ error) {
	report, err := auditor.Run(ctx)
	if err != nil || len(report.Findings()) == 0 {
		return report, false, err
	}
	// Looking for a recovery reads the whole ledger, so it is not repeated while the sources stand still.
	lagging := laggingHeads(report)
	if lagging != nil && slices.Equal(lagging, v.lagging) {
		return report, false, nil
	}
	v.lagging = lagging
	report, recovered, err := acrossRecovery(ctx, v.app, flags, auditor, report)
	if err != nil {
		return report, false, err
	}
	if len(report.Findings()) == 0 {
		v.final = audit.TreeHead{} // the recovered ledger may be shorter
		return report, false, nil
	}
	return report, recovered || lagging == nil, nil
}

// laggingHeads returns the heads of the sources with findings if an outage explains all of those findings, and nil
// otherwise. While the nodes that are ahead cannot be read, a node that merely lags looks like a ledger that has shrunk.
func laggingHeads(report *audit.Report) (heads []audit.TreeHead) {
	if !slices.ContainsFunc(report.Sources, func(s audit.SourceReport) bool { return s.Err != nil }) {
		return nil
	}
	for _, s := range report.Sources {
		if s.Finding == nil {
			continue
		}
		isShorter := s.Finding.Kind == audit.SizeShrunk || s.Finding.Kind == audit.CheckpointWentBack
		if !isShorter || s.Finding.Evidence != nil {
			return nil
		}
		heads = append(heads, s.Head)
	}
	return heads
}

// watching prints what changes while an audit goes on.
type watching struct {
	app        *cli.App
	final      audit.TreeHead    // printed last
	recoveries int               // printed so far
	problems   map[string]string // of sources that cannot be read, by name
	lagging    []audit.TreeHead  // the result of laggingHeads at the last search for a recovery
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
	line := watchLine{TreeHead: *report.Final, Recoveries: recoveries[min(v.recoveries, len(recoveries)):]}
	for _, s := range report.Sources {
		if s.Err == nil && s.Final != nil && s.Final.TreeHead == line.TreeHead {
			line.Cosigned, line.Sources = s.Final.Cosigned, append(line.Sources, s.Name)
		}
	}
	if len(line.Sources) == 0 { // only the saved state has this checkpoint
		return nil
	}
	v.final = line.TreeHead
	v.recoveries = len(recoveries)
	if v.app.Output == "json" {
		object, err := cli.JSONLine(line)
		if err == nil {
			_, err = fmt.Fprintf(v.app.Out, "%s\n", object)
		}
		return err
	}
	return v.app.Print(line)
}
