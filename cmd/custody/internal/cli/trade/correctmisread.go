package trade

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
)

// misreadFlags are those of 'custody correct --misread', which takes any number of items, and of
// 'custody correct --kept', which takes none.
type misreadFlags struct{ given, right, kept bool }

func (f *misreadFlags) add(cmd *cobra.Command) {
	var others []string
	cmd.Flags().VisitAll(func(flag *pflag.Flag) { others = append(others, flag.Name) })
	cmd.Flags().BoolVar(&f.given, "misread", false, "take off the mining countries that were misread in a list: of all items, or of those named")
	cmd.Flags().BoolVar(&f.right, "right", false, "with --misread and items: their recorded origin is true, so keep it")
	cmd.Flags().BoolVar(&f.kept, "kept", false, "put the corrections that only your book has on the record")
	cmd.MarkFlagsMutuallyExclusive("misread", "kept")
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		switch {
		case f.right && (!f.given || len(args) == 0):
			return cli.Usage(cmd, "--right goes with --misread and the items whose origin is true")
		case f.kept && len(args) > 0:
			return cli.Usage(cmd, "--kept takes no item; it lists them all before you sign")
		case !f.given && !f.kept:
			return cli.Arguments("ITEM")(cmd, args)
		}
		for _, name := range others {
			if cmd.Flags().Changed(name) {
				return cli.Usage(cmd, "--%s does not go with --misread or --kept; make two corrections", name)
			}
		}
		return nil
	}
}

func (f *misreadFlags) run(a *cli.App, action *cli.Action, items []string) error {
	if f.kept {
		return action.Run(a, request.Of(request.KeptCorrections{}))
	}
	return action.Commit(a, func(*shop.Service) (request.Request, error) {
		ids, err := resolveItems(a, items)
		return request.Of(registry.Misread{Right: f.right, Items: ids}), err
	})
}
