package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/report"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/version"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

type reportFlags struct {
	auditor, remark, from, to, state, out, reader string

	// check sets these.
	period  report.Span
	version report.Version
}

func (a *app) reportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "report [--genesis FILE] --auditor NAME [--state FILE] [--from DATE] [--to DATE]",
		Short: "Audit the ledger, and write a report on a period for a board",
		Long: `Audit the whole ledger, and write one HTML file about a period: the verdict, forks,
outages, alarms, recoveries, changes of members, and figures of the trade. With --state,
the report reads the journal of your watch, and checks the ledger against the saved
checkpoint. The watch can keep running. -o json also prints the facts, including
those that only the version for an auditor shows.`,
		Args: arguments(),
	}
	var flags reportFlags
	where := a.addSourceFlags(cmd)
	cmd.Flags().StringVar(&flags.auditor, "auditor", "", "`name` of who answers for the report")
	cmd.Flags().StringVar(&flags.remark, "remark", "", "your own `text` below the verdict, such as what became of a fault; it changes no grade")
	cmd.Flags().StringVar(&flags.from, "from", "", "first `day` of the period in UTC, such as 2027-04-01; default: the ledger's founding")
	cmd.Flags().StringVar(&flags.to, "to", "", "last `day` of the period; default: until now")
	cmd.Flags().StringVar(&flags.state, "state", "", "state `file` of your watch, which is only read")
	cmd.Flags().StringVar(&flags.out, "out", "audit-report.html", "`file` to write")
	cmd.Flags().StringVar(&flags.reader, "for", "board", "`reader`: board, or auditor for a version that points to single goods")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := flags.check(); err != nil {
			return usageError(cmd, err)
		}
		return a.writeReport(cmd.Context(), where(), flags)
	}
	return cmd
}

// check finds mistakes before the audit, which may take long.
func (f *reportFlags) check() (err error) {
	if f.auditor = strings.TrimSpace(f.auditor); f.auditor == "" {
		return errors.New("--auditor is missing: the report must say who answers for it")
	}
	var known bool
	if f.version, known = map[string]report.Version{"board": report.ForBoard, "auditor": report.ForAuditor}[f.reader]; !known {
		return fmt.Errorf("--for %q: expected board or auditor", f.reader)
	}
	if f.period.From, err = parseDay("--from", f.from, 0); err != nil {
		return err
	}
	if f.period.Until, err = parseDay("--to", f.to, 1); err != nil {
		return err
	}
	if f.to != "" && f.period.Duration() <= 0 {
		return fmt.Errorf("--to %s is before --from %s", f.to, f.from)
	}

	// The ending also keeps a slip from replacing a key or a file of the watch.
	if ending := strings.ToLower(filepath.Ext(f.out)); ending != ".html" && ending != ".htm" {
		return fmt.Errorf("--out %q: expected a name that ends in .html; for a PDF, print that file from a browser", f.out)
	}
	if _, err := os.Stat(filepath.Dir(f.out)); err != nil {
		return fmt.Errorf("--out: %w", err)
	}
	return nil
}

// parseDay returns the beginning of the day that comes some days after a date, or the zero time for no date.
func parseDay(flag, date string, daysLater int) (time.Time, error) {
	if date == "" {
		return time.Time{}, nil
	}
	day, err := time.Parse(time.DateOnly, date)
	if err != nil {
		return time.Time{}, fmt.Errorf("%s %q: expected a date such as 2027-04-01", flag, date)
	}
	return day.AddDate(0, 0, daysLater), nil
}

func (a *app) writeReport(ctx context.Context, where auditor.Where, flags reportFlags) error {
	p := a.program()
	genesis, _, err := a.Genesis()
	if err != nil {
		return err
	}
	sources, closeAll, err := where.Open(ctx, p.Access, ledger.GenesisID(genesis))
	if err != nil {
		return err
	}
	defer closeAll()

	// The record is read after the question for a passphrase, and before the sources say how long they are.
	record, err := report.ReadRecord(flags.state, genesis)
	if err != nil {
		return fmt.Errorf("--state: %w", err)
	}
	showProgress, endProgress := p.ShowProgress()
	facts, err := report.Gather(ctx, report.Request{
		Genesis: genesis, Sources: sources, Record: record, Period: flags.period, Now: p.Now(),
		Auditor: flags.auditor, Remark: strings.TrimSpace(flags.remark), Program: p.Name + " " + version.Release(), Progress: showProgress,
	})
	endProgress()
	if err != nil {
		return err
	}

	// A failure to write must not hide a fault.
	mode := map[report.Version]fs.FileMode{report.ForBoard: 0o644, report.ForAuditor: 0o600}[flags.version]
	err = keyfile.Stream(flags.out, mode, func(w io.Writer) error { return report.WriteHTML(w, facts, flags.version) })
	if err == nil {
		err = a.print(reportResult{Facts: facts, File: flags.out})
	}
	verdict := facts.Err(
		"--for auditor adds the details, and 'custody-audit audit --evidence DIR' keeps the evidence of what the sources show now.",
		"Check that every source can be reached and lets you in, and write the report again.")
	return errors.Join(verdict, err)
}

type reportResult struct {
	*report.Facts
	File string `json:"file"`
}

func (r reportResult) Text(w io.Writer) {
	for _, s := range r.Audit.Sources {
		switch s.Standing {
		case auditor.Faulty:
			fmt.Fprintf(w, "%s: does not hold\n", s.Name)
		case auditor.Unreachable:
			fmt.Fprintf(w, "%s: could not be read: %s\n", s.Name, s.Problem)
		case auditor.Compared:
			fmt.Fprintf(w, "%s: %s\n", s.Name, auditor.OnlyCompared)
		case auditor.Lagging:
			fmt.Fprintf(w, "%s: %d entries, behind the verified checkpoint\n", s.Name, s.Size)
		}
	}
	fmt.Fprintf(w, "%s\nThe report is in %s.\n", r.Verdict.Sentence, r.File)
}
