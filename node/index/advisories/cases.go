package advisories

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (s *step) openCase(kind custodyv1.CaseKind, index uint64, item []byte) {
	s.fail(s.Set(key(keyCase, []byte{byte(kind)}, index), item))
}

// Cases visits the entries from an index on that opened a case of one kind, until use returns false. A case may have
// ended since. Its item is zero if it is about none.
func (v *View) Cases(kind custodyv1.CaseKind, from uint64, use func(index uint64, item ledger.ItemID) bool) {
	v.scan(key(keyCase, []byte{byte(kind)}), func(index uint64, _, value []byte) bool {
		var item ledger.ItemID
		copy(item[:], value)
		return index < from || use(index, item)
	})
}

// Dismissed reports whether associations have lifted or dismissed an event.
func (v *View) Dismissed(event ledger.EventID) bool { return v.dismissed(event, 0) }

// StolenSince returns the entry of the last report that an item was stolen, or 0.
func (v *View) StolenSince(item ledger.ItemID) (index uint64) {
	for _, f := range all[statusChange](v.tables, key(keyStatus, item[:]), 0) {
		if f.Kind == stolen {
			index = f.Index
		}
	}
	return index
}

// UnconfirmedIn is Unconfirmed for the one document that an entry filed on an item.
func (v *View) UnconfirmedIn(index uint64, item ledger.ItemID) ([]advisory.Advisory, []Cause) {
	return present(item, merge(v.unconfirmedNews(index)))
}

// Lot returns the head of an item's lot (SPEC.md, section 24.1).
func (v *View) Lot(item ledger.ItemID) ledger.ItemID { return v.birth(item).Lot }

// LotFindingIn returns the findings of the document at an entry if they are only a note for the rest of its lot,
// because its goods had been sold. It returns none once that lot is recalled.
func (v *View) LotFindingIn(index uint64, item ledger.ItemID) []advisory.Advisory {
	head := v.birth(item).Lot
	if !v.traded(item, index) || slices.ContainsFunc(v.localNews(head), func(n news) bool { return n.kind == advisory.Recalled }) {
		return nil
	}
	found := slices.DeleteFunc(slices.Clone(v.standingOf(index).news), func(n news) bool { return n.kind != advisory.Contrary })
	list, _ := present(item, found)
	return list
}
