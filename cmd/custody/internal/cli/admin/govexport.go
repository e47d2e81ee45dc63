package admin

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func exportCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "export FILE",
		Short: "Write today's members with proof, for anyone who knows only old addresses",
		Long:  "Write today's members with a proof from the genesis. The file holds no trade and no secret.\nIt is for 'custody gov import', and for the key members in a node's configuration.",
		Args:  cli.Arguments("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cli.MustBeNew(args[0]); err != nil {
				return err
			}
			c, err := a.Client()
			if err != nil {
				return err
			}
			defer c.Close()
			m, err := c.AskMembers(cmd.Context())
			if err != nil {
				return err
			}
			fetched, _, err := c.PolicyBundle(cmd.Context())
			switch {
			case m.Proof == nil && err != nil:
				return err
			case m.Proof == nil:
				m.Proof = fetched
			case err != nil:
				a.Warn(fmt.Errorf("these are the members that this computer last saw; if the node has moved, export again with --node HOST:PORT: %w", err))
			}
			if err := cli.WriteNew(args[0], m.Proof); err != nil {
				return err
			}
			return a.Say("%s proves %s.", args[0], summary(m))
		},
	}
}

func importCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "import FILE",
		Short: "Verify a file from 'custody gov export', and use its members from now on",
		Args:  cli.Arguments("FILE"),
		RunE: func(_ *cobra.Command, args []string) error {
			genesis, _, err := a.Genesis()
			if err != nil {
				return err
			}
			proof, err := keyfile.ReadLimited(args[0], bundle.BytesMax)
			if err != nil {
				return err
			}
			c, err := a.ClientOf(nil)
			if err != nil {
				return err
			}
			defer c.Close()
			if err := c.TrustMembers(proof); err != nil {
				return &cli.ExitError{Code: cli.ExitTampered, Err: fmt.Errorf("%s: %w", args[0], err), Hint: "Nothing was changed. Ask your association for the file again."}
			}
			if err := a.KeepMembers(genesis, c.Members()); err != nil {
				return err
			}
			return a.Say("This computer knows %s.", summary(c.Members()))
		},
	}
}

func summary(m client.Members) string {
	var nodes []string
	for _, n := range m.InForce.Nodes {
		nodes = append(nodes, n.Association+" at "+n.ClientAddress)
	}
	return fmt.Sprintf("the members as of entry %d: %s", m.Revision().Index, telling.List(nodes, "and"))
}
