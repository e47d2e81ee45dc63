package store

import (
	"cmp"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Anybody can lengthen an item's history without limit, and all item reads wait for the theft index.
// So a long history is read once, and only a bounded part of it is kept.
const (
	longHistory = 32 // entries
	mentionsMax = 32 // for each item and filer: the oldest half and the newest half
)

// mention is a number that an entry gave to an item. It may no longer count.
type mention struct {
	itemNumber
	report       ledger.EventID // zero for an outside id
	byLaboratory bool
}

// numberHistory has the mentions in an item's entries before next. It is immutable once cached.
type numberHistory struct {
	next    uint64
	entries int
	byFiler map[ledger.PartyID][]mention // outside ids are under the zero party
}

func (h *numberHistory) add(filer ledger.PartyID, m mention) {
	kept := h.byFiler[filer]
	if slices.ContainsFunc(kept, func(k mention) bool { return k.OutsideID == m.OutsideID && k.report == m.report }) {
		return
	}
	kept = slices.Clone(kept)
	if len(kept) == mentionsMax {
		kept = slices.Delete(kept, mentionsMax/2, mentionsMax/2+1)
	}
	h.byFiler[filer] = append(kept, m)
}

// mentions returns the numbers in an item's history, oldest first.
func (s *Snapshot) mentions(item rules.Item) ([]mention, error) {
	h := numberHistory{byFiler: map[ledger.PartyID][]mention{}}
	if cached, ok := s.store.thefts.histories.Load(item.ID); ok {
		h = *cached.(*numberHistory)
		h.byFiler = maps.Clone(h.byFiler)
	}
	err := s.ItemEntries(item.ID, h.next, func(index uint64, _ []byte) (bool, error) {
		_, _, event, err := s.Event(index)
		if err != nil {
			return false, err
		}
		for _, given := range idsGiven(event, item.ID) {
			id := rules.OutsideID{Kind: given.Kind, Issuer: given.Issuer, Number: given.Number}
			h.add(ledger.PartyID{}, mention{itemNumber: itemNumber{id, index}})
		}
		if report, ok := event.Body.(*custodyv1.Attest); ok && isReport(report.Kind) {
			id := rules.OutsideID{Kind: kindReport, Issuer: report.Issuer, Number: report.Number}
			h.add(event.Party, mention{itemNumber{id, index}, event.ID, report.Own})
		}
		h.next = index + 1
		h.entries++
		return true, nil
	})
	if err != nil {
		return nil, err
	}
	if h.entries >= longHistory {
		s.store.thefts.histories.Store(item.ID, &h)
	}
	all := slices.Concat(slices.Collect(maps.Values(h.byFiler))...)
	all = slices.DeleteFunc(all, func(m mention) bool { return m.since >= s.Size() }) // cached by a later snapshot
	slices.SortStableFunc(all, func(a, b mention) int { return cmp.Compare(a.since, b.since) })
	return all, nil
}
