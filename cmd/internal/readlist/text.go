package readlist

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger/telling"
)

var readerTitles = map[string]string{
	"auditor":          "Auditor",
	"association":      "Association",
	"reader":           "Listed reader",
	"follower":         "Follower",
	"foreign-follower": "A follower of node",
	"node":             "Node",
	"operator":         "The node's operator",
	"local":            "Callers on the node's machine",
	"public":           "Callers under open reads",
	"others":           "Further readers, too many to name",
}

var readTitles = map[string]string{
	"entries": "the log",
	"tiles":   "the log over HTTP",
	"backup":  "the whole ledger for a backup",
	"items":   "items or their histories",
	"proofs":  "proofs with whole histories",
	"stock":   "lists of goods",
	"claims":  "claims of report numbers",
	"trace":   "traces of goods",
	"cases":   "the lists of cases",
	"members": "the list of members",
}

// Who names the reader.
func (r *Row) Who() string {
	title := cmp.Or(readerTitles[r.ReaderKind], r.ReaderKind)
	if r.ReaderName != "" {
		return fmt.Sprintf("%s %s (%s)", title, r.ReaderName, r.Reader)
	}
	return strings.TrimSpace(title + " " + r.Reader)
}

// Details says when the reader read what, in one to three sentences.
func (r *Row) Details() []string {
	clock := func(ms uint64) string { return time.UnixMilli(int64(ms)).UTC().Format(time.TimeOnly) }
	when := "at " + clock(r.FirstMs)
	if clock(r.FirstMs) != clock(r.LastMs) {
		when = "from " + clock(r.FirstMs) + " to " + clock(r.LastMs)
	}
	lines := []string{fmt.Sprintf("Read %s %s UTC, in %s.",
		cmp.Or(readTitles[r.What], r.What), when, telling.Count(int(r.Answers), "answer"))}
	var ranges []string
	for _, entries := range r.Ranges {
		text := fmt.Sprint(entries.First)
		if entries.Last != entries.First {
			text += fmt.Sprintf(" to %d", entries.Last)
		}
		ranges = append(ranges, text)
	}
	switch {
	case r.RangesJoined:
		lines = append(lines, "Some or all of entries "+strings.Join(ranges, ", ")+".")
	case len(ranges) == 1 && r.Ranges[0].First == r.Ranges[0].Last:
		lines = append(lines, "Entry "+ranges[0]+".")
	case len(ranges) > 0:
		lines = append(lines, "Entries "+strings.Join(ranges, ", ")+".")
	}
	switch {
	case r.MoreSubjects:
		lines = append(lines, "Asked about more than the record can name. The first were "+strings.Join(r.Subjects, ", ")+".")
	case len(r.Subjects) > 0:
		lines = append(lines, "Asked about "+strings.Join(r.Subjects, ", ")+".")
	}
	return lines
}

// Warnings says where the record is incomplete or at risk.
func (l *List) Warnings() (warnings []string) {
	if l.Unsaved {
		warnings = append(warnings, "The node cannot save this record, and a restart would lose reads. Tell its operator.")
	}
	for _, day := range l.Days {
		if day.Damaged {
			warnings = append(warnings, "The file of "+day.Day+" was damaged, so reads of that day are missing.")
		}
	}
	return warnings
}

// Limits says whose record this is, and what the record cannot show.
func (l *List) Limits() string {
	whose := "This is one node's own record."
	if l.Node != "" {
		whose = fmt.Sprintf("This is the record of node %s, which %s runs.", l.Node, l.Association)
	}
	return whose + " It lacks reads at other nodes and followers, and does not bind a dishonest operator."
}

// Text prints the list for a terminal.
func (l *List) Text(w io.Writer) {
	for _, day := range l.Days {
		fmt.Fprintln(w, day.Day)
		for _, row := range day.Reads {
			fmt.Fprintf(w, "  %s\n    %s\n", row.Who(), strings.Join(row.Details(), "\n    "))
		}
	}
	if len(l.Days) == 0 {
		fmt.Fprintln(w, "No reads are recorded.")
	}
	if l.Earlier != "" {
		fmt.Fprintf(w, "For earlier days, add --until %s.\n", l.Earlier)
	}
	for _, warning := range l.Warnings() {
		fmt.Fprintln(w, "Attention:", warning)
	}
	fmt.Fprintln(w, l.Limits())
}
