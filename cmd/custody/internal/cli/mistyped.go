package cli

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

func noSuchCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if args[0] == "transfer" && !cmd.HasParent() {
		return Usage(cmd, "unknown command %q; a transfer has two signed steps: the seller runs 'custody send', "+
			"and the buyer runs 'custody receive'. 'custody audit' then verifies the ledger", args[0])
	}
	var names []string
	for _, below := range cmd.Commands() {
		if !below.Hidden {
			names = append(names, below.Name())
		}
	}
	nearest := telling.List(words.Nearest(args[0], names)[:min(len(names), 4)], "or")
	if !cmd.HasParent() {
		return Usage(cmd, "unknown command %q; did you mean %s?", args[0], nearest)
	}
	return Usage(cmd, "%s has no command %q; did you mean %s?", cmd.CommandPath(), args[0], nearest)
}

func flagError(cmd *cobra.Command, err error) error {
	// The flags of an unknown command are unknown too, but the command is the mistake.
	if arguments := cmd.Flags().Args(); !cmd.HasParent() && len(arguments) > 0 {
		return noSuchCommand(cmd, arguments)
	}
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		flag := invalid.GetFlag()
		if flag.Value.Type() == "word" {
			return Usage(cmd, "--%s: %v", flag.Name, invalid.Unwrap())
		}
		return Usage(cmd, "--%s %q cannot be read as a %s (%s)", flag.Name, invalid.GetValue(), cmp.Or(kinds[flag.Value.Type()], "whole number"), usageOf(flag))
	}
	var names []string
	cmd.Flags().VisitAll(func(flag *pflag.Flag) { names = append(names, "--"+flag.Name) })
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		return Usage(cmd, "%v%s", err, words.Suggest("--"+unknown.GetSpecifiedName(), names))
	}
	return Usage(cmd, "%v", err)
}

var kinds = map[string]string{"duration": "duration such as 30s or 8h", "bool": "switch: true or false", "stringSlice": "list with commas"}

func usageOf(flag *pflag.Flag) string {
	_, usage := pflag.UnquoteUsage(flag)
	return usage
}

var lastFlags = lazyregexp.New(`\[([^\]]*)\][^\[]*$`)

// checkFlags runs before cobra's own checks, which name flags but not what they take.
func checkFlags(cmd *cobra.Command) error {
	var missing []string
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if isRequired(flag) && !flag.Changed && !cmd.DisableFlagParsing {
			missing = append(missing, flag.Name)
		}
	})
	conjunction := "and"
	if err := cmd.ValidateFlagGroups(); err != nil {
		m := lastFlags.FindStringSubmatch(err.Error())
		switch {
		case m == nil:
			return Usage(cmd, "%v", err)
		case strings.Contains(err.Error(), "were all set"):
			return Usage(cmd, "--%s do not go together; leave one out", strings.ReplaceAll(m[1], " ", " and --"))
		case !strings.Contains(err.Error(), "at least one"):
			missing = append(missing, strings.Fields(m[1])...)
		case missing == nil:
			missing, conjunction = strings.Fields(m[1]), "or"
		}
	}
	if missing == nil {
		return nil
	}
	for i, name := range missing {
		missing[i] = fmt.Sprintf("--%s (%s)", name, usageOf(cmd.Flags().Lookup(name)))
	}
	return Usage(cmd, "something is missing; add %s", telling.List(missing, conjunction))
}

var outputFlag = lazyregexp.New(`^(?:-y?o=?|--output=?)(json|text|)$`)

// typedOutput returns the value of --output, or "". Parsing stops at a wrong flag, and may not have reached it.
func typedOutput(args []string) (output string) {
	for i, arg := range args {
		switch m := outputFlag.FindStringSubmatch(arg); {
		case arg == "--":
			return output
		case m == nil:
		case m[1] != "":
			output = m[1]
		case i+1 < len(args):
			output = args[i+1]
		}
	}
	return output
}
