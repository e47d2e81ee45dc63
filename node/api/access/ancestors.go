package access

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Ancestors returns a party's standings to the items that others among ids were made of. It walks back from the
// items that the party may have proven, so the size of a lot does not limit it as it does Standings.
// It reads no more entries than a bundle holds.
func Ancestors(l *Past, party ledger.PartyID, ids []ledger.ItemID) (map[ledger.ItemID]Standing, error) {
	var open []uint64 // entries that made items
	seen := map[uint64]bool{}
	follow := func(item rules.Item) {
		if !seen[item.Registered] && len(seen) < bundle.EntriesMax {
			seen[item.Registered] = true
			open = append(open, item.Registered)
		}
	}
	// Goods made under confidential trade lead only to inputs that the party had before.
	confidential := func(index uint64) bool { return l.ConfidentialFrom() != 0 && index >= l.ConfidentialFrom() }
	reveals := func(item rules.Item) bool { return confidential(item.Registered) || l.OpenUntil(party, item.ID) > 0 }
	needed := false
	for _, id := range ids {
		item, ok := l.Item(id)
		if !ok {
			needed = true // the work must not tell whether an item exists
			continue
		}
		standings, err := Direct(l, party, item)
		if err != nil {
			return nil, err
		}
		history := Decide(Member, Items, standings...).History
		if history > 0 && reveals(item) {
			follow(item)
		}
		needed = needed || history != Now
	}
	if !needed {
		return nil, nil
	}
	ancestors := map[ledger.ItemID]Standing{}
	for ; len(open) > 0; open = open[1:] {
		_, _, event, err := l.Event(open[0])
		if err != nil {
			return nil, err
		}
		for _, id := range event.Names() {
			switch input, ok := l.Item(id); {
			case !ok:
			case !confidential(open[0]):
				ancestors[id] = Standing{DownstreamOwner, max(ancestors[id].Until, open[0])}
				follow(input)
			case reveals(input):
				follow(input)
			}
		}
	}
	return ancestors, l.Err()
}
