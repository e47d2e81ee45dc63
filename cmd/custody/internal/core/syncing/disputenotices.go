package syncing

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// rulingShown is how long the inbox shows the outcome of a dispute.
const rulingShown = 30 * 24 * time.Hour

// disputeNote is a dispute that the business opened, or one about its goods that has ended.
type disputeNote struct {
	Item    ledger.ItemID           `json:"item"`
	Ground  custodyv1.DisputeGround `json:"ground"`
	By      ledger.PartyID          `json:"by"`
	Outcome custodyv1.RulingOutcome `json:"outcome,omitzero"` // zero while it is open
	RuledAt uint64                  `json:"ruled_at_ms,omitzero"`
	// Ruling and Disputed are event ids, where the item's history shows them.
	Ruling   []byte `json:"ruling,omitzero"`
	Disputed []byte `json:"disputed,omitzero"`
}

// appeals reports whether d disputes the ruling that upheld an earlier dispute.
func (d disputeNote) appeals(earlier disputeNote) bool {
	wasUpheld := earlier.Outcome == custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD
	return wasUpheld && len(d.Disputed) > 0 && bytes.Equal(d.Disputed, earlier.Ruling)
}

// replaces reports whether the end of d makes the notice of an earlier dispute about the same item stale.
func (d disputeNote) replaces(earlier disputeNote) bool {
	if d.Item != earlier.Item || d.Outcome == 0 {
		return false
	}
	if d.appeals(earlier) {
		return d.Outcome == custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD
	}
	return d.By == earlier.By && d.Ground == earlier.Ground && d.RuledAt > earlier.RuledAt
}

// keepRulings notes the ended disputes in an item's history, except those from before the business received it.
func (u *update) keepRulings(t *book.Tx, f *records.Record) {
	if f.Place == book.Offered {
		return
	}
	opened := map[string]disputeNote{}
	ended := map[ledger.EventID]disputeNote{}
	for _, entry := range f.History {
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Dispute:
			opened[string(entry.Event.ID[:])] = disputeNote{
				Item: f.ID, Ground: body.Ground, By: entry.Event.Party, Disputed: body.Event,
			}
		case *custodyv1.Ruling:
			if d, ok := opened[string(body.Dispute)]; ok {
				d.Outcome = body.Outcome
				d.RuledAt = entry.RecordedAt
				d.Ruling = entry.Event.ID[:]
				ended[ledger.EventID(body.Dispute)] = d
			}
		case *custodyv1.Accept:
			if entry.Event.Party == u.Book.Party {
				maps.DeleteFunc(ended, func(_ ledger.EventID, d disputeNote) bool { return d.By != u.Book.Party })
			}
		}
	}
	for id, d := range ended {
		disputeKind.Put(t, id, d)
	}
}

// disputeNotes returns the book's dispute notes by event id. It skips notes that cannot be decoded.
func disputeNotes(b *book.Book) (map[ledger.EventID]disputeNote, error) {
	notes, err := disputeKind.All(b)
	if err != nil {
		return nil, err
	}
	all := map[ledger.EventID]disputeNote{}
	for subject, d := range notes {
		if id, err := ledger.ParseEventID(subject); err == nil {
			all[id] = d
		}
	}
	return all, nil
}

// syncDisputes asks how the open disputes of the business have ended. A former owner's history of the item stops
// before the ruling.
func (s *Syncer) syncDisputes(ctx context.Context) error {
	all, err := disputeNotes(s.Book)
	if err != nil {
		return err
	}
	for id, d := range all {
		if d.Outcome != 0 {
			continue
		}
		end, recorded, err := s.Client.DisputeEnd(ctx, id)
		if err != nil {
			return err
		}
		if end == nil && recorded {
			continue
		}
		note := disputeKind.Deletion(id) // the ledger lost the dispute in a recovery
		if end != nil {
			d.Outcome = end.Outcome
			d.RuledAt = end.RecordedAtMs
			note = disputeKind.Note(id, d)
		}
		if err := s.Book.Derive(func(t *book.Tx) error {
			t.WriteNote(note)
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// RulingNotices returns a sentence for each dispute that ended lately, and that the business opened or that was about
// its goods. It names no other business, and asks no node.
func (s *Syncer) RulingNotices() (notices []string, err error) {
	notes, err := disputeNotes(s.Book)
	if err != nil {
		return nil, err
	}
	all := slices.Collect(maps.Values(notes))
	for _, d := range all {
		isRecent := d.Outcome != 0 && s.Now().Sub(time.UnixMilli(int64(d.RuledAt))) <= rulingShown
		if !isRecent || slices.ContainsFunc(all, func(later disputeNote) bool { return later.replaces(d) }) {
			continue
		}
		if notice := s.rulingNotice(d, slices.ContainsFunc(all, d.appeals)); notice != "" {
			notices = append(notices, notice)
		}
	}
	slices.Sort(notices)
	return slices.Compact(notices), nil
}

// rulingNotice describes the outcome of a dispute. It returns "" if the business's own dispute was settled.
func (s *Syncer) rulingNotice(d disputeNote, isAppeal bool) string {
	own := d.By == s.Book.Party
	whose := "a"
	appeal := "an appeal"
	if own {
		whose = "your"
		appeal = "your appeal"
	}
	dispute := fmt.Sprintf("%s dispute about the %s of %s", whose, telling.Ground(d.Ground), s.ItemName(d.Item))
	switch d.Outcome {
	case custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD:
		if isAppeal {
			return fmt.Sprintf("Associations upheld %s about %s on %s. The earlier ruling no longer counts against it.",
				appeal, s.ItemName(d.Item), telling.Day(d.RuledAt))
		}
		return fmt.Sprintf("Associations upheld %s on %s. The ruling itself moves neither goods nor title; "+
			"ask your association what follows.", dispute, telling.Day(d.RuledAt))
	case custodyv1.RulingOutcome_RULING_OUTCOME_DISMISSED:
		return fmt.Sprintf("Associations dismissed %s on %s.", dispute, telling.Day(d.RuledAt))
	case custodyv1.RulingOutcome_RULING_OUTCOME_SETTLED:
		if !own {
			return fmt.Sprintf("%s was settled on %s.", telling.Capital(dispute), telling.Day(d.RuledAt))
		}
	}
	return ""
}

// NoteOwnDispute notes a dispute that the business has opened, so that later syncs ask for its outcome. It ignores
// other events.
func NoteOwnDispute(tx *book.Tx, event *ledger.Event) {
	if dispute, ok := event.Body.(*custodyv1.Dispute); ok {
		note := disputeNote{Item: wire.ItemID(dispute.Item), Ground: dispute.Ground, By: event.Party}
		disputeKind.Put(tx, event.ID, note)
	}
}
