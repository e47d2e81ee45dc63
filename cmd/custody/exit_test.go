package main

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
)

// TestUnreachableSaysWhatWasRecorded: only a command that writes says that it has
// not. Every writing command is known as one.
func TestUnreachableSaysWhatWasRecorded(t *testing.T) {
	genesis := filepath.Join(t.TempDir(), "genesis.json")
	if err := os.WriteFile(genesis, apitest.New(t).File, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args string
		says bool
	}{
		{"show " + ledger.ItemID{1}.String(), false},
		{"gov show", false},
		{"bundle --governance -o none", false},
		{"withdraw " + ledger.ItemID{1}.String(), true},
		{"import stock.csv", true},
	} {
		var err bytes.Buffer
		a := &cli.App{In: strings.NewReader(""), Out: io.Discard, Err: &err, Account: account.Account{Now: time.Now, Env: func(string) string { return "" }}}
		all := commands(a)
		root := &cobra.Command{}
		root.AddCommand(all...)
		cmd, left, found := root.Find(strings.Fields(c.args))
		if found != nil {
			t.Fatal(found)
		}
		cmd.RunE = func(*cobra.Command, []string) error { return &client.Unreachable{} }
		cmd.Args = nil
		a.Run(t.Context(), strings.Fields(c.args+" --genesis "+genesis), all...)
		if says := strings.Contains(err.String(), "Nothing was recorded."); says != c.says {
			t.Errorf("custody %s %v: %s", c.args, left, err.String())
		}
	}
}
