package cli

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

func TestPromisesOutliveTheCommand(t *testing.T) {
	home, event := t.TempDir(), ledger.EventID{7}
	var said strings.Builder
	a := &App{Out: &said, Err: &said, Account: account.Account{Now: time.Now, Env: func(name string) string { return map[string]string{account.HomeVariable: home}[name] }}}
	write := &cobra.Command{Use: "send", RunE: func(*cobra.Command, []string) error {
		return &client.OutcomeUnknown{Event: event, Cause: io.EOF, Promises: []client.SignedPromise{{Payload: []byte("a")}, {Payload: []byte("b")}}}
	}}
	code := a.Run(t.Context(), []string{"send"}, write)
	kept, err := account.LoadPromises(home, event)
	if code != ExitUnknown || err != nil || len(kept) != 2 || !strings.Contains(said.String(), "custody absence") {
		t.Errorf("exit %d, %d promises, %v:\n%s", code, len(kept), err, &said)
	}
}
