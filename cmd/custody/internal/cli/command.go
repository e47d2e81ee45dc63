package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Group makes a command that only holds others.
func Group(use, short string, commands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use:   use,
		Short: short,
		Args:  noSuchCommand,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(commands...)
	return cmd
}

// demandArguments gives each command without Args those that its use line names before any flag.
func demandArguments(commands []*cobra.Command) {
	for _, cmd := range commands {
		if cmd.Args == nil && !cmd.DisableFlagParsing {
			use, _, _ := strings.Cut(strings.ReplaceAll(cmd.Use, "[-", "-"), " -")
			cmd.Args = Arguments(strings.Fields(use)[1:]...)
		}
		demandArguments(cmd.Commands())
	}
}

// With makes the RunE of a command that begins by opening something, such as App.OwnShop.
func With[T any](open func() (T, error), run func(*cobra.Command, T, []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		opened, err := open()
		if err != nil {
			return err
		}
		return run(cmd, opened, args)
	}
}

// On makes the RunE of a command that begins by reading its first argument, such as with App.Item.
func On[T any](read func(string) (T, error), run func(*cobra.Command, T, []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		return With(func() (T, error) { return read(args[0]) }, run)(cmd, args)
	}
}

// Arguments demands arguments by name: [NAME] may be left out, NAME... repeated.
func Arguments(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		least, most := len(names), len(names)
		for _, name := range names {
			if strings.HasPrefix(name, "[") {
				least--
			}
			if strings.Contains(name, "...") {
				most = len(args)
			}
		}
		switch {
		case len(args) < least:
			return Usage(cmd, "%s, expected %d: %s", telling.Count(len(args), "argument"), least, strings.Join(names, " "))
		case len(args) > most && most == 1 && strings.Trim(names[0], "[]") == "ITEM":
			return Usage(cmd, "%s, expected 1: this command takes one item; run it once for each", telling.Count(len(args), "argument"))
		case len(args) > most:
			return Usage(cmd, "%s, expected %d: %s; put quotes around a name with spaces", telling.Count(len(args), "argument"), most, cmp.Or(strings.Join(names, " "), "only flags"))
		}
		return nil
	}
}

// usageError is a wrong command line.
type usageError struct {
	command string
	text    string
}

func (e *usageError) Error() string { return e.text }

// Usage is the error of a wrong command line; it names the command whose --help is of use.
func Usage(cmd *cobra.Command, format string, args ...any) error {
	return &usageError{command: cmd.CommandPath(), text: fmt.Sprintf(format, args...)}
}
