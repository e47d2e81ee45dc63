package node

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/host/datadir"
)

// As in the simulation, but over TLS: the node that was away must first learn the newcomer's key.
func TestNewcomerIsElectedByANodeThatWasAway(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	c := serveInParallel(t)
	dealer := c.dealer(c.members[0], "dealer")
	c.awaitSettled(3, c.members...)
	leader, others := c.leader()
	behind := others[0]
	away := others[1]
	c.stop(away)
	newcomer := c.addAssociation(3, leader, behind)
	c.awaitSettled(4, leader, behind, newcomer)
	c.stop(behind)
	_, _, _ = leader.running.Replica().Propose(t.Context(), c.submission(c.registration(dealer)), contract.UntilCommitted) // reaches only the newcomer
	c.stop(leader)
	c.startWithoutWaiting(behind, away)
	c.stone(away, dealer)
}

// The runbook's way out for a node that reaches none of the members that it knows.
func TestMembersFileLetsAStaleNodeVote(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	c := serveInParallel(t)
	a, b, away := c.members[0], c.members[1], c.members[2]
	dealer := c.dealer(a, "dealer")
	c.stop(away)
	d := c.addAssociation(3, a, b)
	c.awaitSettled(4, a, b, d)
	e := c.addAssociation(4, a, b, d)
	c.awaitSettled(5, a, b, d, e)
	c.stop(a)
	c.stop(b)
	away.config.Members = filepath.Join(t.TempDir(), "members")
	must(t, os.WriteFile(away.config.Members, datadir.MembersProof(d.config, c.genesis), 0o600))
	c.startWithoutWaiting(away)
	c.stone(away, dealer)
}
