package cli

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/node/keyfile"
)

// WithOutFlag adds --out to a command that prints a document. Redirection is no substitute:
// Windows PowerShell rewrites redirected output as UTF-16.
func (a *App) WithOutFlag(cmd *cobra.Command) *cobra.Command {
	path := cmd.Flags().String("out", "", "`file` to write; it must not exist yet; default: print")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.OutputTo(*path, func() error { return run(cmd, args) })
	}
	return cmd
}

// OutputTo calls run with standard output going to a new file that only its owner can read.
// If path is empty it just calls run. If run prints nothing, no file is written.
func (a *App) OutputTo(path string, run func() error) error {
	if path == "" {
		return run()
	}
	if err := MustBeNew(path); err != nil {
		return err
	}
	var output bytes.Buffer
	stdout := a.Out
	a.Out = &output
	runErr := run() // a command can print its findings and still fail
	a.Out = stdout
	if output.Len() == 0 {
		return runErr
	}
	err := keyfile.WriteNew(path, output.Bytes(), 0o600)
	if err == nil && a.Output == "text" {
		fmt.Fprintf(a.Out, "Saved as %s.\n", path)
	}
	return cmp.Or(err, runErr)
}
