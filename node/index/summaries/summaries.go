// Package summaries computes the summaries that a node signs.
//
// By definition a summary is computed from the whole log. This package replays only the entries that can affect it,
// once for all subjects of a request.
package summaries

import (
	"context"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Log is a ledger's entries; *store.Snapshot is one.
type Log interface {
	Entry(index uint64) ([]byte, error)
	ItemEntries(item ledger.ItemID, from uint64, use func(index uint64, entry []byte) (more bool, err error)) error
	GovernanceEntries(size uint64) ([]uint64, error)
}

// Source is a ledger at one size.
type Source struct {
	Genesis *ledger.Genesis
	Log     Log
	View    *advisories.View // of Head.Size
	Head    signed.Head      // without a subject; a Version of 0 means 1
}

// Result is the summary of one subject.
type Result struct {
	Payload []byte
	// Withheld means that it is of version 1, and would hide late news.
	Withheld bool
}

// Payloads returns the summary of each subject.
func (s Source) Payloads(ctx context.Context, subjects []signed.Subject) ([][]byte, error) {
	results, err := s.Results(ctx, subjects)
	return PayloadsOf(results), err
}

// PayloadsOf returns the payload of each result.
func PayloadsOf(results []Result) (payloads [][]byte) {
	for _, r := range results {
		payloads = append(payloads, r.Payload)
	}
	return payloads
}

// Results is like Payloads, and says which must not go to a reader.
func (s Source) Results(ctx context.Context, subjects []signed.Subject) ([]Result, error) {
	c, err := s.compute(ctx, subjects)
	if err != nil {
		return nil, err
	}
	return c.results, nil
}

func (s Source) compute(ctx context.Context, subjects []signed.Subject) (*computed, error) {
	chosen, err := s.selectEntries(ctx, subjects)
	if err != nil {
		return nil, err
	}
	bodies, g, err := chosen.disclose(ctx, s.edition(), subjects)
	if err != nil {
		return nil, err
	}
	results := make([]Result, len(subjects))
	for i, body := range bodies {
		if results[i].Payload, err = signed.Encode(signed.HeadOf(g, s.Head.Root, subjects[i], body), body); err != nil {
			return nil, err
		}
	}
	if g.Edition == provenance.Edition1 && (g.HasLateNews() || slices.ContainsFunc(bodies, hasNewsBehindMelt)) {
		late, _, err := chosen.disclose(ctx, provenance.Edition2, subjects)
		if err != nil {
			return nil, err
		}
		for i := range results {
			results[i].Withheld = hides(bodies[i], late[i])
		}
	}
	return &computed{s.Head, results, chosen.index.inputs}, nil
}

func (s Source) edition() provenance.Edition {
	return provenance.Edition(max(s.Head.Version, signed.Version))
}

// disclose returns the bodies of the subjects' summaries, and the graph that they were read from.
func (c selection) disclose(
	ctx context.Context, edition provenance.Edition, subjects []signed.Subject,
) ([]*summary.Summary, *provenance.Graph, error) {
	g, err := c.graph(ctx, edition)
	if err != nil {
		return nil, nil, err
	}
	var cache summary.Cache
	bodies := make([]*summary.Summary, len(subjects))
	for i, subject := range subjects {
		if err := ctx.Err(); err != nil {
			return nil, nil, err
		}
		item, err := g.AsOf(subject.Item, subject.CutOff, subject.Portion)
		if err != nil {
			return nil, nil, err
		}
		bodies[i] = cache.Disclose(item)
	}
	return bodies, g, nil
}

func hasNewsBehindMelt(s *summary.Summary) bool {
	return slices.ContainsFunc(s.Concerns, func(c summary.Concern) bool { return c.Scope == summary.BehindMelt })
}

// hides reports whether a summary of version 1 has no stop, and lacks a stop, a warning or a listed country of version 2.
func hides(first, late *summary.Summary) bool {
	if first.Concerns.Rank() == summary.Stop {
		return false
	}
	if slices.ContainsFunc(late.Concerns.Adverse(), func(c summary.Concern) bool { return c.Via != "" || c.Rank == summary.Stop }) {
		return true
	}
	for i, part := range late.Parts {
		if len(builtin.Listed(part)) > len(builtin.Listed(first.Parts[i])) {
			return true
		}
	}
	return false
}

// graph replays the selected entries and all that they link to, and adds the ledger's recalls, dismissals and revocations.
func (c selection) graph(ctx context.Context, edition provenance.Edition) (*provenance.Graph, error) {
	governance, err := c.Log.GovernanceEntries(c.Head.Size)
	if err != nil {
		return nil, err
	}
	c.index.governance = len(governance)
	b := edition.NewBuilder(c.Head.Ledger, c.Genesis)
	decisions := c.index.decisions()
	decideBefore := func(index uint64) error {
		at, replayed := slices.BinarySearch(decisions, index)
		err := c.applyDecisions(b, decisions[:at])
		if replayed {
			at++
		}
		decisions = decisions[at:]
		return err
	}
	read := func(index uint64) ([]byte, error) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if raw := c.entries[index]; raw != nil {
			return raw, nil
		}
		return c.Log.Entry(index)
	}
	walk := bundle.Walk{Genesis: c.Genesis, Ledger: c.Head.Ledger, Size: c.Head.Size, Governance: governance, Entry: read, Decoded: c.events}
	walk.Bypass = func(entry *ledger.Entry) (uint64, error) { return c.bypass(ctx, entry) }
	err = walk.From(slices.Collect(maps.Keys(c.events)), func(entry *ledger.Entry, event *ledger.Event, changes rules.Changes) error {
		if err := decideBefore(entry.Index); err != nil {
			return err
		}
		if event == nil {
			b.AddParties(changes.Parties...)
			return nil
		}
		if document, _ := event.Body.(*custodyv1.Attest); document.GetExpiresMs() >= c.Head.At {
			c.index.until = min(c.index.until, document.GetExpiresMs())
		}
		return b.Apply(provenance.Applied{Event: event, Index: entry.Index, RecordedAt: entry.RecordedAt, Changes: changes})
	})
	if err == nil {
		err = decideBefore(c.Head.Size)
	}
	if err != nil {
		return nil, err
	}
	g, err := b.Graph(c.reading())
	if err != nil {
		return nil, err
	}
	// A summary asks whether its item has any entry after the cut-off, and the answer must be that of the whole log.
	for id := range c.histories {
		if item := g.Item(id); item != nil {
			item.LastIndex = max(item.LastIndex, c.flood.lastOn[id])
		}
	}
	return g, nil
}

// Reading returns how a graph of the ledger must be read for signed.Compute.
func (s Source) Reading() provenance.Reading {
	return provenance.Reading{Size: s.Head.Size, Time: s.Head.At, Whole: true, Advise: s.advise, Refiled: s.view().Refiled, Late: s.view()}
}

func (s Source) advise(item ledger.ItemID, cutOff uint64) []advisory.Advisory {
	return listOf(s.view(), item, cutOff)
}

func listOf(view *advisories.View, item ledger.ItemID, cutOff uint64) []advisory.Advisory {
	list, _ := view.Advisories(item, cutOff)
	return list
}

// view returns the view whose lists feed the summaries of the head's version.
func (s Source) view() *advisories.View { return s.View.For(s.edition()) }

// applyDecisions adds decisions that are not in the history of any chosen item.
func (s Source) applyDecisions(b *provenance.Builder, indexes []uint64) error {
	for _, index := range indexes {
		raw, err := s.Log.Entry(index)
		if err != nil {
			return err
		}
		applied, err := decode(raw)
		if err != nil {
			return err
		}
		if body, ok := applied.Event.Body.(*custodyv1.Dismiss); ok {
			body.Item = nil // it counts whichever item it names
		}
		if err := b.Apply(applied); err != nil {
			return err
		}
	}
	return nil
}

func decode(raw []byte) (provenance.Applied, error) {
	entry, err := ledger.DecodeEntry(raw)
	if err != nil {
		return provenance.Applied{}, err
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
	if rejection != nil {
		return provenance.Applied{}, rejection
	}
	return provenance.Applied{Event: event, Index: entry.Index, RecordedAt: entry.RecordedAt}, nil
}
