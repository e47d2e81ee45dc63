package access

import (
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ErrNotShared is the one answer to a share link that shows nothing, whatever the cause.
var ErrNotShared = errors.New("the link has expired or shows nothing")

// ErrLateNews means that a summary of version 1 would hide late news.
var ErrLateNews = errors.New("the goods have news that only a newer program shows")

// Alerts lists which of "disputed", "held", "lost", "recalled" and "stolen" hold now for an item,
// the piece it is set in, or anything else set in that piece. It adds "stolen-number" if stolen goods
// had one of their numbers first, and "claimed-first" if only later claims contest them. A dispute that associations
// upheld after the caller's history ends, and that still counts, adds its ground: "upheld-title". Likewise, the
// seller's downgrade of a sold piece adds "downgraded".
//
// They are for whoever may have the item proven, and all that a former owner learns of the
// time after its sale: not who, not when. Without them a certificate would vouch for stolen goods.
func Alerts(snapshot *store.Snapshot, item rules.Item, sight Sight) ([]string, error) {
	if sight.History == 0 {
		return nil, nil
	}
	return alertsOf(snapshot, item, sight)
}

// News is Alerts for a caller with a login. Whoever has the goods or is offered them gets them too, with every
// upheld dispute about the piece and its parts. It returns nil for a former holder without title.
func News(snapshot *store.Snapshot, item rules.Item, sight Sight) (*custodyv1.ItemNews, error) {
	if !sight.Advised() {
		return nil, nil
	}
	if sight.State == Now {
		sight.History = 0
	}
	codes, err := alertsOf(snapshot, item, sight)
	return &custodyv1.ItemNews{Codes: codes}, err
}

func alertsOf(snapshot *store.Snapshot, item rules.Item, sight Sight) ([]string, error) {
	piece := Outermost(snapshot, item)
	stolen, err := snapshot.StolenNumbers(piece)
	if err != nil {
		return nil, err
	}
	first := false
	if sight.Whole() {
		if first, err = snapshot.ClaimedFirst(piece); err != nil {
			return nil, err
		}
	}
	recalled, err := Recalled(snapshot, piece)
	if err != nil {
		return nil, err
	}
	downgraded, err := downgradedSince(snapshot, piece, sight.History)
	if err != nil {
		return nil, err
	}
	var alerts []string
	raise := func(alert string, holds bool) {
		if holds {
			alerts = append(alerts, alert)
		}
	}
	raise("downgraded", downgraded)
	raise("recalled", recalled)
	raise("stolen-number", len(stolen) > 0)
	raise("claimed-first", first)
	for open := []ledger.ItemID{piece.ID}; len(open) > 0; open = open[1:] {
		part, _ := snapshot.Item(open[0])
		raise("disputed", len(part.Disputes) > 0)
		raise("held", len(part.Holds) > 0)
		raise("lost", part.Lost)
		raise("stolen", part.Stolen)
		upheld, err := upheldAlerts(snapshot, part, piece, sight.History)
		if err != nil {
			return nil, err
		}
		alerts = append(alerts, upheld...)
		if matter, _ := snapshot.Matter(part.ID); part.Status == rules.Live {
			open = append(open, matter.Children...)
		}
	}
	slices.Sort(alerts)
	return slices.Compact(alerts), nil
}
