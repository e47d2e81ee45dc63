// Package gov holds the commands by which associations change whose signatures make a
// checkpoint final.
package gov

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Command is 'custody gov'.
func Command(a *cli.App) *cobra.Command {
	return cli.Group("gov", "Associations: whose signatures make a checkpoint final, and how that changes",
		showCommand(a), proposeCommand(a), approveCommand(a))
}

// governanceSession opens the key and asks a node for the policy.
func governanceSession(ctx context.Context, a *cli.App) (*cli.Session, *custodyv1.GetPolicyResponse, error) {
	s, err := a.Session()
	if err != nil {
		return nil, nil, err
	}
	policy, err := s.GetPolicy(ctx, client.Linearizable)
	if err != nil {
		s.Close()
		return nil, nil, err
	}
	return s, policy, nil
}

// agree asks before something is signed in the name of an association.
func agree(a *cli.App, yes bool) error {
	if yes {
		return nil
	}
	return a.Confirm("Sign and send this?")
}
