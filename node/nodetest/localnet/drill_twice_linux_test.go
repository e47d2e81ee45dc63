package localnet_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// runLeaderTwice has an association run its node on two machines, and lead one honest node from each. The honest
// nodes reach each other all the time. The dealers write to both histories at once.
func (l *life) runLeaderTwice(nodes []*localnet.Node, _ int) {
	nodes = l.leaderFirst(nodes)
	liar, first, second := nodes[0], nodes[1], nodes[2]
	for _, node := range slices.Backward(nodes) { // the leader stops last, so no Raft log is longer than its own
		l.stop(node)
	}
	twin := l.spareFor(liar)
	l.shell(fmt.Sprintf("cp -a %s $(dirname %s)", liar.DataDir(), twin.config))

	// 1. Each copy reaches one honest node. The honest nodes are slow to stand for election, so both copies lead.
	const (
		asLiar   = "peer_addresses: {%s: '%s'}\n"
		asHonest = "raft: {heartbeat_timeout: 1m}\npeer_addresses: {%s: '%s'}\n"
	)
	undo := []func(){
		l.configureForNow(twin.config, fmt.Sprintf(asLiar, first.Member.Node, l.unusedAddress())),
		l.configureForNow(liar.ConfigPath(), fmt.Sprintf(asLiar, second.Member.Node, l.unusedAddress())),
		l.configureForNow(first.ConfigPath(), fmt.Sprintf(asHonest, liar.Member.Node, liar.PeerAddress)),
		l.configureForNow(second.ConfigPath(), fmt.Sprintf(asHonest, liar.Member.Node, twin.PeerAddress)),
	}
	l.mayLose, l.ranTwice = true, true
	leaveLiar := l.endWaits(liar)
	leaveCopy := localnet.AttendWaits(twin.ClientAddress, func(ctx context.Context, peer string) {
		_, _ = liar.Custodyd(ctx, "stop-waiting", peer, "--config", twin.config) // the wait may have ended meanwhile
	})
	defer leaveCopy()
	l.startCopy(liar, twin)
	copyLog := func() string {
		log, err := os.ReadFile(filepath.Join(l.machines[liar].dir, "copy.log"))
		l.must(err)
		return string(log)
	}
	// A copy refuses to start while the original answers at its old address.
	l.await("the copy does not start", func() bool { return strings.Contains(copyLog(), "msg=listening") })
	for _, node := range nodes {
		l.start(node)
	}

	// 2. Write until both honest nodes have committed something, or one has noticed the other history.
	l.eventually(noSilence, patienceOfOracle, func() string {
		var probes [2]probe
		var writing sync.WaitGroup
		for i, node := range nodes[1:] {
			stone := l.stone()
			writing.Go(func() { probes[i].receipt, probes[i].isFinal = l.write(stone, node) })
		}
		writing.Wait()
		l.tell("the honest nodes make a write final: %t, %t", probes[0].isFinal, probes[1].isFinal)
		if bothCommit := probes[0].receipt != nil && probes[1].receipt != nil; bothCommit || !first.Running() || !second.Running() {
			return ""
		}
		return "the two copies do not both lead; the second one's log ends:\n" + lastLines([]byte(copyLog()), 10)
	})

	// 3. The second machine goes away.
	leaveLiar()
	l.endCopy()
	for _, restore := range undo {
		restore()
	}
	running := slices.DeleteFunc(slices.Clone(nodes), func(node *localnet.Node) bool { return !node.Running() })
	for _, node := range running {
		l.kill(node) // with such a long timeout, handing over the leadership takes minutes
	}
	for _, node := range running {
		l.start(node)
	}
}

// configureForNow adds lines to a configuration file, and returns a function that takes them out again.
func (l *life) configureForNow(path, lines string) (undo func()) {
	before, err := os.ReadFile(path)
	l.must(err)
	l.must(os.WriteFile(path, []byte(string(before)+lines), 0o600))
	return func() { l.must(os.WriteFile(path, before, 0o600)) }
}
