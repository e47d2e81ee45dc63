package book

import (
	"cmp"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
)

// AddReplay stores the receipt of the event that repeats one of another ledger.
func (t *Tx) AddReplay(old ledger.EventID, r ledger.Receipt) {
	replayed.Put(t, old, fmt.Sprintf("%s %d", r.Event, r.Index))
}

// Replays returns the event and index of those receipts, by old event.
func (b *Book) Replays() (map[ledger.EventID]ledger.Receipt, error) {
	notes, err := replayed.All(b)
	all := map[ledger.EventID]ledger.Receipt{}
	for subject, value := range notes {
		var text string
		var index uint64
		_, scanErr := fmt.Sscan(value, &text, &index)
		old, oldErr := ledger.ParseEventID(subject)
		event, eventErr := ledger.ParseEventID(text)
		err = cmp.Or(err, b.failed(cmp.Or(scanErr, oldErr, eventErr)))
		all[old] = ledger.Receipt{Event: event, Index: index}
	}
	return all, err
}

// WithOldTag selects carried items by the start of their id on the old ledger.
func WithOldTag(prefix string) Selection {
	return Selection{
		where: `v.item IN (SELECT value FROM notes WHERE kind = ?2 AND subject BETWEEN ?1 AND ?1 || '~')`,
		args:  []any{prefix, string(OldTag)},
	}
}

// AllOpenings returns the private values of all events.
func (b *Book) AllOpenings() (map[ledger.EventID][]Opening, error) {
	all := map[ledger.EventID][]Opening{}
	var text openingText
	return all, b.each(`SELECT event, item, field, salt, value FROM openings`,
		[]any{&text.Event, &text.Item, &text.Field, &text.Salt, &text.Value}, func() error {
			o, err := text.parse()
			all[o.Event] = append(all[o.Event], o)
			return err
		})
}
