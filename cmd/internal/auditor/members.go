package audit

import (
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// todaysNodes keeps a watching audit on the nodes of today's members, unless sources were named.
type todaysNodes struct {
	app   *cli.App
	named bool
	nodes []ledger.PolicyNode // that the auditor reads
	close func()
}

func newTodaysNodes(a *cli.App, log cli.LogFlags, state *audit.State) *todaysNodes {
	named := len(slices.Concat(a.Nodes, log.Data, log.Dirs, log.Tiles)) > 0
	return &todaysNodes{app: a, named: named, nodes: a.MembersOf(state.GenesisFile()).InForce.Nodes, close: func() {}}
}

// update replaces the auditor's sources once a change of nodes that it has verified is final.
func (t *todaysNodes) update(ctx context.Context, auditor *audit.Auditor) error {
	policy := auditor.State.Policy()
	final, _ := auditor.State.Final()
	if t.named || policy.Council == nil || final.Size <= policy.Revision().Index || slices.Equal(t.nodes, policy.InForce.Nodes) {
		return nil
	}
	sources, closeAll, err := cli.Sources(ctx, t.app, cli.LogFlags{}, auditor.State)
	if err != nil {
		return err
	}
	t.close()
	auditor.Sources, t.close = sources, closeAll
	if !policy.Revision().After(t.app.MembersOf(auditor.State.GenesisFile()).Revision()) { // else it asks again
		t.nodes = policy.InForce.Nodes
	}
	var names []string
	for _, source := range sources {
		names = append(names, source.Name())
	}
	fmt.Fprintf(t.app.Err, "the nodes have changed; the audit now reads %s\n", telling.List(names, "and"))
	return nil
}
