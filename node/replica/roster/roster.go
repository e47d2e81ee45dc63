// Package roster says who the members of a ledger are today, as far as one node knows.
//
// That is what its own ledger says, unless it has been shown something newer. A node that is
// new, or was away, must know today's members before it can catch up from them; it learns
// them from a proof that it verifies from the genesis.
package roster

import (
	"bytes"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
)

// Roster is safe for concurrent use.
type Roster struct {
	store    *store.Store
	genesis  *ledger.Genesis
	trust    bundle.Trust
	learning sync.Mutex
	shown    atomic.Pointer[shown]
	orders   orders
}

// shown are members that the node's own ledger may not have reached.
type shown struct {
	state    rules.PolicyState
	policies []bundle.InForce // all that its proof leads through
	last     []byte           // the last entry of its proof; nil if it came from a recovery record
}

// New gives the roster of a store.
func New(s *store.Store) *Roster {
	genesis, file := s.Genesis()
	trust, _ := bundle.TrustGenesis(file) // the store has decoded it
	return &Roster{store: s, genesis: genesis, trust: trust}
}

// State gives the newest state of governance, with a complete table of members.
func (r *Roster) State() rules.PolicyState {
	state := r.store.Governance()
	if s := r.shown.Load(); s != nil && Later(s.state, state) {
		state = s.state
	}
	if state.Council == nil {
		state.InForce = r.genesis.Members(state.InForce)
	}
	return state
}

// Later tells whether a state of governance comes after another. Rules version 1 has no
// revisions, but its handovers change keys.
func Later(state, than rules.PolicyState) bool {
	return state.Revision().After(than.Revision()) || than.Council == nil && state.Since > than.Since
}

// ProvesFinal tells whether a note has the quorum of the policy that was shown for its size.
func (r *Roster) ProvesFinal(note *checkpoint.Note) bool {
	s := r.shown.Load()
	if s == nil || !Later(s.state, r.store.Governance()) {
		return false
	}
	policy := s.state.InForce
	for _, p := range s.policies {
		if p.Since < note.Size {
			policy = p.Policy
		}
	}
	_, err := policy.Checkpoint().Verify(note)
	return err == nil
}

// Nodes lists the nodes in force, and then one that an adopted proposal adds.
func (r *Roster) Nodes(now time.Time) []ledger.PolicyNode {
	return r.State().At(uint64(now.UnixMilli())).Nodes()
}

// IDs lists the nodes in force.
func (r *Roster) IDs() (ids []string) {
	for _, n := range r.State().InForce.Nodes {
		ids = append(ids, n.ID)
	}
	return ids
}

// ErrOtherHistory is wrapped by the refusal of a proof that holds, and leaves out a change that
// this node knows. Former members can sign one.
var ErrOtherHistory = errors.New("the proof of members is of another history than this node's")

// Learn takes over a proof of members if it is newer than what is known and continues it.
func (r *Roster) Learn(proof []byte) (newer bool, err error) {
	report, err := bundle.Verify(proof, r.trust)
	if err != nil {
		return false, err
	}
	r.learning.Lock()
	defer r.learning.Unlock()
	if !Later(report.Governance, r.State()) {
		return false, nil
	}
	known, err := r.lastEntries()
	if err != nil {
		return false, err
	}
	b, _ := bundle.Parse(proof) // Verify has parsed it
	holds := func(entry []byte) bool {
		return entry == nil || slices.ContainsFunc(b.Entries, func(e bundle.Entry) bool { return bytes.Equal(e.Bytes, entry) })
	}
	if !holds(known[0]) || !holds(known[1]) || len(b.Subjects) > 0 {
		return false, ErrOtherHistory
	}
	r.shown.Store(&shown{report.Governance, report.Policies, b.Entries[len(b.Entries)-1].Bytes})
	return true, nil
}

// lastEntries gives the newest entry of governance in the store, and in what was shown.
func (r *Roster) lastEntries() (entries [2][]byte, err error) {
	if s := r.shown.Load(); s != nil {
		entries[1] = s.last
	}
	snapshot := r.store.Snapshot()
	defer snapshot.Close()
	entries[0], err = snapshot.Entry(slices.Max(snapshot.Policy().Links()))
	return entries, err
}

// Expect takes the nodes of a recovery record from the operator, unproven as the genesis is:
// nothing can prove them before they have signed a checkpoint together. The catch-up
// verifies the record with all entries before it.
func (r *Roster) Expect(resolution []byte) error {
	_, motion, _ := ledger.DecodeResolution(resolution)
	record := motion.GetRecover()
	if record == nil {
		return errors.New("it is not a recovery record")
	}
	// A recovery keeps the rules, and needs version 2 at least.
	known := r.State()
	release := rules.Release{Version: ledger.RulesVersion2}
	if known.Council != nil {
		release = known.Council.Rules
	}
	state := rules.PolicyState{
		InForce: ledger.Policy{Origin: r.genesis.Name, Quorum: record.Quorum},
		Council: &rules.Council{Rules: release, Cluster: record.Cluster},
	}
	for _, n := range record.Nodes {
		node, err := ledger.ParseNodeRecord(n)
		if err != nil {
			return err
		}
		state.InForce.Nodes = append(state.InForce.Nodes, node)
	}
	if state.Revision().After(known.Revision()) {
		r.shown.Store(&shown{state: state})
	}
	return nil
}
