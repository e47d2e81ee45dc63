package cli

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"encoding/json"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/jsonout"
)

// Result is what a command found or did: as JSON by its tags, as text by Text.
// A sentence that depends on who reads it is chosen by words.ReaderOf(w).
type Result interface {
	Text(w io.Writer)
}

// Print writes a result to standard output as --output says. It first waits until what the command has recorded is final.
func (a *App) Print(r Result) error {
	hasOwnState := len(a.written) > 0
	verdict := a.awaitWrites()
	if err := a.notFinalError(verdict); err != nil && verdict.Contradiction != nil {
		return err // the result may be untrue
	}
	if a.Output == "json" {
		state := ""
		if verdict != nil && !hasOwnState {
			state = verdict.State()
		}
		return a.outputFailure(a.printJSON(r, state))
	}
	var b strings.Builder
	r.Text(words.Output{Writer: &b, Reader: a.Reader})
	if a.DryRun {
		b.WriteString(dryRunLimits)
	}
	if a.writes && a.shop != nil && !a.ShowsIDs() && business.MayHaveID(b.String()) {
		_ = a.shop.SyncCopy(a.Context()) // so that new items have names; their ids do otherwise
	}
	_, err := io.WriteString(a.Out, a.notice()+a.Named(b.String()))
	return a.outputFailure(err)
}

// outputFailure keeps the failure to print a result from passing for a failure of the command's work.
func (a *App) outputFailure(err error) error {
	if _, isOfFile := errors.AsType[*fs.PathError](err); !isOfFile || a.DryRun {
		return err
	}
	return &ExitError{
		Code: ExitLocal, Err: fault.New(codeOutputLost, "", "the command has done its work, but its result could not be written (%v)", err),
		Hint: "If the command records something, that is recorded, so do not run it again.",
	}
}

// printJSON adds to a result the fields that any command may have: dry_run, from_book, other_pieces and, unless it is empty, state.
func (a *App) printJSON(r Result, state string) error {
	if !a.DryRun && !a.IsFromBook && a.leftOut == nil && state == "" {
		return jsonout.Write(a.Out, r)
	}
	line, err := jsonout.Line(r)
	if err != nil {
		return err
	}
	var fields map[string]json.RawMessage
	if isObject := json.Unmarshal(line, &fields) == nil && len(fields) > 0; !isObject {
		return jsonout.WriteIndented(a.Out, line)
	}
	if a.leftOut != nil {
		var items []holding.OtherItem
		for _, left := range a.leftOut {
			items = append(items, left.Items()...)
		}
		others, err := json.Marshal(items)
		if err != nil {
			return err
		}
		line = slices.Concat([]byte(`{"other_pieces":`), others, []byte(","), line[1:])
	}
	if state != "" && fields["state"] == nil {
		line = slices.Concat(fmt.Appendf(nil, `{"state":%q,`, state), line[1:])
	}
	if a.IsFromBook {
		line = slices.Concat([]byte(`{"from_book":true,`), line[1:])
	}
	if a.DryRun && fields["dry_run"] == nil {
		line = slices.Concat([]byte(`{"dry_run":true,`), line[1:])
	}
	return jsonout.WriteIndented(a.Out, line)
}

// Show prints the result of a call, unless that failed.
func (a *App) Show(r Result, err error) error {
	if err != nil {
		return err
	}
	return a.Print(r)
}

// Said is a result that is one sentence.
type Said struct {
	Done string `json:"done"`
}

func (s Said) Text(w io.Writer) { fmt.Fprintln(w, s.Done) }

// Say prints a Said.
func (a *App) Say(format string, args ...any) error {
	return a.Print(Said{fmt.Sprintf(format, args...)})
}

// Warn tells of something that does not stop the command.
func (a *App) Warn(err error) { fmt.Fprintf(a.Err, "Attention: %s\n", err) }
