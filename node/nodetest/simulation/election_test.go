package simulation

import (
	"slices"
	"testing"
	"time"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// Three of four nodes run. Only the newest can win, because it has the longest log, and it needs
// the vote of a node that was down while it joined.
func TestMajorityElectsAfterAChangeOfMembers(t *testing.T) {
	suitetest.NeedLong(t)
	simulate(t, firstChangeSeed, 3, func(c *cluster) {
		c.until("activation", func() bool { return c.activate(false) == "" })
		c.recoverAndCheck()
		leader := c.leader()
		behind := c.others(leader)[0]
		away := c.others(leader)[1]
		releaseAway := away.keepDown(errKilled)
		newcomer := c.addAssociation(leader, behind)
		c.converge(c.others(away))
		c.electWithout(leader, newcomer, behind, releaseAway)
	})
}

// The same with five nodes, where the newest server is a member that has rejoined.
func TestMajorityElectsAfterARejoin(t *testing.T) {
	simulate(t, firstChangeSeed, 5, func(c *cluster) {
		c.until("activation", func() bool { return c.activate(false) == "" })
		c.recoverAndCheck()
		leader := c.leader()
		rest := c.others(leader)
		releaseAway := rest[0].keepDown(errKilled)
		rest[1].lose(lostEverything)
		c.converge(c.others(rest[0]))
		c.electWithout(leader, rest[1], rest[2], releaseAway, rest[3])
	})
}

// electWithout gives ahead a longer log than behind, stops the leader and the nodes in down, starts
// the node that was away, and requires a final write.
func (c *cluster) electWithout(leader, ahead, behind *member, releaseAway func(), down ...*member) {
	if !leader.elected() {
		c.t.Fatalf("%s lost its leadership without a fault", leader.name)
	}
	var releases []func()
	for _, m := range down {
		releases = append(releases, m.keepDown(errKilled))
	}
	releaseBehind := behind.keepDown(errKilled)
	c.submit(leader, c.newStone()) // reaches only ahead, which is no majority
	sleep(c.ctx, 2*time.Second)
	releases = append(releases, leader.keepDown(errKilled))
	releaseBehind()
	releaseAway()
	c.until("leader", ahead.elected)
	c.converge(c.others(append(down, leader)...))
	for _, release := range releases {
		release()
	}
	c.recoverAndCheck()
}

func (c *cluster) addAssociation(voters ...*member) *member {
	const name = "newcomer.example.org"
	governance := newKey()
	recovery := newKey()
	since := voters[0].process.Load().store.Governance().Since
	record, keys := c.newMachine(name, governance)
	body := &custodyv1.MembersPropose{AddNode: record, AddAssociation: &custodyv1.NewAssociation{
		Name: name, Country: "IN", GovernanceKey: governance.Public().Bytes(), RecoveryKey: recovery.Public().Bytes(),
	}}
	c.carry(c.signAs(voters[0], body, append(keys, governance, recovery)...), slices.Clone(voters), since)
	return c.members[len(c.members)-1]
}
