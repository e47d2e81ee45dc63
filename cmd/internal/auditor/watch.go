package auditor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditalarm"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/cmd/internal/jsonout"
	"github.com/custodyledger/custodyledger/ledger/audit"
)

const (
	// watchEvery is how often a watching audit looks.
	watchEvery = time.Second
	// watchSaveEvery is how often it saves its state, which may be large.
	watchSaveEvery = 10 * time.Minute
	// watchRetrySaveAfter is how long it waits after a failure to save the state.
	watchRetrySaveAfter = time.Minute
)

// watchAudit follows the sources. An interrupt ends it in order.
func watchAudit(ctx context.Context, s *session, nodes *todaysNodes, bars *progress) error {
	s.journal = journal.Open(s.options.State, time.Now)
	defer func() { s.warnUnsaved("the journal", s.journal.Close()) }()
	cosigning, err := startWitness(s)
	if err != nil {
		return err
	}
	defer cosigning.close()
	monitor, stop, err := startAlarms(ctx, s.program, s.options.Alarms, s.journal, slices.Concat(cosigning.collectors(), s.program.collectors()))
	if err != nil {
		return err
	}
	defer stop()
	w := watching{session: s, monitor: monitor, witness: cosigning, problems: map[string]string{}}
	return w.follow(ctx, nodes, bars)
}

// follow plays one round after the other, until a finding or an interrupt.
func (v *watching) follow(ctx context.Context, nodes *todaysNodes, bars *progress) error {
	again := time.NewTicker(watchEvery)
	defer again.Stop()
	for ctx.Err() == nil {
		policyBefore := v.auditor.State.Policy().InForce
		report, convicted, err := v.round(ctx)
		bars.done()
		v.auditor.Progress = nil
		switch {
		case err != nil && !errors.Is(err, ctx.Err()):
			return err
		case err != nil && report != nil && Judge(report).Has(Faulty):
			return v.saveLastGoodState(report) // interrupted before the findings were judged
		case err != nil:
			return v.store.SaveState(v.auditor.State)
		case convicted:
			verdict := v.conclude(report)
			v.warnUnsaved("the state", v.saveLastGoodState(report))
			v.noteFork(ctx, report, policyBefore)
			return verdict
		}
		v.warnOfLoss()
		v.witness.afterRound(ctx, report, v.monitor)
		if err := v.saveAndShow(report); err != nil {
			return err
		}
		if err := nodes.update(ctx, v.auditor); err != nil && ctx.Err() == nil {
			return err
		}
		select {
		case <-again.C:
		case <-ctx.Done():
		}
	}
	return v.store.SaveState(v.auditor.State)
}

// round audits what is new, and reports whether a finding ends the audit.
func (v *watching) round(ctx context.Context) (_ *audit.Report, convicted bool, _ error) {
	report, err := v.auditor.Run(ctx)
	if err != nil {
		return report, false, err
	}
	// The monitor hears of an outage now, because the search for a recovery may take long.
	v.observe(report)
	verdict := Judge(report)
	excused := excusedHeads(verdict)

	// Looking for a recovery reads the whole ledger, so it is not repeated while the sources stand still.
	if !verdict.Has(Faulty) && (excused == nil || slices.Equal(excused, v.excused)) {
		return report, false, nil
	}
	v.excused = excused
	v.witness.pause()
	earlier := v.auditor.State
	if report, err = v.acrossRecovery(ctx, report); err != nil {
		return report, false, err
	}
	if v.auditor.State != earlier {
		v.observe(report)
		v.final = audit.TreeHead{} // the recovered ledger may be shorter
		v.stateDue = time.Time{}
	}
	return report, Judge(report).Has(Faulty), nil
}

// saveAndShow ends a round that convicted nobody. It prints a new final checkpoint only if that is on the disk.
// A failure to save raises an alarm and does not end the watch, which can still detect a rollback while it runs.
func (v *watching) saveAndShow(report *audit.Report) error {
	state, now := v.auditor.State, v.program.Now()

	// 1. Save and print the checkpoint.
	v.remember()
	checkpointErr := v.store.SaveCheckpoint(state)
	if checkpointErr == nil && state.Expected() == nil {
		if err := v.showFinal(report, state.Recoveries()); err != nil {
			return err
		}
	}

	// 2. Save the large state when it is due.
	if checkpointErr == nil && v.store.IsBehind(state) && !now.Before(v.stateDue) {
		v.stateDue = now.Add(watchSaveEvery)
		if v.stateErr = v.store.SaveState(state); v.stateErr != nil {
			v.stateDue = now.Add(watchRetrySaveAfter)
		}
	}

	// 3. Raise the alarms.
	loss, lossErr := v.store.NoticeLoss(state.Recoveries(), now)
	v.monitor.ObserveLoss(loss.Entries, loss.Noticed)
	witnessErr := v.witness.saveErr()
	failure := cmp.Or(checkpointErr, v.stateErr, lossErr, v.journal.Err(), witnessErr)
	v.monitor.ObserveSaving(failure)
	if failure != nil && !v.cannotSave {
		fmt.Fprintf(v.program.Err, "could not save; the audit goes on, but prints no checkpoint that is not saved: %v\n", failure)
	}
	v.cannotSave = failure != nil
	return nil
}

// saveLastGoodState saves the state as it was before a round with findings. If that round has added entries, which
// may be of a false history, the state file stays as it is, and the saved checkpoint covers what came since.
func (v *watching) saveLastGoodState(report *audit.Report) error {
	state := v.auditor.State
	if state.Head().Size != report.From || !v.store.IsBehind(state) {
		return nil
	}
	return v.store.SaveState(state)
}

// excusedHeads returns the heads of the sources that only an outage excuses. A recovery may have shortened them.
func excusedHeads(verdict Verdict) (heads []audit.TreeHead) {
	for _, s := range verdict.Sources {
		if s.Excused {
			heads = append(heads, s.Head)
		}
	}
	return heads
}

// watching saves and prints what changes while an audit goes on.
type watching struct {
	*session
	monitor *auditalarm.Monitor
	witness *witnessing // nil unless the watch is a witness

	stateDue   time.Time // when the state is saved next; zero for as soon as it has changed
	stateErr   error     // of the last attempt to save the state
	cannotSave bool      // a failure to save was printed, and lasts

	final      audit.TreeHead    // printed last
	recoveries int               // printed so far
	problems   map[string]string // of sources that cannot be read, by name
	compared   []string          // the sources that were printed as only compared
	excused    []audit.TreeHead  // the result of excusedHeads at the last search for a recovery
}

// WatchLine is a new final checkpoint, as a watch prints it.
type WatchLine struct {
	audit.TreeHead
	Cosigned   []audit.CosignedReport `json:"cosigned"`
	Sources    []string               `json:"sources"`              // that have it
	Recoveries anchor.Recoveries      `json:"recoveries,omitempty"` // since the line before
}

// Text prints the line for a person.
func (l WatchLine) Text(w io.Writer) {
	fmt.Fprint(w, l.Recoveries)
	fmt.Fprintf(w, "final: %d entries, root %s, cosigned by %s; at %s\n", l.Size, l.Root, cosigners(&audit.SignedReport{Cosigned: l.Cosigned}), strings.Join(l.Sources, ", "))
}

// observe passes a round to the monitor and the journal, and prints which sources have failed or returned.
func (v *watching) observe(report *audit.Report) {
	v.monitor.Observe(report)
	if found, isBackdated := v.monitor.ObserveDates(report); isBackdated {
		fmt.Fprintf(v.program.Err, "entry %d is dated %s, but a final checkpoint of %s did not have the entry yet\n",
			found.Entry, found.Dated.UTC().Format(time.RFC3339), found.Missing.UTC().Format(time.RFC3339))
	}
	problems := map[string]string{}
	for _, s := range Judge(report).Sources {
		problem := ""
		if s.Standing == Unreachable {
			problem = s.Err.Error()
		}
		if s.Standing == Compared && !slices.Contains(v.compared, s.Name) {
			v.compared = append(v.compared, s.Name)
			fmt.Fprintf(v.program.Err, "%s: %s\n", s.Name, OnlyCompared)
		}
		switch known := v.problems[s.Name]; {
		case problem != "" && known == "":
			fmt.Fprintf(v.program.Err, "%s: could not be read, the audit goes on: %s\n", s.Name, problem)
		case problem == "" && known != "" && s.Standing != Faulty:
			fmt.Fprintf(v.program.Err, "%s: can be read again\n", s.Name)
		}
		v.problems[s.Name], problems[s.Name] = problem, problem
	}
	v.journal.Sources(problems)
}

// showFinal prints the report's final checkpoint if it is new.
func (v *watching) showFinal(report *audit.Report, recoveries anchor.Recoveries) error {
	if report.Final == nil || report.Final.Size <= v.final.Size {
		return nil
	}
	line := WatchLine{TreeHead: *report.Final, Recoveries: recoveries[min(v.recoveries, len(recoveries)):]}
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
	if v.program.JSON {
		object, err := jsonout.Line(line)
		if err == nil {
			_, err = fmt.Fprintf(v.program.Out, "%s\n", object)
		}
		return err
	}
	return v.program.Print(line)
}
