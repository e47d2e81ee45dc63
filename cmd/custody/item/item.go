// Package item holds the commands that record something of goods: registrations, changes
// of matter, documents, disputes and holds.
package item

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
)

// Command is 'custody item'.
func Command(a *cli.App) *cobra.Command {
	return cli.Group("item", "Register a stone or a parcel, or take a registration back", Register(a), Void(a))
}
