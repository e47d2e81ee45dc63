package audit

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// needsLeeways reports whether entries activate rules version 4 on a state that was loaded from a file of earlier
// rules. The format of such a file has no rules.Leeway.
func (s *State) needsLeeways(entries *Verified) bool {
	return s.lacksLeeways && slices.ContainsFunc(entries.items, func(it item) bool {
		if it.entry == nil || it.entry.Kind != ledger.KindActivation {
			return false
		}
		_, motion, _ := ledger.DecodeResolution(it.entry.Resolution) // the replay reports a fault
		return motion.GetActivate().GetVersion() == ledger.RulesVersion4
	})
}

// fillLeeways reads the verified entries again. The state changes only if they have its root.
func (a *auditRun) fillLeeways(ctx context.Context, source Source) error {
	s := a.State
	found := leeways{
		items: s.items,
		rows:  slices.Repeat([]rules.Leeway{{Amendable: true}}, len(s.items.rows)),
		parts: map[ledger.EventID]bool{},
	}
	var tree merkle.Frontier
	err := readEntries(ctx, source, 0, s.head.Size, func(raw []byte) error {
		tree.Append(merkle.LeafHash(raw), nil)
		found.replay(raw)
		a.progress(source, tree.Size(), s.head.Size, false)
		return ctx.Err()
	})
	if err != nil {
		return err
	}
	if want := s.edge.tree.Root(); tree.Root() != want {
		return find(0, NotConsistent, "the entries from here up to entry %d are not those that were verified before",
			s.head.Size-1).against(want, tree.Root())
	}

	// The entries have the verified root, so the recomputed values can be trusted.
	for row, l := range found.rows {
		s.items.rows[row].amendable = l.Amendable
		s.items.rows[row].releasedAt = l.ReleasedAt
	}
	s.lacksLeeways = false
	return nil
}

// leeways implements rules.Leeways. It skips malformed entries and unknown items, which the root gives away.
type leeways struct {
	items *table[ledger.ItemID, itemRow]
	rows  []rules.Leeway
	parts map[ledger.EventID]bool
}

func (l *leeways) replay(raw []byte) {
	entry, err := ledger.DecodeEntry(raw)
	if err != nil || entry.Kind != ledger.KindEvent {
		return
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
	if rejection != nil {
		return
	}
	if offer, _ := event.Body.(*custodyv1.Offer); offer.GetPart() != nil {
		l.parts[event.ID] = true
	}
	rules.ReplayLeeway(l, event, entry.RecordedAt)
}

func (l *leeways) OffersPart(offer ledger.EventID) bool { return l.parts[offer] }

func (l *leeways) Get(id ledger.ItemID) rules.Leeway {
	if row, ok := l.items.find(id); ok {
		return l.rows[row]
	}
	return rules.Leeway{}
}

func (l *leeways) Set(id ledger.ItemID, leeway rules.Leeway) {
	if row, ok := l.items.find(id); ok {
		l.rows[row] = leeway
	}
}
