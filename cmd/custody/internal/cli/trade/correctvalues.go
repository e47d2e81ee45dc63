package trade

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

// fixFlags are those of 'custody correct' that leave the choice of events to the service.
type fixFlags struct {
	registry.Fix
	set  []string
	list bool
}

func (f *fixFlags) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.list, "values", false, "list the present values, by the names that --set takes")
	cmd.Flags().StringArrayVar(&f.set, "set", nil, "`NAME=VALUE`: the right value, or none if it is unknown; may be repeated")
	cmd.Flags().BoolVar(&f.Lot, "lot", false, "with --set: also fix your other unsold items of the same lot")
	cmd.Flags().BoolVar(&f.Sold, "sold", false, "with --set: also fix the items of the same lot that you sold; members get a proposal")
	cmd.Flags().BoolVar(&f.NewID, "new-id", false, "with --set: void the item and register it anew, if the rules have no other way")
}

func (f *fixFlags) given() bool { return f.list || f.set != nil || f.Lot || f.Sold || f.NewID }

func (f *fixFlags) run(a *cli.App, cmd *cobra.Command, action *cli.Action, item string) error {
	for _, name := range append([]string{"nature", "treatments", "line"}, correctionFlags...) {
		if cmd.Flags().Changed(name) {
			return cli.Usage(cmd, "--%s does not go with --set or --values; give each value with --set", name)
		}
	}
	if f.list == (f.set != nil) {
		return cli.Usage(cmd, "give either --values or --set")
	}
	if f.list {
		return showValues(a, item)
	}
	f.Values = typedgoods.Values{}
	for _, pair := range f.set {
		name, value, ok := strings.Cut(pair, "=")
		name = strings.Replace(name, "color", "colour", 1)
		if _, twice := f.Values[name]; !ok || twice {
			return cli.Usage(cmd, "--set %.60q: expected NAME=VALUE, with each name once", pair)
		}
		f.Values[name] = value
	}
	if err := offerMoveUp(a, action, item); err != nil {
		return err
	}
	return action.RunBatch(a, item, func(s *shop.Service, t stock.Target) (*planning.Batch, error) {
		b, err := s.Proposals.PlanFix(a.Context(), t, f.Fix)
		if invalid, ok := errors.AsType[*fault.Error](err); ok && invalid.Field != "" {
			err = fault.New(invalid.Code, "set", "%s: %w", invalid.Field, invalid.Err)
		}
		return b, err
	})
}

func showValues(a *cli.App, item string) error {
	s, err := a.SyncedShop()
	if err != nil {
		return err
	}
	t, err := a.Target(item)
	if err != nil {
		return err
	}
	values, err := s.Proposals.Values(a.Context(), t)
	return a.Show(presentValues{values}, err)
}

type presentValues struct {
	Values typedgoods.Values `json:"values"`
}

func (r presentValues) Text(w io.Writer) {
	for _, name := range slices.Sorted(maps.Keys(r.Values)) {
		if value := r.Values[name]; value != "" {
			fmt.Fprintf(w, "%s=%s\n", name, value)
		}
	}
}
