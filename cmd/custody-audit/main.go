// Command custody-audit is an auditor's own program. It audits, watches and witnesses a custody ledger, and has none of
// the shop's code, so that there is little to trust. scripts/layout lists the packages that it may link.
package main

import (
	"context"
	_ "embed"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/custodyledger/custodyledger/cmd/internal/collector"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/cmd/internal/logqueue"
	"github.com/custodyledger/custodyledger/cmd/internal/usage"
	"github.com/custodyledger/custodyledger/node/host/version"
)

func main() {
	collector.Tune()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the program at once
	code := run(ctx, os.Args[1:], os.Getenv, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// app is one run of the program.
type app struct {
	access
	out, err io.Writer
	output   string // --output

	isTerminal           bool            // standard error is a terminal
	queuedOut, queuedErr *logqueue.Queue // are out and err in a watch, and otherwise nil
}

// run executes a command line, and returns its exit code.
func run(ctx context.Context, args []string, env func(string) string, stdout, stderr io.Writer) int {
	a := &app{env: env, out: stdout, err: stderr}
	a.warn = func(err error) { fmt.Fprintf(a.err, "warning: %v\n", err) }
	if file, ok := stderr.(*os.File); ok {
		a.isTerminal = term.IsTerminal(int(file.Fd()))
	}
	defer a.close()
	root := a.rootCommand()
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	err := root.ExecuteContext(ctx)
	a.finish(err)
	return exit.Code(err)
}

// detachOutput lets a watch go on whatever becomes of those who read its output.
func (a *app) detachOutput() {
	a.queuedErr = logqueue.New(a.err, func(lines uint64) []byte {
		return fmt.Appendf(nil, "warning: %d lines were dropped because standard error did not take them\n", lines)
	})
	a.queuedErr.Detach()
	a.queuedOut = logqueue.New(a.out, nil) // a notice would not be JSON, and each checkpoint covers those before it
	a.out, a.err = a.queuedOut, a.queuedErr
}

// finish prints the error of a command, if there is one, after all of the command's output.
func (a *app) finish(err error) {
	if a.queuedOut != nil {
		a.queuedOut.Close()
		defer a.queuedErr.Close()
	}
	if err != nil {
		a.printError(err)
	}
}

//go:embed limits.txt
var limits string

const rootHelp = `{{.Long}}
{{range .Commands}}{{if .IsAvailableCommand}}
  {{rpad .Name 8}} {{.Short}}{{end}}{{end}}

For example:
  custody-audit audit --genesis genesis.json --key auditor.key --state state
After 'custody join', leave out --genesis and --key.

Exit codes: 0 all holds, 1 wrong use, 2 refused, 3 a source could not be read,
5 something does not hold. 'custody-audit COMMAND --help' lists the flags.
`

func (a *app) rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:           "custody-audit",
		Long:          "custody-audit verifies a ledger from its entries alone, and trusts no node.",
		Version:       version.Text(),
		SilenceUsage:  true,
		SilenceErrors: true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			if a.output != "text" && a.output != "json" {
				return usageError(cmd, fmt.Errorf("--output %q: expected text or json", a.output))
			}
			return nil
		},
	}
	root.CompletionOptions.HiddenDefaultCmd = true
	root.SetFlagErrorFunc(usageError)
	root.PersistentFlags().StringVarP(&a.output, "output", "o", "text", "text or json")
	usage.Simplify(root)
	usage.AddLimits(root, limits)

	// The commands are listed in the order in which an auditor needs them, and have the usual help.
	cobra.EnableCommandSorting = false
	for _, cmd := range []*cobra.Command{a.keyCommand(), a.auditCommand(), a.watchCommand(), a.reportCommand(), a.exportCommand(), a.tablesCommand(), a.verifyCommand()} {
		cmd.SetHelpTemplate(root.HelpTemplate())
		root.AddCommand(cmd)
	}
	root.SetHelpTemplate(rootHelp)
	return root
}

func usageError(cmd *cobra.Command, err error) error {
	return &exit.Error{Code: exit.Local, Err: err, Hint: fmt.Sprintf("'%s --help' says how it is used.", cmd.CommandPath())}
}

// arguments demands exactly the named arguments of a command.
func arguments(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) < len(names):
			return usageError(cmd, fmt.Errorf("%s is missing", names[len(args)]))
		case len(args) > len(names):
			return usageError(cmd, fmt.Errorf("unexpected argument %q", args[len(names)]))
		}
		return nil
	}
}
