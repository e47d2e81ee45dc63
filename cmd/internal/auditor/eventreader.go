package auditor

import (
	"cmp"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// eventReader applies verified blocks one entry at a time, and shows each entry with the state after it.
type eventReader struct {
	auditor      *audit.Auditor
	splitter     *Splitter
	use          func(provenance.Applied, rules.View) error
	associations []rules.Party // changed by entries without an event, and given again with the next event
	err          error         // the first one
}

// StateAfter is the view that Replay gives with each entry after the genesis.
type StateAfter struct {
	rules.View
	Kind ledger.Kind // of the entry
	// FinalSize is the size of the largest final checkpoint of any source. The audit verifies that checkpoint last.
	FinalSize uint64
}

// newEventReader returns a reader that calls use with each entry and a StateAfter. Applied.Event is nil for a
// handover, an activation and a recovery.
func newEventReader(genesis *ledger.Genesis, a *audit.Auditor, use func(provenance.Applied, rules.View) error) *eventReader {
	return &eventReader{auditor: a, splitter: NewSplitter(genesis, a.State), use: use}
}

// Err returns the first error.
func (r *eventReader) Err() error { return r.err }

// Apply is for audit.Auditor.Apply.
func (r *eventReader) Apply(block rules.Block) {
	for single, isReproduced := range r.splitter.Split(block) {
		e, changes := &single.Entries[0], detached(single.Changes)
		if !isReproduced {
			r.err = cmp.Or(r.err, errors.New("the rules give another entry for its event; keep this message, and ask another association's node"))
		}
		r.auditor.State.Apply(rules.Block{Entries: single.Entries, Changes: changes})
		r.associations = append(r.associations, changes.Parties...)
		if e.Candidate.Event != nil {
			changes.Parties, r.associations = r.associations, nil
		}
		if r.err == nil {
			applied := provenance.Applied{Event: e.Candidate.Event, Index: e.Entry.Index, RecordedAt: e.Entry.RecordedAt, Changes: changes}
			r.err = r.use(applied, StateAfter{View: r.auditor.State, Kind: e.Entry.Kind, FinalSize: r.auditor.OfferedFinalSize()})
		}
	}
}

// detached copies the lists that the Splitter overwrites, because a reader may keep them.
func detached(c rules.Changes) rules.Changes {
	return rules.Changes{
		Parties: slices.Clone(c.Parties), Keys: slices.Clone(c.Keys), Items: slices.Clone(c.Items), Losses: slices.Clone(c.Losses),
		Matters: slices.Clone(c.Matters), Attestations: slices.Clone(c.Attestations), Papers: slices.Clone(c.Papers),
		Claims: slices.Clone(c.Claims), Registrations: slices.Clone(c.Registrations), Policy: c.Policy,
	}
}
