package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Members says who runs the ledger, as far as a client has proof: the associations, their nodes, the rules version
// and, from rules version 2 on, the open proposals. The caller must not change it.
type Members struct {
	rules.PolicyState
	Associations []Association // former ones last
	// Parties has the records of the associations, former ones too; nil under rules version 1.
	Parties    map[ledger.PartyID]rules.Party
	Recoveries []bundle.Recovery
	// Proof is a bundle that proves this state from the genesis. Save it for [Config.Members]. It is nil while the
	// client knows no more than the genesis says, and always under rules version 1.
	Proof []byte

	policies []bundle.InForce
	entries  map[uint64][]byte // of the proof, by index
}

// ErrOtherHistory is wrapped by the error for a proof that is validly signed, but contradicts a change of members
// that the client has already verified. Former associations that once formed a quorum could sign such a proof.
var ErrOtherHistory = errors.New("it is of a second history, which former members may have signed; get a file of today's members from your association ('custody gov export')")

// members is what a client knows of them.
type members struct {
	given []address         // Config.Addresses
	known map[string]string // Config.Known

	mu      sync.Mutex // held while current and the places change
	current atomic.Pointer[Members]
	// split is set when two histories were shown, and nothing known tells them apart.
	split atomic.Pointer[Tampered]
	surveys
}

func (c *Client) startMembers(config Config) (err error) {
	start := foundingMembers(c.genesis)
	founders := start.InForce
	if config.Members != nil {
		report, err := bundle.Verify(config.Members, c.trust)
		if err != nil {
			return fmt.Errorf("the proof of members: %w", err)
		}
		c.learn(report)
		if report.Governance.Council != nil {
			start = membersOf(config.Members, report)
			start.listAssociations(c.genesis)
		}
	}
	m := &c.members
	m.given, err = parseAddresses(config.Addresses, func(id string) bool {
		_, is := start.InForce.Node(id)
		_, was := founders.Node(id)
		return is || was
	})
	if err != nil {
		return err
	}
	m.known, m.thorough = maps.Clone(config.Known), config.MembersAsked
	m.ctx, m.cancel = context.WithCancel(context.Background())
	m.current.Store(start)
	own, _ := start.InForce.NodeOf(config.Association)
	c.reach(preferred(addressesOf(start.InForce.Nodes, m.given, m.known), config.Prefer, own.ID))
	return nil
}

// foundingMembers returns what a genesis proves by itself.
func foundingMembers(genesis *ledger.Genesis) *Members {
	founded := rules.Genesis(genesis)
	m := &Members{PolicyState: *founded.Policy, Associations: foundersOf(genesis)}
	m.InForce = genesis.Members(m.InForce)
	if m.Council != nil {
		m.Parties = map[ledger.PartyID]rules.Party{}
		for _, party := range founded.Parties {
			m.Parties[party.ID] = party
		}
	}
	return m
}

func membersOf(proof []byte, report *bundle.Report) *Members {
	m := &Members{
		PolicyState: report.Governance, Parties: report.Parties, Recoveries: report.Recoveries, Proof: proof,
		policies: report.Policies, entries: map[uint64][]byte{},
	}
	b, _ := bundle.Parse(proof) // it is verified
	for _, e := range b.Entries {
		entry, _ := ledger.DecodeEntry(e.Bytes)
		m.entries[entry.Index] = e.Bytes
	}
	return m
}

// continues tells whether m has all that an earlier state has. A recovery may have lost the
// last entries; it counts if the members of that state are the ones who signed it.
func (m *Members) continues(earlier *Members) bool {
	has := func(index uint64) bool { return index == 0 || bytes.Equal(m.entries[index], earlier.entries[index]) }
	if has(max(earlier.Revision().Index, earlier.Since)) {
		return true
	}
	next := slices.IndexFunc(m.policies, func(p bundle.InForce) bool { return p.Since > earlier.Since })
	if next < 0 || !has(earlier.Since) {
		return false
	}
	recovery := m.policies[next].Since
	kept := m.keyChanges(recovery)
	for _, change := range earlier.keyChanges(ledger.NoLink) {
		if !slices.Contains(kept, change) {
			return false // revoked keys may have signed the recovery
		}
	}
	return slices.ContainsFunc(m.Recoveries, func(r bundle.Recovery) bool { return r.Index == recovery })
}

// keyChanges returns the events before an index that change governance keys. A recovery may record them again, at
// other indexes.
func (m *Members) keyChanges(before uint64) (events []ledger.EventID) {
	for index, raw := range m.entries {
		if _, changesKeys := bodyIn(raw).(*custodyv1.GovernanceKeys); changesKeys && index < before {
			entry, _ := ledger.DecodeEntry(raw) // it is verified
			events = append(events, entry.Signed.ID())
		}
	}
	return events
}

// bodyIn gives nil for an entry without an event.
func bodyIn(raw []byte) any {
	entry, _ := ledger.DecodeEntry(raw) // it is verified
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
	if rejection != nil {
		return nil
	}
	return event.Body
}

// Members returns what the client knows about who runs the ledger, without asking a node. While the client has seen
// two conflicting histories and cannot tell which is true, Proof is nil.
func (c *Client) Members() Members {
	m := *c.members.current.Load()
	if c.members.split.Load() != nil {
		m.Proof = nil
	}
	return m
}

// TrustMembers verifies a proof of members, such as one from 'custody gov export'. If the proof is newer than what
// the client knows, the client switches to its nodes and keys. The error is [ErrOtherHistory] if the two conflict.
func (c *Client) TrustMembers(proof []byte) error {
	report, err := bundle.Verify(proof, c.trust)
	if err != nil {
		return err
	}
	return c.adopt(membersOf(proof, report), report)
}

func (c *Client) adopt(next *Members, report *bundle.Report) error {
	m := &c.members
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.current.Load()
	if !next.continues(before) && !before.continues(next) {
		return ErrOtherHistory
	}
	c.learn(report)
	if !next.Revision().After(before.Revision()) || m.ctx.Err() != nil {
		return nil
	}
	next.listAssociations(c.genesis)
	m.current.Store(next)
	c.reach(addressesOf(next.InForce.Nodes, m.given, m.known))
	c.referees.forget()
	for _, r := range next.Recoveries {
		if r.Cluster > before.Revision().Cluster {
			c.finalSeen.Store(min(c.finalSeen.Load(), r.Index)) // sizes beyond it may be used again
			c.checkpoints.reset(report.Note)
			c.warnf("the ledger was restored after a breakdown or a fork, and began anew at entry %d; %s; check your recent receipts with 'custody receipt'",
				r.Index, telling.RecoveryLoss(r.Lost))
		}
	}
	return nil
}

// checkHistory refuses a bundle that contradicts the known members, or goes on without them.
func (c *Client) checkHistory(file []byte, report *bundle.Report) error {
	known := c.members.current.Load()
	if known.Proof == nil {
		return nil
	}
	shown := membersOf(file, report)
	if shown.continues(known) || known.continues(shown) && report.Checkpoint.Size <= known.Revision().Index {
		return nil
	}
	return ErrOtherHistory
}

func (c *Client) warnf(format string, args ...any) {
	if c.warn != nil {
		c.warn(fmt.Errorf(format, args...))
	}
}
