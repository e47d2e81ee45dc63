package localnet_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/mistaketest"
)

// futureDatingProgram builds a custodyd that dates its proposals a year ahead. An honest node makes no such
// proposal, even with a wrong clock.
func futureDatingProgram(t *testing.T) string {
	program := filepath.Join(t.TempDir(), "custodyd")
	buildEdited(t, program, mistaketest.Edit{
		File: "node/replica/proposal.go", Old: "At: uint64(now.UnixMilli())", New: "At: uint64(now.AddDate(1, 0, 0).UnixMilli())",
	})
	return program
}

// A dishonest leader keeps its future entry in its raft log. With only two nodes, that longer log wins every
// election, and the other node refuses it. The runbook's recovery must end that halt without a loss.
func TestFutureDateHaltsTwoNodesUntilARecovery(t *testing.T) {
	suitetest.NeedLong(t)
	skipUnlessWholeNodes(t)
	t.Parallel()
	yearAhead := futureDatingProgram(t)
	n := launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: program, Members: localnet.MadeUp()[:2]})
	}, nil)
	n.admit()
	wrong, right := n.Nodes()[0], n.Nodes()[1]
	stone := n.finalStone()
	isStuck := func() bool {
		return slices.ContainsFunc(n.status(right).GetAlarms(), func(alarm string) bool { return strings.HasPrefix(alarm, "stuck:") })
	}

	// 1. The dishonest node comes to lead, and proposes an entry.
	wrong.Program = yearAhead
	n.must(errors.Join(wrong.Stop(n.ctx), wrong.Start()))
	n.client = n.clientAt(right, false)
	n.await("no future entry raises the alarm", func() bool {
		if leader, _ := n.Leader(n.ctx); leader == right {
			n.must(errors.Join(right.Stop(n.ctx), right.Start()))
			return false
		}
		ctx, cancel := context.WithTimeout(n.ctx, time.Second)
		defer cancel()
		_, _ = n.client.Append(ctx, n.stone()) // the entry cannot be committed
		return isStuck()
	})

	// 2. Going back to the honest program does not end the halt.
	wrong.Program = ""
	n.must(errors.Join(wrong.Stop(n.ctx), right.Stop(n.ctx), wrong.Start(), right.Start()))
	n.await("the alarm does not return", isStuck)

	// 3. A recovery from the refusing node ends the halt.
	n.must(errors.Join(wrong.Stop(n.ctx), right.Stop(n.ctx)))
	record := filepath.Join(t.TempDir(), "recovery.txt")
	n.shell(fmt.Sprintf("custodyd recover prepare --config %s --keep %s -o %s", right.ConfigPath(), wrong.Member.Node, record))
	for _, node := range n.Nodes() {
		n.signRecovery(node, record)
	}
	for _, node := range n.Nodes() {
		n.shell(fmt.Sprintf("custodyd recover begin %s --config %s", record, node.ConfigPath()))
		n.must(node.Start())
	}
	for _, node := range n.Nodes() {
		n.must(node.WaitReady(n.ctx))
	}
	n.finalStone()
	if _, err := n.client.GetItem(n.ctx, stone, client.Linearizable); err != nil {
		t.Errorf("the stone from before the halt: %v", err)
	}
}
