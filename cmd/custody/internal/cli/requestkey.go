package cli

import (
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// RequestIDFlag adds --request-id.
func RequestIDFlag(cmd *cobra.Command, id *string) {
	cmd.Flags().StringVar(id, "request-id", "", "your own `id` for this request, such as an order number; a repeat changes nothing and prints the first result")
}

// RequestKey identifies the command line, whatever the order of its flags. Flags that only say
// how to connect, ask, wait or print do not count.
func (a *App) RequestKey(id string) (planning.RequestKey, error) {
	flags := a.running.Flags()
	if flags.Changed("request-id") && strings.TrimSpace(id) == "" { // a script's variable is unset
		return planning.RequestKey{}, fault.New(fault.Missing, "request-id", "it is empty: expected an id such as an order number")
	}
	values := map[string][]string{}
	// Parse again: not every flag can print its value as it was typed.
	again := pflag.NewFlagSet("", pflag.ContinueOnError)
	again.SetNormalizeFunc(flags.GetNormalizeFunc())
	again.AddFlagSet(flags)
	err := again.ParseAll(a.args, func(f *pflag.Flag, value string) error {
		global := a.running.InheritedFlags().Lookup(f.Name) != nil && f.Name != "discreet" && f.Name != "public"
		if !global && !slices.Contains([]string{"request-id", "yes", "accept", "strict", "dry-run", "wait", "queue"}, f.Name) {
			values[f.Name] = append(values[f.Name], "--"+f.Name+"="+value)
		}
		return nil
	})
	if err != nil {
		return planning.RequestKey{}, err
	}
	request := again.Args()
	for _, name := range slices.Sorted(maps.Keys(values)) {
		request = append(request, values[name]...)
	}
	return planning.NewRequestKey(id, request...)
}
