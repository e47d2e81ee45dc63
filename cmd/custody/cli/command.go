package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/custodyledger/custodyledger/cmd/custody/words"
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
		case len(args) > most:
			return Usage(cmd, "%s, expected %d: %s; put quotes around a name with spaces", telling.Count(len(args), "argument"), most, cmp.Or(strings.Join(names, " "), "only flags"))
		}
		return nil
	}
}

// choiceFlag is a flag that takes one of the words of an enum.
type choiceFlag[E words.Enum] struct{ value *E }

func (f choiceFlag[E]) String() string {
	if f.value == nil {
		return ""
	}
	return words.Of(*f.value)
}

func (f choiceFlag[E]) Set(text string) (err error) {
	*f.value, err = words.Parse[E](text)
	return err
}

func (f choiceFlag[E]) Type() string { return "word" }

// Choice adds a flag that takes one of the words of an enum, with completion of them.
func Choice[E words.Enum](cmd *cobra.Command, value *E, name, help string) {
	cmd.Flags().Var(choiceFlag[E]{value}, name, help+": "+telling.List(words.All[E](), "or"))
	complete := func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return words.All[E](), cobra.ShellCompDirectiveNoFileComp
	}
	if err := cmd.RegisterFlagCompletionFunc(name, complete); err != nil {
		panic(err)
	}
}

// Require says of flags of the command that it does not run without them. It panics
// if there is no such flag.
func Require(cmd *cobra.Command, flags ...string) {
	for _, name := range flags {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err)
		}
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

// FlagAliases lets people type other likely names for one flag of a command.
func FlagAliases(cmd *cobra.Command, name string, aliases ...string) {
	cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, typed string) pflag.NormalizedName {
		if slices.Contains(aliases, typed) {
			typed = name
		}
		return pflag.NormalizedName(typed)
	})
}
