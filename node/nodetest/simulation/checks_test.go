package simulation

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/store"
)

// heal ends all faults.
func (c *cluster) heal() {
	c.network.Heal()
	for _, m := range c.members {
		m.heal()
	}
}

// recoverAndCheck demands that a healed cluster takes a write and makes it final on every
// node, that the ledgers are equal, and that they bear out the history.
func (c *cluster) recoverAndCheck() {
	if at := slices.IndexFunc(c.members, func(m *member) bool { return m.quarantined.Load() }); at >= 0 {
		c.converge(c.others(c.members[at]))
		c.members[at].quarantined.Store(false)
	}
	for i, p := range c.converge(c.members) {
		snapshot := p.store.Snapshot()
		if i == 0 {
			c.history.check(snapshot)
		} else if !agree(entriesOf(snapshot), c.history.entries) {
			c.violation("one order: the ledgers of %s and %s differ", p.name, c.members[0].name)
		}
		snapshot.Close()
		p.damaged.Store(false)
	}
	c.trace("checked %d entries", len(c.history.entries))
}

// converge makes a write, and waits until it is final on the members and all of them vote.
func (c *cluster) converge(members []*member) (up []*process) {
	event := c.newStone()
	c.record(event)
	nextWrite := time.Now().Add(time.Minute)
	c.until("final write on every node", func() bool {
		// With logs as short as here, a follower whose answers were lost can be stuck until
		// the leader's next pointer; see consensus.TrailingLogsMin.
		if time.Now().After(nextWrite) {
			c.record(c.newStone())
			event = c.newStone() // a ledger is checked only once it has the last write
			c.record(event)
			nextWrite = time.Now().Add(2 * time.Second)
		}
		up = nil
		for _, m := range members {
			if p := m.serving(); p != nil && !m.joining.Load() && p.replica.Live() == nil && p.hasFinal(event.ID()) && p.replica.Voter() {
				up = append(up, p)
			}
		}
		return len(up) == len(members)
	})
	return up
}

func (p *process) hasFinal(id ledger.EventID) bool {
	snapshot := p.store.Snapshot()
	defer snapshot.Close()
	receipt, found, _ := snapshot.Receipt(id)
	final, _ := p.store.Final()
	return found && final.Size > receipt.Index
}

func entriesOf(snapshot *store.Snapshot) (entries [][]byte) {
	err := snapshot.Entries(0, snapshot.Size(), func(_ uint64, entry []byte) error {
		entries = append(entries, bytes.Clone(entry))
		return nil
	})
	return must(entries, err)
}

// agree reports whether the shorter ledger is a prefix of the longer.
func agree(a, b [][]byte) bool {
	common := min(len(a), len(b))
	return slices.EqualFunc(a[:common], b[:common], bytes.Equal)
}

// audit replays a node's ledger as an auditor does.
func (c *cluster) audit() {
	snapshot := c.converge(c.members)[0].store.Snapshot()
	defer snapshot.Close()
	auditor := audit.Auditor{State: must(audit.Start(c.genesisFile)), Sources: []audit.Source{auditSource{snapshot}}}
	if report := must(auditor.Run(context.Background())); !report.OK() {
		c.violation("audit: %+v", report)
	}
}

type auditSource struct{ *store.Snapshot }

func (auditSource) Name() string { return "simulation" }

func (s auditSource) Head(context.Context) (audit.TreeHead, error) {
	return audit.TreeHead{Size: s.Size(), Root: s.Root()}, nil
}

func (s auditSource) Entries(_ context.Context, from, to uint64, yield func([]byte) error) error {
	return s.Snapshot.Entries(from, to, func(_ uint64, entry []byte) error { return yield(bytes.Clone(entry)) })
}
