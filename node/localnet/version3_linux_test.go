package localnet_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/localnet"
)

// One of three nodes runs the release that knows rules version 2. It keeps up through that
// version's activation and its replay, is left behind by version 3, and catches up after its upgrade.
// Version 4 then does the same to the next release.
func TestNewRulesLeaveOldNodeBehind(t *testing.T) {
	t.Parallel()
	program := programOf(t, releaseOfVersion2)
	c := startCluster(t.Context(), t, setup{seed: 1, nodes: 3})
	old := c.Nodes()[0]
	c.installAsFollower(old, program)
	c.activateWhenReady(c.activation())
	c.settle()
	c.kill(old)
	c.replaceDisk(old)
	c.settle()

	c.activateBesideOldNode(ledger.RulesVersion3, releaseOfVersion2)
	c.settle()
	c.activateBesideOldNode(ledger.RulesVersion4, releaseOfVersion3)
	c.check()
}

// installAsFollower restarts a node with another program, "" for today's, once another node leads.
func (c *cluster) installAsFollower(node *localnet.Node, program string) {
	c.kill(node)
	c.write()
	node.Program = program
	c.start(node)
	c.settle()
}

// activateBesideOldNode votes for the next rules version while the first
// node runs the release before. The cluster ends with today's build everywhere.
func (c *cluster) activateBesideOldNode(version uint32, release string) {
	old, program := c.Nodes()[0], programOf(c.t, release)
	current := c.clientOf(c.Nodes()[1])
	c.installAsFollower(old, program)
	activation := c.adoptRules(current, version)
	c.settle()

	// submit tries again until the leader, which must be of today's build, answers as wanted.
	submit := func(leaveBehind bool, want func(error) bool) {
		c.await("the activation does not end as expected", func() bool {
			if c.leader() == old {
				c.installAsFollower(old, program)
			}
			return want(current.SubmitResolution(c.ctx, activation, leaveBehind))
		})
	}
	submit(false, func(err error) bool {
		if err == nil {
			c.t.Fatal("the activation did not wait for a released node")
		}
		return errors.Is(err, client.ErrRefused) && strings.Contains(err.Error(), fmt.Sprint(old.Member.Node, " knows only rules version ", version-1))
	})
	c.settle()
	submit(true, func(err error) bool { return err == nil })

	for range 2 { // a new leader must know as much as the one that activated
		c.write()
		c.awaitNamed(old)
		if status := c.status(old); !old.Running() || status.GetRulesVersion() >= version || status.GetSize() >= c.history.reached(0) {
			c.t.Errorf("the released node does not stand still: running %t, %v", old.Running(), status)
		}
		c.kill(c.others(old)...)
		c.start(c.others(old)...)
	}
	c.write()
	c.installAsFollower(old, "")

	// From here on the release refuses the data folder.
	c.kill(old)
	old.Program = program
	c.start(old)
	c.endedSaying(old, "a newer release wrote")
	old.Program = ""
	c.start(old)
}

// awaitNamed waits until status, log and doctor of every other node name one that was left behind.
func (c *cluster) awaitNamed(behind *localnet.Node) {
	text := "node " + behind.Member.Node + " stands still until it is upgraded"
	names := func(s string) bool { return strings.Contains(s, text) }
	for _, node := range c.others(behind) {
		c.await("node "+node.Member.Node+" does not say: "+text, func() bool {
			if !slices.ContainsFunc(c.status(node).GetAlarms(), names) {
				return false
			}
			log, _ := node.Log()
			findings, _ := node.Custodyd(c.ctx, "doctor", "--config", node.ConfigPath())
			return names(string(log)) && names(findings)
		})
	}
}
