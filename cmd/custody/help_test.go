package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
)

func TestHelp(t *testing.T) {
	help := func(args ...string) string {
		var out strings.Builder
		a := &cli.App{Out: &out, Err: &out, Account: account.Account{Env: func(string) string { return "" }}}
		if code := a.Run(t.Context(), args, commands(a)...); code != 0 {
			t.Fatalf("custody %q: exit code %d\n%s", args, code, &out)
		}
		return out.String()
	}
	first := help("--help")
	lines := strings.Split(first, "\n")
	if len(lines) > 24 || slices.ContainsFunc(lines, func(line string) bool { return len(line) > 80 }) {
		t.Errorf("the first page does not fit 24 lines of 80 columns:\n%s", first)
	}
	_, names, _ := strings.Cut(first, "TOPIC:")
	topics := ""
	for name := range strings.SplitSeq(names, ",") {
		topics += help("help", strings.TrimSpace(name))
	}
	all := help("help", "all")
	for _, cmd := range commands(&cli.App{}) {
		if row := "\n  " + cmd.Name() + " "; cmd.IsAvailableCommand() && !(strings.Contains(all, row) && strings.Contains(topics, row)) {
			t.Errorf("%s is missing from 'help all' or from the topics", cmd.Name())
		}
	}
}
