package auditor

import (
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// todaysNodes keeps a watching audit on the nodes of today's members, unless sources were named.
type todaysNodes struct {
	program Program
	named   bool
	nodes   []ledger.PolicyNode // that the auditor reads
	close   func()
}

func newTodaysNodes(p Program, where Where, state *audit.State) *todaysNodes {
	return &todaysNodes{program: p, named: where.namesSources(), nodes: p.Access.MembersOf(state.GenesisFile()).InForce.Nodes, close: func() {}}
}

// update replaces the auditor's sources once a change of nodes that it has verified is final.
func (t *todaysNodes) update(ctx context.Context, auditor *audit.Auditor) error {
	policy := auditor.State.Policy()
	final, _ := auditor.State.Final()
	if t.named || policy.Council == nil || final.Size <= policy.Revision().Index || slices.Equal(t.nodes, policy.InForce.Nodes) {
		return nil
	}
	sources, closeAll, err := Where{}.Open(ctx, t.program.Access, auditor.State.LedgerID())
	if err != nil {
		return err
	}
	t.close()
	auditor.Sources, t.close = sources, closeAll
	if !policy.Revision().After(t.program.Access.MembersOf(auditor.State.GenesisFile()).Revision()) { // else it asks again
		t.nodes = policy.InForce.Nodes
	}
	var names []string
	for _, source := range sources {
		names = append(names, source.Name())
	}
	fmt.Fprintf(t.program.Err, "the nodes have changed; the audit now reads %s\n", telling.List(names, "and"))
	return nil
}
