package dealer

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// rulingShown is for how long the inbox shows how a dispute ended.
const rulingShown = 30 * 24 * time.Hour

// disputeNote is a dispute that the business opened, or one about its goods that has ended.
type disputeNote struct {
	Item    ledger.ItemID           `json:"item"`
	Ground  custodyv1.DisputeGround `json:"ground"`
	Own     bool                    `json:"own,omitzero"`
	Outcome custodyv1.RulingOutcome `json:"outcome,omitzero"` // zero while it is open
	RuledAt uint64                  `json:"ruled_at_ms,omitzero"`
}

// keepRulings notes the ended disputes in an item's history, except those from before the business received it.
func (u *update) keepRulings(t *book.Tx, f *fetched) {
	if f.Place == book.Offered {
		return
	}
	opened, ended := map[string]disputeNote{}, map[ledger.EventID]disputeNote{}
	for _, entry := range f.history {
		own := entry.Event.Party == u.Book.Party
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Dispute:
			opened[string(entry.Event.ID[:])] = disputeNote{Item: f.ID, Ground: body.Ground, Own: own}
		case *custodyv1.Ruling:
			if d, ok := opened[string(body.Dispute)]; ok {
				d.Outcome, d.RuledAt = body.Outcome, entry.RecordedAt
				ended[ledger.EventID(body.Dispute)] = d
			}
		case *custodyv1.Accept:
			for id, d := range ended {
				if own && !d.Own {
					delete(ended, id)
				}
			}
		}
	}
	for id, d := range ended {
		t.SetNote(book.Dispute, id.String(), jsonText(d))
	}
}

func (s *Service) disputeNotes() (map[ledger.EventID]disputeNote, error) {
	texts, err := s.Book.Notes(book.Dispute)
	all := map[ledger.EventID]disputeNote{}
	for subject, text := range texts {
		var d disputeNote
		if id, err := ledger.ParseEventID(subject); err == nil && json.Unmarshal([]byte(text), &d) == nil {
			all[id] = d
		}
	}
	return all, err
}

// syncDisputes asks how the open disputes of the business have ended. A former owner's history of the item stops
// before the ruling.
func (s *Service) syncDisputes(ctx context.Context) error {
	all, err := s.disputeNotes()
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
		text := "" // a recovery lost the dispute
		if end != nil {
			d.Outcome, d.RuledAt = end.Outcome, end.RecordedAtMs
			text = jsonText(d)
		}
		if err := s.Book.SetNote(book.Dispute, id.String(), text); err != nil {
			return err
		}
	}
	return err
}

// RulingNotices returns a sentence for each dispute that ended lately, and that the business opened or that was about
// its goods. It names no other business, and asks no node.
func (s *Service) RulingNotices() (notices []string, err error) {
	all, err := s.disputeNotes()
	for _, d := range all {
		at := time.UnixMilli(int64(d.RuledAt))
		if d.Outcome == 0 || s.Now().Sub(at) > rulingShown {
			continue
		}
		whose := "a"
		if d.Own {
			whose = "your"
		}
		dispute := fmt.Sprintf("%s dispute about the %s of %s", whose, telling.Ground(d.Ground), s.ItemName(d.Item))
		switch d.Outcome {
		case custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD:
			notices = append(notices, fmt.Sprintf("Associations upheld %s on %s. The ruling itself moves neither goods nor title; ask your association what follows.",
				dispute, telling.Day(d.RuledAt)))
		case custodyv1.RulingOutcome_RULING_OUTCOME_DISMISSED:
			notices = append(notices, fmt.Sprintf("Associations dismissed %s on %s.", dispute, telling.Day(d.RuledAt)))
		case custodyv1.RulingOutcome_RULING_OUTCOME_SETTLED:
			if !d.Own {
				notices = append(notices, fmt.Sprintf("%s was settled on %s.", telling.Capital(dispute), telling.Day(d.RuledAt)))
			}
		}
	}
	slices.Sort(notices)
	return slices.Compact(notices), err
}
