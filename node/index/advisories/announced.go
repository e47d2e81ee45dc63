package advisories

import "github.com/custodyledger/custodyledger/ledger"

// Announced is like Changed for all parties at once. It returns each item with the last entry whose news may have
// reached the item.
func (v *View) Announced(since uint64) (map[ledger.ItemID]uint64, error) {
	latest, err := v.newsSince(since)
	if err != nil {
		return nil, err
	}
	items := map[ledger.ItemID]uint64{}
	traced := 0
	for start, index := range latest {
		reached, err := v.reachedBy(start, index)
		if err != nil {
			return nil, err
		}
		if traced += len(reached); traced > TracedMax {
			return nil, ErrTooWide
		}
		for _, item := range reached {
			items[item] = max(items[item], index)
		}
	}
	return items, v.err
}
