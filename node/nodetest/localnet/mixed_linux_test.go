package localnet_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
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

// At every step of a rolling upgrade, also while a node is stopped, each running node serves summaries of the
// newest version.
func TestSummariesThroughoutAnUpgrade(t *testing.T) {
	t.Parallel()
	released := releasedProgram(t)
	n := launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: program})
	}, func(net *localnet.Net) {
		for _, node := range net.Nodes() {
			node.Program = released
		}
	})
	n.admit()
	stone := n.finalStone()
	wantSummaries := func() {
		running := slices.DeleteFunc(slices.Clone(n.Nodes()), func(node *localnet.Node) bool { return !node.Running() })
		upgraded := slices.DeleteFunc(slices.Clone(running), func(node *localnet.Node) bool { return node.Program == released })
		for _, node := range running {
			const want = signed.VersionNewest
			reader := n.clientAt(node, false)
			failure := fmt.Sprintf("with %d of %d running nodes upgraded, %s serves no version %d", len(upgraded), len(running), node.Member.Node, want)
			n.await(failure, func() bool { // the nodes may have to elect a leader first
				found, err := reader.Summaries(n.ctx, stone)
				return err == nil && found[stone] != nil && found[stone].Version == want
			})
		}
	}
	wantSummaries()
	for _, node := range n.Nodes() {
		n.must(node.Stop(n.ctx))
		wantSummaries()
		node.Program = programtest.Path(t, "custodyd")
		n.must(node.Restart(n.ctx))
		wantSummaries()
	}
}
