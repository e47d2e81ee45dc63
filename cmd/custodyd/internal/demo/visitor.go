package demo

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// This file has what a visitor needs to use the running ledger from a second terminal.

// envFile sets up a shell for the demo's ledger. docs/quickstart.md lists its variables.
const envFile = "env"

// writeEnvFile writes envFile in the syntax that sh, bash and zsh share. All its paths are absolute.
func (p *play) writeEnvFile() {
	var script strings.Builder
	script.WriteString("# Points a shell at the demo's ledger. Load this file with 'source'.\n")
	script.WriteString("# These variables could lead to your own business, which the demo must not touch.\n")
	script.WriteString("unset CUSTODY_PROFILE CUSTODY_KEY CUSTODY_NODE CUSTODY_BOOK CUSTODY_AGENT\n")
	fmt.Fprintf(&script, "export PATH=%s:\"$PATH\"\n", commandLine(filepath.Dir(p.options.Custody)))
	for _, variable := range []struct{ name, value string }{
		{"DEMO", p.dir},
		{"CUSTODY_HOME", p.path(homeDir)},
		{"CUSTODY_GENESIS", p.path(genesisPath)},
		{keyfile.PassphraseFileVariable, p.path(passphraseFile)},
		{"CUSTODY_AUDIT_KEY", p.path(auditorKey)},
		{"SELLER_KEY", p.path(keyPath(p.dealers[shop]))},
		{"BUYER_KEY", p.path(keyPath(p.dealers[supplier]))},
		{"BUYER_ID", p.dealers[supplier].Party().String()},
		{"ASSOCIATION_KEY", p.path(keyPath(p.associations[0]))},
	} {
		fmt.Fprintf(&script, "export %s=%s\n", variable.name, commandLine(variable.value))
	}
	p.write(envFile, []byte(script.String()))
}

// commands returns lines to paste into a shell while the nodes run. A test compares them with the README's.
func (p *play) commands() []story.Command {
	return []story.Command{
		{What: "set up the shell", Line: "source " + commandLine(p.path(envFile))},
		{What: "Corner Shop registers a stone",
			Line: `custody register --key "$SELLER_KEY" --stock S-1 --carat 1.05 --nature natural --origin Canada --acquired stock-before-joining`},
		{What: "Corner Shop offers the stone to North Gems", Line: `custody send S-1 --key "$SELLER_KEY" --to "North Gems" --mode sale`},
		{What: "North Gems sees the offer", Line: `custody inbox --key "$BUYER_KEY"`},
		{What: "North Gems accepts, and waits until the sale is final", Line: `custody receive 1 --key "$BUYER_KEY" --wait final`},
		{What: "an auditor checks the whole ledger", Line: `custody-audit audit --genesis "$CUSTODY_GENESIS"`},
	}
}

// tellCommands prints the commands without comments, because an interactive zsh would try to run a comment.
func (p *play) tellCommands() {
	out := p.options.Out
	fmt.Fprint(out, "\nThe ledger keeps running. To register, send, accept and audit a stone, paste this in another terminal:\n\n")
	for _, command := range p.story.Commands {
		fmt.Fprintf(out, "  %s\n", command.Line)
	}
	fmt.Fprint(out, "\nTo trade with keys of your own, see docs/quickstart.md. To write a gRPC client, see docs/developer/clients.md.\n")
}
