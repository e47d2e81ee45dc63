package simulation

import (
	"context"
	cryptorand "crypto/rand"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/replica/roster"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// changesOfSeed is how many changes of members follow the activation.
const changesOfSeed = 6

// changeMembers activates rules version 2 and then changes the members again and again, each
// time under the faults of a round. Every change must end in the new members on all nodes.
// With toVersion3, the associations vote for that version halfway through.
func (c *cluster) changeMembers(toVersion3 bool) {
	c.round(0, func() { c.until("activation", func() bool { return c.activate(false) == "" }) })
	for number := 1; number <= changesOfSeed; number++ {
		r := c.random("change", number)
		since, voters := c.leader().process.Load().store.Governance().Since, slices.Clone(c.members)
		target := pick(r, c.leader(), pick(r, c.members...))
		body, keys := c.chooseChange(r, target)
		c.trace("change: %T at %s, leaving: %v", body, target.name, c.leaving != nil)
		c.round(number, func() {
			sleep(c.ctx, upTo(r, time.Second))
			c.carry(c.signAs(target, body, keys...), voters, since)
		})
		c.awaitMembers(since)
		if toVersion3 && number == changesOfSeed/2 {
			c.voteForVersion3(changesOfSeed + 1)
		}
	}
}

// voteForVersion3 carries the proposal and activates it, under the faults of a round.
func (c *cluster) voteForVersion3(round int) {
	since, voters := c.leader().process.Load().store.Governance().Since, slices.Clone(c.members)
	motion := ledgertest.Activation(ledger.RulesVersion3)
	c.trace("rules version 3")
	c.round(round, func() {
		c.carry(c.signAs(voters[0], &custodyv1.MembersPropose{Rules: motion.GetActivate()}), voters, since)
		c.until("activation", func() bool { return c.submitActivation(must(ledger.NewResolution(motion)), false) == "" })
	})
	c.until("rules version 3 on every node", func() bool {
		up := c.serving()
		return len(up) == len(c.members) && !slices.ContainsFunc(up, func(p *process) bool {
			return p.store.Governance().RulesVersion() != ledger.RulesVersion3
		})
	})
}

// chooseChange keeps three to five members. A new machine starts at once, before it is voted in.
func (c *cluster) chooseChange(r *rand.Rand, target *member) (proto.Message, []sign.PrivateKey) {
	switch kind := r.IntN(4); {
	case kind == 0:
		return c.newNodeKeys(target)
	case kind == 1:
		c.leaving = target
		record, keys := c.newMachine(target.association, target.governance)
		return &custodyv1.MembersPropose{RemoveNode: target.name, AddNode: record}, keys
	case len(c.members) == 3 || kind == 2 && len(c.members) < 5:
		name, governance, recovery := fmt.Sprintf("guild-%d.example.org", r.Uint32()), newKey(), newKey()
		record, keys := c.newMachine(name, governance)
		association := &custodyv1.NewAssociation{Name: name, Country: "IN", GovernanceKey: governance.Public().Bytes(), RecoveryKey: recovery.Public().Bytes()}
		return &custodyv1.MembersPropose{AddAssociation: association, AddNode: record}, append(keys, governance, recovery)
	}
	c.leaving = target
	return &custodyv1.MembersPropose{RemoveAssociation: target.association}, nil
}

func (c *cluster) newNodeKeys(m *member) (proto.Message, []sign.PrivateKey) {
	policy, next := m.process.Load().store.Policy(), m.keysUsed+1
	base, keys := policy.ID(), []sign.PrivateKey{m.keys.Log[next], m.keys.Cosigner[next], m.keys.Statement[next]}
	m.keysUsed = next
	return &custodyv1.PolicyPropose{Base: base[:], Quorum: policy.Quorum, Node: &custodyv1.NodeKeys{
		NodeId: m.name, LogKey: keys[0].Public().Bytes(), CosignerKey: keys[1].Public().Bytes(), StatementKey: keys[2].Public().Bytes(),
	}}, keys
}

func (c *cluster) newMachine(association string, governance sign.PrivateKey) (*custodyv1.NodeRecord, []sign.PrivateKey) {
	m, node := c.addMember(association, governance)
	m.loss = lostEverything
	c.running.Go(m.supervise)
	c.until("start", func() bool { return m.process.Load() != nil })
	return must(node.Member()).Record(), []sign.PrivateKey{m.keys.Log[0], m.keys.Cosigner[0], m.keys.Statement[0]}
}

func (c *cluster) signAs(m *member, body proto.Message, keys ...sign.PrivateKey) ledger.SignedEvent {
	e, id, party := ledger.EventOf(body), ledger.GenesisID(c.genesisFile), ledger.NewPartyID(m.governance.Public().ID())
	e.LedgerId, e.Party, e.Nonce = id[:], party[:], []byte(cryptorand.Text()[:16])
	e.OccurredAtMs, e.NotAfterMs = c.genesis.CreatedMs, uint64(time.Now().Add(24*time.Hour).UnixMilli())
	return must(ledger.Sign(e, append(keys, m.governance)...))
}

// carry sends a proposal and its approvals until its handover is there.
func (c *cluster) carry(proposal ledger.SignedEvent, voters []*member, since uint64) {
	c.record(proposal)
	id := proposal.ID()
	c.until("handover", func() bool {
		p := c.leader().serving()
		if p == nil || p.store.Governance().Since > since {
			return p != nil
		}
		if _, adopted := p.store.Governance().Next(); !adopted {
			voters = append(voters[1:], voters[0])
			c.submit(p.member, c.signAs(voters[0], &custodyv1.PolicyApprove{Proposal: id[:]}))
		}
		return false
	})
}

// activate is submitActivation with the votes of all for rules version 2.
func (c *cluster) activate(leaveBehind bool) ledger.Reason {
	r := must(ledger.NewResolution(&custodyv1.Motion{What: &custodyv1.Motion_Activate{Activate: &custodyv1.RulesRelease{Version: 2, Release: "v0.2.0"}}}))
	for _, m := range c.members {
		id, recovery := r.MotionID(), newKey()
		r.Votes = append(r.Votes, c.signAs(m, &custodyv1.Vote{Motion: id[:], RecoveryKey: recovery.Public().Bytes()}, recovery))
	}
	return c.submitActivation(r, leaveBehind)
}

// submitActivation sends a resolution to an upgraded node, and returns why that failed; "" if it did not.
func (c *cluster) submitActivation(r ledger.Resolution, leaveBehind bool) ledger.Reason {
	sleep(c.ctx, 200*time.Millisecond)
	for _, p := range c.serving() {
		if p.oldProgram {
			continue
		}
		if rejection, err := p.replica.SubmitResolution(p.ctx, r.Encode(), leaveBehind); rejection != nil {
			return rejection.Reason
		} else if err == nil && p.alive() {
			return ""
		}
	}
	return contract.ReasonNoLeader
}

// awaitMembers demands that ledger and raft name the same members on every node.
func (c *cluster) awaitMembers(since uint64) {
	c.until("agreement on the new members", func() bool {
		up := c.serving()
		return len(up) == len(c.members) && !slices.ContainsFunc(up, func(p *process) bool {
			progress := p.replica.Progress()
			return p.store.Governance().Since <= since || len(progress.WaitsFor) > 0 || len(progress.Nodes) != len(up)
		})
	})
}

// followRoster does what package node does for a real one: it pins today's members, and asks
// for a proof of them while it knows no leader, or refuses it.
func (p *process) followRoster() {
	for turn := 1; sleep(p.ctx, 50*time.Millisecond); turn++ {
		p.pin(p.replica.Admitted())
		if turn%20 != 0 || p.replica.Leader() != "" && !p.replica.RefusesLeader() {
			continue
		}
		for _, m := range *p.cluster.machines.Load() {
			if other := m.serving(); other != nil && roster.Later(other.store.Governance(), p.roster.State()) {
				if _, err := p.roster.Learn(other.proof()); errors.Is(err, roster.ErrOtherHistory) {
					p.violation("one order", err)
				}
			}
		}
	}
}

func (p *process) pin(nodes []ledger.PolicyNode) {
	var names []string
	for _, n := range nodes {
		names = append(names, n.ID)
	}
	p.endpoint.Pin(names)
}

func (p *process) proof() []byte {
	snapshot := p.store.Snapshot()
	defer snapshot.Close()
	final, ok := snapshot.Final()
	if !ok {
		return nil
	}
	under := bundle.Final{Note: must(checkpoint.ParseNote(final.Note)), Policy: snapshot.Policy().For(final.Size), Governance: must(snapshot.GovernanceEntries(final.Size))}
	return must(must(bundle.Build(snapshot, under, nil)).Encode())
}

func (p peers) Greet(ctx context.Context, node string) (greeting *custodyv1.GreetResponse, err error) {
	err = p.callReplica(ctx, node, func(_ context.Context, to *process) error {
		if greeting = to.replica.Greeting(); to.oldProgram {
			greeting = &custodyv1.GreetResponse{RulesVersion: ledger.RulesVersion1}
		}
		return nil
	})
	return greeting, err
}

func (p peers) Activate(ctx context.Context, node string, resolution []byte, leaveBehind bool) (rejection *ledger.Rejection, err error) {
	err = p.callReplica(ctx, node, func(ctx context.Context, to *process) (err error) {
		if rejection = ledger.Reject(contract.ReasonNodesBehind, "no such call"); !to.oldProgram {
			rejection, err = to.replica.Activate(ctx, resolution, leaveBehind)
		}
		return err
	})
	return rejection, err
}

// TestOldProgramsStandStill: an old program here only says that it is one. It would apply the
// activation, so that any raft request which carried that to it shows.
func TestOldProgramsStandStill(t *testing.T) {
	suitetest.NeedLong(t)
	simulate(t, firstChangeSeed, 3, func(c *cluster) {
		install := func(m *member, old bool) {
			m.old.Store(old)
			m.kill(errKilled)
		}
		refused := func(when string, leaveBehind bool) {
			for range 4 { // under old and new leaders
				c.leader().kill(errKilled)
				c.recoverAndCheck()
				if reason := c.activate(leaveBehind); reason != contract.ReasonNodesBehind {
					c.violation("activation: %s: %q", when, reason)
				}
			}
		}
		old := c.members[0]
		install(old, true)
		install(c.members[1], true)
		refused("two old nodes", true)
		install(c.members[1], false)
		refused("one old node", false)
		release := old.keepDown(errKilled)
		c.until("activation", func() bool { return c.activate(true) == "" })
		release()
		for range 6 {
			c.record(c.newStone())
			c.leader().kill(errKilled)
			sleep(c.ctx, 5*time.Second)
			if p := old.serving(); p != nil && (p.store.Governance().Council != nil || len(p.replica.NotReady()) == 0) {
				c.violation("activation: the old node goes on")
			}
		}
		install(old, false)
		c.recoverAndCheck()
	})
}

// A node misses changes of keys, and more entries than raft keeps. Of the two nodes that
// cosigned the leader's pointer it knows only one.
func TestAwayDuringAChangeOfKeys(t *testing.T) {
	suitetest.NeedLong(t)
	for _, version := range []int{1, 2} {
		t.Run(fmt.Sprint("rules version ", version), func(t *testing.T) {
			simulate(t, firstChangeSeed, 3, func(c *cluster) {
				c.until("activation", func() bool { return version == 1 || c.activate(false) == "" })
				c.recoverAndCheck()
				away := c.members[0]
				release := away.keepDown(errKilled)
				rotate := func(m *member) {
					since := c.converge(c.others(away))[0].store.Governance().Since
					body, keys := c.newNodeKeys(m)
					c.carry(c.signAs(m, body, keys...), c.others(away), since)
				}
				rotate(c.members[1])
				for range 2 {
					c.converge(c.others(away))
					for range c.trailingLogs + 2*c.pointerEntries {
						c.record(c.newStone())
					}
					sleep(c.ctx, 5*time.Second)
				}
				rotate(c.members[2])
				rotate(c.members[1])
				release()
				c.recoverAndCheck()
			})
		})
	}
}
