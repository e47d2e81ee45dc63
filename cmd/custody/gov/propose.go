package gov

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodekey"
)

func proposeCommand(a *cli.App) *cobra.Command {
	var quorum uint32
	var identity string
	var yes bool
	cmd := &cobra.Command{
		Use:   "propose --key GOVERNANCE_KEY [--quorum N] [--identity DIR]",
		Short: "Association: propose another quorum, or new keys of your own node",
		Long: `Propose, in the name of your association, another quorum or new keys of your own
node, and approve it by doing so. The new keys are those that 'custodyd init keys'
made last in the node's identity folder; they sign the proposal too.

It is adopted with the approvals of as many associations as the policy in force
asks for, and in force once a final checkpoint of that policy covers the adoption.
A newer proposal of your association takes the place of its older one.`,
		Args: cli.Arguments(),
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			var keys *client.NodeKeys
			if identity != "" {
				keys = &client.NodeKeys{}
				if keys.Node, keys.Log, keys.Cosigner, keys.Statement, err = nodekey.Latest(identity); err != nil {
					return err
				}
			}
			s, policy, err := governanceSession(cmd.Context(), a)
			if err != nil {
				return err
			}
			defer s.Close()
			if quorum == 0 {
				quorum = policy.Quorum
			}
			fmt.Fprintf(a.Err, "This proposes, in the name of your association: quorum %d%s\n", quorum, keysText(keys))
			if err := agree(a, yes); err != nil {
				return err
			}
			event, err := s.Author.PolicyPropose(ledger.PolicyID(policy.Id), quorum, keys)
			if err != nil {
				return err
			}
			return a.Append(cmd.Context(), s.Client, event, "The policy is proposed; 'custody gov show' says who has approved it.")
		},
	}
	cmd.Flags().Uint32Var(&quorum, "quorum", 0, "`number` of associations that make a checkpoint final; default: as now")
	cmd.Flags().StringVar(&identity, "identity", "", "identity `folder` of your node, with its new keys")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask before signing")
	a.RecordsOne(cmd)
	return cmd
}

func keysText(keys *client.NodeKeys) string {
	if keys == nil {
		return ", and no other keys"
	}
	text := func(key sign.PrivateKey) string { return ledger.KeyText(key.Public()) }
	return fmt.Sprintf(", and new keys of node %s:\n  log key        %s\n  cosigner key   %s\n  statement key  %s", keys.Node, text(keys.Log), text(keys.Cosigner), text(keys.Statement))
}
