package admin

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func exportCommand(a *cli.App) *cobra.Command {
	var offline bool
	cmd := &cobra.Command{
		Use:   "export FILE",
		Short: "Write today's members with proof, for anyone who knows only old addresses",
		Long:  "Write today's members with a proof from the genesis. The file holds no trade and no secret.\nIt is for 'custody gov import', and for the key members in a node's configuration.",
		Args:  cli.Arguments("FILE"),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := cli.MustBeNew(args[0]); err != nil {
				return err
			}
			read := currentMembers
			if offline {
				read = cachedMembers
			}
			m, err := read(a)
			if err != nil {
				return err
			}
			if err := cli.WriteNew(args[0], m.Proof); err != nil {
				return err
			}
			return a.Say("%s proves %s.", args[0], summary(m))
		},
	}
	cmd.Flags().BoolVar(&offline, "offline", false, "ask no node, and write the members that this computer last saw")
	return cmd
}

// currentMembers returns the members with a proof of the last change that a node knows.
func currentMembers(a *cli.App) (m client.Members, err error) {
	c, err := a.Client()
	if err != nil {
		return m, err
	}
	defer c.Close()
	if _, err := c.AskMembers(a.Context()); err != nil {
		return m, err
	}
	fetched, _, err := c.PolicyBundle(a.Context())
	if errors.Is(err, client.ErrUnreachable) {
		return m, &cli.ExitError{Code: cli.ExitUnreachable, Err: err, Hint: "No file was written. If the node has moved, " +
			"add --node HOST:PORT. For a recovery, --offline writes the members that this computer last saw."}
	}
	if err != nil {
		return m, err
	}
	state, err := office.ReadVoteState(a.Context(), &a.Account, c)
	if err != nil {
		return m, err
	}
	if state.Unproven() {
		return m, &cli.ExitError{Code: cli.ExitUnreachable, Err: errors.New("the last change of members is not final yet"),
			Hint: "No file was written. Try again in a minute."}
	}
	if m = c.Members(); m.Proof == nil {
		m.Proof = fetched
	}
	return m, nil
}

func cachedMembers(a *cli.App) (client.Members, error) {
	m, err := a.Members()
	if err == nil && m.Proof == nil {
		err = errors.New("this computer has seen no change of members since the genesis; use another, or leave out --offline")
	}
	return m, err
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
