package bench

import (
	"fmt"
	"io"
	"strings"
	"time"
)

// Report is everything that was measured and what it was measured on.
type Report struct {
	Versions
	Hardware   string `json:"hardware"`
	CPUs       int    `json:"cpus"`
	Nodes      int    `json:"nodes"`
	Fsync      bool   `json:"fsync"`
	TLS        bool   `json:"tls"`
	EventBytes int    `json:"event_bytes"` // of a signed registration, signatures included; a value of etcd has as many
	RoundMs    int64  `json:"round_ms"`
	// Etcd is what ran beside the ledger; nil if nothing did, and then EtcdLeftOut
	// says why.
	Etcd        *Etcd        `json:"etcd"`
	EtcdLeftOut string       `json:"etcd_left_out,omitempty"`
	Rows        []Row        `json:"rows"`
	Comparisons []Comparison `json:"comparisons"`
	Finals      []Final      `json:"finals"`
	Overload    *Overload    `json:"overload"`
	Kills       *Kills       `json:"kills"`
	Logins      []Cost       `json:"logins,omitempty"`
	Figures     []Figure     `json:"figures"`
	// FloorCPUMicroseconds is the CPU time of three audits of an entry; 0 where it is not measured.
	FloorCPUMicroseconds float64 `json:"floor_cpu_us,omitempty"`
}

// Row is one kind of load. Rates and latencies are medians over the rounds,
// with the lowest and highest rate beside them.
type Row struct {
	Name    string  `json:"name"`
	Clients int     `json:"clients"`
	Rounds  int     `json:"rounds"`
	Done    int     `json:"done"` // in all rounds
	Failed  int     `json:"failed"`
	Rate    float64 `json:"per_second"`
	RateMin float64 `json:"per_second_min"`
	RateMax float64 `json:"per_second_max"`
	P50Ms   float64 `json:"p50_ms"`
	P99Ms   float64 `json:"p99_ms"`
	// CPUMicroseconds is what all nodes together use for one operation; 0 where it is not measured.
	CPUMicroseconds float64 `json:"cpu_us,omitempty"`
}

func summarize(name string, clients int, rounds []round) Row {
	row := Row{Name: name, Clients: clients, Rounds: len(rounds)}
	for _, r := range rounds {
		row.Done += r.done
		row.Failed += r.failed
	}
	rate := spreadOf(rounds, round.rate)
	row.Rate, row.RateMin, row.RateMax = rate.Median, rate.Lowest, rate.Highest
	row.P50Ms, row.P99Ms = spreadOf(rounds, round.p50Ms).Median, spreadOf(rounds, round.p99Ms).Median
	row.CPUMicroseconds = spreadOf(rounds, round.cpuPerEntry).Median
	return row
}

// floorAudits is the number of nodes, each of which checks every entry as an auditor does.
const floorAudits = 3

// floorMicroseconds returns the CPU time that the nodes need for an entry before they replicate or store anything.
// It is 0 if no audit ran, or if the system does not report CPU time.
func floorMicroseconds(audits *load) float64 {
	if audits == nil {
		return 0
	}
	perEntry := func(r round) float64 { return float64(r.auditCPU.Microseconds()) / float64(r.done) }
	return floorAudits * spreadOf(audits.rounds, perEntry).Median
}

// Text prints the report as tables.
func (r *Report) Text(w io.Writer) {
	fmt.Fprintf(w, "%d nodes on %d cores (%s), load on the same machine, which writes to the leader; fsync on, TLS on; %d-byte signed events; rounds of %s\n",
		r.Nodes, r.CPUs, r.Hardware, r.EventBytes, time.Duration(r.RoundMs)*time.Millisecond)
	fmt.Fprintf(w, "commit %s, %s, %s, %s (newest writes), %s, pebble %s\n", r.Commit, r.Go, r.Raft, r.WAL, r.Log, r.Pebble)
	if r.Etcd != nil {
		fmt.Fprintf(w, "beside it, in turn: etcd %s (raft %s, %s), %d nodes, fsync on, mutual TLS on, values of as many bytes\n", r.Etcd.Etcd, r.Etcd.Raft, r.Etcd.Go, r.Etcd.Nodes)
	} else {
		fmt.Fprintf(w, "etcd is left out: %s\n", r.EtcdLeftOut)
	}
	for _, part := range []func(io.Writer){r.rows, r.comparisons, r.finals, r.overload, r.kills, r.costs, r.figures} {
		part(w)
	}
}

// page writes the report as a page of the manual, without the targets.
func (r *Report) page(w io.Writer) error {
	rest := *r
	rest.Figures = nil
	var tables strings.Builder
	rest.Text(&tables)
	_, err := fmt.Fprintf(w, "# Speed\n\nWritten by `make bench`. What is traded is made up. `headlines.md` has the main targets; `growth.md` has large ledgers.\n\n```\n%s```\n", &tables)
	return err
}

func (r *Report) rows(w io.Writer) {
	heading(w, "medians over the rounds", "%-36s %8s %12s %19s %10s %10s %8s %8s", "load", "clients", "per second", "(lowest–highest)", "p50 ms", "p99 ms", "failed", "CPU µs")
	for _, row := range r.Rows {
		span := fmt.Sprintf("(%.0f–%.0f)", row.RateMin, row.RateMax)
		cpu := "–"
		if row.CPUMicroseconds > 0 {
			cpu = fmt.Sprintf("%.0f", row.CPUMicroseconds)
		}
		fmt.Fprintf(w, "%-36s %8d %12.0f %19s %10.2f %10.2f %8d %8s\n", row.Name, row.Clients, row.Rate, span, row.P50Ms, row.P99Ms, row.Failed, cpu)
	}
	if r.FloorCPUMicroseconds > 0 {
		fmt.Fprintf(w, "%-109s %8.0f\n", "floor: three audits of an entry", r.FloorCPUMicroseconds)
	}
}

func (r *Report) comparisons(w io.Writer) {
	if len(r.Comparisons) == 0 {
		return
	}
	heading(w, "ours over etcd's, round by round", "%-36s %-28s %8s %8s %19s %10s", "load", "beside", "clients", "rate", "(lowest–highest)", "p50")
	for _, c := range r.Comparisons {
		clients, p50 := fmt.Sprint(c.Clients), fmt.Sprintf("%.2f", c.P50.Median)
		if c.Clients == 0 {
			clients, p50 = "best", "–"
		}
		fmt.Fprintf(w, "%-36s %-28s %8s %8.2f %19s %10s\n", c.Name, c.Etcd, clients, c.Rate.Median, c.Rate.span("%.2f"), p50)
	}
}

func (r *Report) finals(w io.Writer) {
	if len(r.Finals) == 0 {
		return
	}
	heading(w, "final writes over committed ones, round by round", "%8s %8s %19s %10s %19s", "clients", "rate", "(lowest–highest)", "p50", "(lowest–highest)")
	for _, f := range r.Finals {
		fmt.Fprintf(w, "%8d %8.2f %19s %10.2f %19s\n", f.Clients, f.Rate.Median, f.Rate.span("%.2f"), f.P50.Median, f.P50.span("%.2f"))
	}
}

func (r *Report) overload(w io.Writer) {
	if r.Overload == nil {
		return
	}
	heading(w, "overload: one event a call, no client waits for another", "%8s %12s %12s %8s %10s %10s %10s", "clients", "accepted/s", "refused/s", "failed", "p50 ms", "p99 ms", "longest ms")
	for _, p := range []Pressed{r.Overload.Saturated, r.Overload.Pressed} {
		fmt.Fprintf(w, "%8d %12.0f %12.0f %8d %10.1f %10.1f %10.1f\n", p.Clients, p.Accepted, p.Refused, p.Failed, p.P50Ms, p.P99Ms, p.MaxMs)
		if p.Failure != "" {
			fmt.Fprintf(w, "%8s one that failed: %s\n", "", p.Failure)
		}
	}
	fmt.Fprintf(w, "accepted rate kept: %.2f %s\n", r.Overload.Kept.Median, r.Overload.Kept.span("%.2f"))
	if most := r.Overload.AnonymousBytes; most > 0 {
		fmt.Fprintf(w, "most anonymous memory of a node: %d MiB\n", most>>20)
	}
}

func (r *Report) kills(w io.Writer) {
	if r.Kills != nil {
		fmt.Fprintf(w, "\nleader killed → next committed write, %d kills: p50 %.0f ms, p95 %.0f ms, longest %.0f ms\n", r.Kills.Count, r.Kills.P50Ms, r.Kills.P95Ms, r.Kills.MaxMs)
	}
}

func (r *Report) costs(w io.Writer) {
	if len(r.Logins) == 0 {
		return
	}
	heading(w, "what login certificates cost: rates with and without, in turn",
		"%-36s %8s %12s %12s %8s %19s", "load", "clients", "with", "without", "ratio", "(lowest–highest)")
	for _, c := range r.Logins {
		fmt.Fprintf(w, "%-36s %8d %12.0f %12.0f %8.3f %19s\n", c.With.Name, c.With.Clients, c.With.Rate, c.Without.Rate, c.Ratio.Median, c.Ratio.span("%.3f"))
	}
}

func (r *Report) figures(w io.Writer) {
	if len(r.Figures) == 0 {
		return
	}
	heading(w, "targets", "%-60s %22s %22s  %s", "figure", "target", "measured", "")
	for _, f := range r.Figures {
		note := ""
		if f.Note != "" {
			note = " (" + f.Note + ")"
		}
		fmt.Fprintf(w, "%-60s %22s %22s  %s%s\n", f.Name, f.barText(), f.measuredText(), f.Verdict.text(), note)
	}
}

// text words a verdict for people. JSON keeps the values of the constants.
func (v Verdict) text() string {
	switch v {
	case Holds:
		return "met"
	case HoldsNot:
		return "missed"
	}
	return string(v)
}

func (f Figure) barText() string {
	if f.AtMost {
		return fmt.Sprintf("≤ %g %s", f.Bar, f.Unit)
	}
	return fmt.Sprintf("≥ %g %s", f.Bar, f.Unit)
}

func (f Figure) measuredText() string {
	if f.Verdict == NotMeasured {
		return "–"
	}
	return fmt.Sprintf("%.*f %s", decimals(f.Measured), f.Measured, f.Unit)
}

// headlinePage writes the main figures beside their targets.
func (r *Report) headlinePage(w io.Writer) error {
	rows := [][]string{{"Figure", "Measured", "Target", ""}}
	for _, f := range r.Figures {
		if f.Headline {
			rows = append(rows, []string{f.Name, f.measuredText(), f.barText(), f.Verdict.text()})
		}
	}
	fmt.Fprint(w, "# Main figures\n\nWritten by `make bench`; `bench.md` has the whole run.\n")
	table(w, rows)
	_, err := fmt.Fprintf(w, "\nHardware: %d cores, %s. Commit %s.\n", r.CPUs, r.Hardware, r.Commit)
	return err
}

// decimals shows two, or none of what is large.
func decimals(value float64) int {
	if value >= 1000 {
		return 0
	}
	return 2
}

func heading(w io.Writer, title, format string, columns ...any) {
	line := fmt.Sprintf(format, columns...)
	fmt.Fprintf(w, "\n%s\n\n%s\n%s\n", title, line, strings.Repeat("-", len([]rune(line))))
}

func (s Spread) span(format string) string {
	return fmt.Sprintf("("+format+"–"+format+")", s.Lowest, s.Highest)
}
