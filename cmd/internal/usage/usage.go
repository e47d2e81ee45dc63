// Package usage lays out the help of the programs.
package usage

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func init() { cobra.AddTemplateFunc("flagTable", flagTable) }

// Simplify makes the help of root and its subcommands show a switch as "--yes", and not as "--yes[=true|false]".
func Simplify(root *cobra.Command) {
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages", " | flagTable"))
}

// flagTable is pflag's table for copies of the flags that pflag does not recognize as switches.
func flagTable(flags *pflag.FlagSet) string {
	shown := pflag.NewFlagSet("", pflag.ContinueOnError)
	shown.SortFlags = flags.SortFlags
	flags.VisitAll(func(flag *pflag.Flag) {
		plain := *flag
		if flag.Value.Type() == "bool" {
			plain.Value = struct{ pflag.Value }{flag.Value} // hides the method IsBoolFlag
		}
		shown.AddFlag(&plain)
	})
	return shown.FlagUsages()
}
