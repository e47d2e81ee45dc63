package cosign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// aheadAlarmAfter is how long a head that is larger than this node's ledger may block signing before there is an
// alarm. Until then, this node may only be lagging.
const aheadAlarmAfter = 15 * time.Second

// compareHeads shows this node's head to the other nodes, and returns nil if this node's ledger contains the last head
// that it has heard from each of them. It does not ask caller, whose request has just brought its head.
// Section 10 of the specification has the rule.
//
// The error wraps errNotSigning, or comes from ctx or the ledger.
func (s *Cosigner) compareHeads(ctx context.Context, caller string) error {
	members := s.members()
	if !quorumsMayShareOneNode(members) {
		return nil
	}
	asked := slices.DeleteFunc(s.comparedNodes(members), func(node string) bool { return node == caller })
	if err := s.askInTime(ctx, asked, s.askHeadOnly); err != nil {
		return err
	}
	return s.awaitHeads(ctx)
}

// awaitHeads returns nil if this node's ledger contains the heads that it has heard so far, or does so in a moment.
func (s *Cosigner) awaitHeads(ctx context.Context) error {
	heard := s.headsThatCount() // before the wait, because the heads of a busy ledger keep moving
	var largest uint64
	for _, head := range heard {
		largest = max(largest, head.size)
	}
	if size, _ := s.ledger.Head(); size < largest {
		applying, cancel := context.WithTimeout(ctx, applyTimeout)
		defer cancel()
		_ = s.ledger.WaitSize(applying, largest) // requireHeads finds what is still missing
	}
	return s.requireHeads(heard)
}

// requireHeads returns an error for each head that this node's ledger does not contain.
func (s *Cosigner) requireHeads(heard map[string]treeHead) error {
	var blocks []error
	for node, head := range heard {
		blocks = append(blocks, s.requireHead(node, head))
	}
	return errors.Join(blocks...)
}

// comparedNodes returns the other nodes that are in force or adopted.
func (s *Cosigner) comparedNodes(members rules.PolicyState) (ids []string) {
	for _, n := range s.others(ledger.Policy{Nodes: members.Nodes()}) {
		ids = append(ids, n.ID)
	}
	return ids
}

// quorumsMayShareOneNode reports whether two quorums can have fewer than two nodes in common. One history may have a
// handover that another lacks, so the policies before and after the one in force count too.
func quorumsMayShareOneNode(members rules.PolicyState) bool {
	policies := []ledger.Policy{members.InForce}
	if next, ok := members.Next(); ok {
		policies = append(policies, next)
	}
	if members.Since > 0 {
		policies = append(policies, members.Previous)
	}
	return slices.ContainsFunc(policies, func(other ledger.Policy) bool {
		return sharedNodesMin(other, other) < 2 || sharedNodesMin(members.InForce, other) < 2
	})
}

// sharedNodesMin returns how many nodes a quorum of a and a quorum of b have in common at least. It may be negative.
func sharedNodesMin(a, b ledger.Policy) int {
	all := len(a.Nodes)
	for _, n := range b.Nodes {
		if _, isInBoth := a.Node(n.ID); !isInBoth {
			all++
		}
	}
	return int(a.Quorum) + int(b.Quorum) - all
}

// headsThatCount returns the last head that was heard from each other member, or no head where that one is ignored.
// A head within the final size is ignored because that much of the history is settled.
func (s *Cosigner) headsThatCount() map[string]treeHead {
	heard, finalSize := map[string]treeHead{}, s.finalSize()
	for _, node := range s.comparedNodes(s.members()) {
		head := s.heads.of(node).head
		if head.size <= finalSize || s.config.IsSetAside(node) {
			head = treeHead{}
		}
		heard[node] = head
	}
	return heard
}

// requireHead returns an error unless this node's ledger contains a peer's head, and raises or clears the alarm about
// that peer.
func (s *Cosigner) requireHead(node string, head treeHead) error {
	size, _ := s.ledger.Head()
	isAhead := head.size > size
	isContained := head.size == 0
	if !isAhead && !isContained {
		root, err := s.ledger.RootAt(head.size)
		if err != nil {
			return err
		}
		isContained = root == head.root
	}
	lasted := s.heads.setBlocking(node, !isContained)
	if isContained {
		s.alarms.clear(AlarmHeadBlocks, node)
		return nil
	}

	fault := fmt.Sprintf("node %s shows another history of %d entries", node, head.size)
	if isAhead {
		fault = fmt.Sprintf("node %s shows a head of %d entries, and the ledger here has %d", node, head.size, size)
	}
	if !isAhead || lasted >= aheadAlarmAfter {
		s.alarms.raise(AlarmHeadBlocks, node, fault+", so this node cosigns nothing. That node may be honest: first read "+
			"\"A head that blocks signing\" in docs/association/runbook.md. If it is at fault, a quorum overrides it with `custody gov set-aside`")
	}
	return fmt.Errorf("%w: %s", errNotSigning, fault)
}

// reviewBlockers keeps the alarms about blocking heads up to date while nothing is signed.
func (s *Cosigner) reviewBlockers() {
	heard := s.headsThatCount()
	for _, node := range s.heads.blockers() {
		_ = s.requireHead(node, heard[node]) // a node that has left has no head
	}
}
