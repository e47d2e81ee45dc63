package localnet_test

import (
	"context"
	"testing"

	"github.com/custodyledger/custodyledger/node/localnet"
	"github.com/custodyledger/custodyledger/node/localnet/programtest"
)

// mixedNetwork has two nodes of today's build and one of the previous release.
type mixedNetwork struct {
	*network
	leader *localnet.Node
	today  *localnet.Node // a follower of today's build
	other  *localnet.Node // the second follower, whose release is not the leader's
}

// withEitherLeader runs a test on two mixed networks: one led by the previous release, and one by today's build.
// The dealers are admitted.
func withEitherLeader(t *testing.T, test func(*testing.T, mixedNetwork)) {
	released := releasedProgram(t)
	for name, leads := range map[string]string{"released leader": released, "today's leader": programtest.Path(t, "custodyd")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, startMixed(t, released, leads))
		})
	}
}

// startMixed starts a mixed network whose leader runs the program leads.
func startMixed(t *testing.T, released, leads string) mixedNetwork {
	n := launch(t, func(ctx context.Context, _ string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: programtest.Path(t, "custodyd")})
	}, func(net *localnet.Net) {
		for _, node := range net.Nodes() {
			node.Program = leads
		}
	})
	n.admit()

	// Every node began with the leader's program. Restarting a follower causes no election.
	leader, err := n.Leader(n.ctx)
	n.must(err)
	var followers []*localnet.Node
	for _, node := range n.Nodes() {
		if node != leader {
			followers = append(followers, node)
		}
	}
	programs := []string{programtest.Path(t, "custodyd"), released}
	if leads == released {
		programs[1] = programs[0]
	}
	for i, node := range followers {
		if node.Program != programs[i] {
			n.must(node.Stop(n.ctx))
			node.Program = programs[i]
			n.must(node.Restart(n.ctx))
		}
	}
	return mixedNetwork{network: n, leader: leader, today: followers[0], other: followers[1]}
}
