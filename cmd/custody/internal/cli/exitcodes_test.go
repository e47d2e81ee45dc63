package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// Every reason leads to exit code 2, its own sentence and its code, in text and
// in JSON.
func TestRefusalsAreExplained(t *testing.T) {
	for _, reason := range ledger.Reasons {
		err := fmt.Errorf("while doing: %w", &client.Refused{Reason: reason, Field: "a.b", Message: "what the node said", Node: "host:1", Code: codes.FailedPrecondition})
		if code := ExitCode(err); code != ExitRefused {
			t.Errorf("%s: exit code %d", reason, code)
		}
		text := reported(t, err, "text")
		for _, want := range []string{words.Sentence(reason), "[" + string(reason) + "]", "node host:1: at a.b: what the node said"} {
			if !strings.Contains(text, want) {
				t.Errorf("%s: %q is not in %q", reason, want, text)
			}
		}
		var f struct{ Error errorReport }
		if err := json.Unmarshal([]byte(reported(t, err, "json")), &f); err != nil {
			t.Fatal(err)
		}
		if f.Error.Reason != reason || f.Error.Exit != ExitRefused || f.Error.Sentence != words.Sentence(reason) || f.Error.Field != "a.b" {
			t.Errorf("%s: %+v", reason, f.Error)
		}
	}
}

func reported(t *testing.T, err error, output string) string {
	t.Helper()
	var out bytes.Buffer
	a := &App{Err: &out, Output: output}
	a.report(err)
	return out.String()
}

func TestExitCodesTellKindsApart(t *testing.T) {
	unreachable := &client.Unreachable{Causes: []client.NodeError{{Node: "host:1", Err: errors.New("connection refused")}}}
	for _, c := range []struct {
		err  error
		code int
		want string
	}{
		{errors.New("no such file"), ExitLocal, "custody: no such file\n"},
		{&usageError{command: "custody send", text: "2 arguments"}, ExitLocal, "'custody send --help' says how it is used."},
		{unreachable, ExitUnreachable, "host:1: connection refused"},
		{unreachable, ExitUnreachable, "\n  Check your internet connection"},
		{&client.Unreachable{Ended: context.Canceled}, ExitUnreachable, "Interrupted.\n"},
		{&ExitError{Code: ExitUnknown, Hint: "Run it again.", Err: unreachable}, ExitUnknown, "any other.\n  Run it again."},
		{&client.OutcomeUnknown{Event: ledger.EventID{0xab}, Cause: unreachable}, ExitUnknown, "'custody receipt ab0000"},
		{&client.OutcomeUnknown{Event: ledger.EventID{0xab}, Cause: unreachable}, ExitUnknown, "[OUTCOME_UNKNOWN]"},
		{&client.Tampered{Node: "host:1", Index: 17, What: "a proof does not hold"}, ExitTampered, "custody: entry 17: the answer of host:1 does not verify"},
		{&client.Tampered{Node: "host:1", Index: ledger.NoLink, What: "x"}, ExitTampered, "custody: the answer of host:1"},
		{&client.Refused{Reason: ledger.EventExpired, EarlierSendUnknown: true}, ExitRefused, "may still be recorded"},
	} {
		if code := ExitCode(c.err); code != c.code {
			t.Errorf("%v: exit code %d, want %d", c.err, code, c.code)
		}
		if text := reported(t, c.err, "text"); !strings.Contains(text, c.want) {
			t.Errorf("%v: %q is not in %q", c.err, c.want, text)
		}
	}
	if ExitCode(nil) != ExitDone {
		t.Error("no error is not success")
	}
}
