package store

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Recalls and rulings leave no trace in an item's state, so a read has to search its history for them. A mark on the
// few items that have one spares all others that search. Marking begins with rules version 4, after which no release
// without it can write.

func decidedKey(id ledger.ItemID) []byte { return ofItem(prefixDecided, id) }

// MayBeDecided is false only if no recall or ruling names an item; true says nothing.
func (s *Snapshot) MayBeDecided(item rules.Item) bool {
	if item.LastIndex == item.Registered {
		return false
	}
	if from := s.store.decidedFrom.Load(); from == 0 || item.Registered < from {
		return true
	}
	found, err := s.getItemKey(decidedKey(item.ID), "the mark of an item", func([]byte) error { return nil })
	return found || err != nil
}

// markDecided marks the items that the writer's recalls and rulings name.
func (w *writer) markDecided() {
	if w.next.policy.RulesVersion() < ledger.RulesVersion4 {
		return
	}
	if w.store.decidedFrom.CompareAndSwap(0, w.first()) {
		w.setNumber(metaDecided, w.first())
	}
	for _, e := range w.entries {
		if e.Candidate.Event == nil {
			continue
		}
		switch e.Candidate.Body.(type) {
		case *custodyv1.Recall, *custodyv1.Ruling:
			for _, item := range e.Candidate.Names() {
				w.putItemKey(decidedKey(item), nil, nil)
			}
		}
	}
}
