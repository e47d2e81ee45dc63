package auditstore

import (
	"time"

	"github.com/custodyledger/custodyledger/ledger/bundle"
)

// Loss is what the recoveries of a ledger have declared lost.
type Loss struct {
	Entries uint64    `json:"lost_entries"` // final entries, of all recoveries
	Noticed time.Time `json:"noticed_at"`   // when the watch first saw that number
}

// NoticeLoss returns the loss of a ledger's recoveries. The time of a new loss is saved, so that a restart neither
// ends its alarm early nor raises the alarm again. The result is valid even with an error, and the next call tries again.
func (s *Store) NoticeLoss(recoveries []bundle.Recovery, now time.Time) (Loss, error) {
	var entries uint64
	for _, recovery := range recoveries {
		entries += recovery.Lost
	}
	if entries == 0 {
		return Loss{}, nil
	}
	path := s.path + ".loss"
	if s.loss.Entries != entries {
		// A file that is missing or damaged raises the alarm again, which is the safe mistake.
		var saved Loss
		s.lossSaved = s.path != "" && readJSON(path, &saved) == nil && saved.Entries == entries && !saved.Noticed.IsZero()
		s.loss = Loss{Entries: entries, Noticed: now}
		if s.lossSaved {
			s.loss = saved
		}
	}
	if s.path == "" || s.lossSaved {
		return s.loss, nil
	}
	err := writeJSON(path, s.loss)
	s.lossSaved = err == nil
	return s.loss, err
}
