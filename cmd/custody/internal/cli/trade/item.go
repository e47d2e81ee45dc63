package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
)

// Item is 'custody item'.
func Item(a *cli.App) *cobra.Command {
	return cli.Group("item", "Register a stone or a parcel, or take a registration back", Register(a), Void(a))
}
