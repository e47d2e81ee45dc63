package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/export"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/cmd/internal/jsonout"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/node/client"
)

// program returns this run as the program of an audit.
func (a *app) program() auditor.Program {
	p := auditor.Program{
		Name: "custody-audit", Access: &a.access, Now: time.Now, Env: a.env, Out: a.out, Err: a.err, JSON: a.output == "json", Print: a.print,
		RetryHint: "Check that the source can be reached and lets you in, and try again in a minute.",
	}
	if a.isTerminal && !p.JSON {
		p.NewBar = func(total uint64, what string) auditor.Bar { return &counter{w: a.err, total: total, what: what} }
	}
	if a.queuedOut != nil {
		p.DroppedLines = func() uint64 { return a.queuedOut.Dropped() + a.queuedErr.Dropped() }
	}
	return p
}

// print writes a result as --output says.
func (a *app) print(r auditor.Printable) error {
	if a.output == "json" {
		return jsonout.Write(a.out, r)
	}
	var text bytes.Buffer
	r.Text(&text)
	_, err := text.WriteTo(a.out)
	return err
}

// errorReport has those fields of custody's errors that this program knows.
type errorReport struct {
	Exit    int    `json:"exit"`
	Code    string `json:"code,omitempty"` // only where the exit code is ambiguous
	Message string `json:"message"`
	Hint    string `json:"hint,omitempty"`
}

func (a *app) printError(err error) {
	report := errorReport{Exit: exit.Code(err), Message: err.Error(), Hint: hintFor(err)}
	if errors.Is(err, bundle.ErrNotWitnessed) {
		report.Code = "not-witnessed"
	}
	if a.output == "json" {
		_ = jsonout.Write(a.err, map[string]errorReport{"error": report}) // nothing is left to report its failure on
		return
	}
	fmt.Fprintf(a.err, "custody-audit: %s\n", report.Message)
	if report.Hint != "" {
		fmt.Fprintf(a.err, "  %s\n", report.Hint)
	}
}

// hintFor says what to do about an error.
func hintFor(err error) string {
	if own, ok := errors.AsType[*exit.Error](err); ok && own.Hint != "" {
		return own.Hint
	}
	switch {
	case errors.Is(err, client.ErrTampered):
		return "Keep this message, audit the other nodes, and tell all associations."
	case errors.Is(err, client.ErrRefused):
		return "Give your key with --key, and ask the node's association to list its public key among its readers."
	case errors.Is(err, client.ErrUnreachable):
		return "Check your connection and the addresses of --node, and try again."
	case errors.Is(err, export.ErrForeign):
		return "Export into a new, empty folder."
	}
	return ""
}

// counter shows the progress of a long step on one line of a terminal.
type counter struct {
	w     io.Writer
	what  string
	total uint64
	shown time.Time
	width int // of the line on the terminal
}

func (c *counter) Set(done uint64) {
	if time.Since(c.shown) < 200*time.Millisecond {
		return
	}
	line := fmt.Sprintf("%s: %d of %d", c.what, done, c.total)
	fmt.Fprintf(c.w, "\r%s", line)
	c.shown, c.width = time.Now(), len(line)
}

func (c *counter) Done() {
	if c.width > 0 {
		fmt.Fprintf(c.w, "\r%*s\r", c.width, "")
		c.width = 0
	}
}
