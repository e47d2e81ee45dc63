package localnet_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// conditionsAt returns what today's `custodyd status` says of each node, by node id. Two copies of a node give two words.
func (n *network) conditionsAt(today *localnet.Node) map[string]string {
	output, _ := today.Custodyd(n.ctx, "status", "--genesis", n.GenesisPath(), "-o", "json") // it exits 1 for a silent node
	var rows []struct{ Node, Condition string }
	_ = json.Unmarshal([]byte(output), &rows) // without rows, the caller asks again
	conditions := map[string]string{}
	for _, row := range rows {
		conditions[row.Node] = strings.TrimSpace(conditions[row.Node] + " " + row.Condition)
	}
	return conditions
}

// One node is away while a node of today's build restarts. The leader must not count the waiting node as a voter.
func TestWaitAmongTwoReleases(t *testing.T) {
	t.Parallel()
	withEitherLeader(t, func(t *testing.T, n mixedNetwork) {
		await := func(want ...string) {
			t.Helper()
			n.await("the nodes' states are not as expected", func() bool {
				got := n.conditionsAt(n.today)
				return slices.Equal([]string{got[n.leader.Member.Node], got[n.today.Member.Node], got[n.other.Member.Node]}, want)
			})
		}
		n.finalStone()
		await("serving", "serving", "serving")

		n.must(n.today.Stop(n.ctx)) // first, so that it gets no ticket
		n.other.Kill()
		n.must(n.today.Start())
		await("no-leader", "waiting", "unreachable")

		_, err := n.today.Custodyd(n.ctx, "stop-waiting", n.other.Member.Node, "--config", n.today.ConfigPath())
		n.must(err)
		await("serving", "serving", "unreachable")
		n.finalStone()

		n.must(n.other.Restart(n.ctx))
		await("serving", "serving", "serving")
		n.verify()
	})
}
