package syncing

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/keylog"
	"github.com/custodyledger/custodyledger/ledger"
)

// keyMisuse notes have a keylog.Misuse as JSON. The subject is the key and the time of the finding, so that no merge
// replaces one.
const keyMisuse book.Kind = "key misuse"

// shareMisuses copies the key log's findings into the book. A full disk leaves that to a later sync.
func (s *LossCheck) shareMisuses() error {
	if s.core.Book.Absent() || s.core.Mail.CheckWrite() != nil {
		return nil
	}
	for _, m := range s.core.Mail.KeyLog().Misuses() {
		subject := fmt.Sprint(ledger.KeyIDText(m.Key), " ", m.Found.UnixMilli())
		noted, err := s.core.Book.Note(keyMisuse, subject)
		if noted == "" && err == nil {
			err = s.core.Book.SetNote(keyMisuse, subject, book.JSONText(m))
		}
		if err != nil && !book.IsFull(err) {
			return err
		}
	}
	return nil
}

// recentMisuses returns one finding for each key: this computer's own, or else the book's longest.
func (s *LossCheck) recentMisuses() (recent []keylog.Misuse) {
	var shared []keylog.Misuse
	notes, _ := s.core.Book.Notes(keyMisuse) // the key log must warn without them too
	for subject, text := range notes {
		keyText, _, _ := strings.Cut(subject, " ")
		key, err := ledger.ParseKeyID(keyText)
		if m := (keylog.Misuse{Key: key}); err == nil && json.Unmarshal([]byte(text), &m) == nil {
			shared = append(shared, m)
		}
	}
	slices.SortFunc(shared, func(a, b keylog.Misuse) int {
		return cmp.Or(len(b.Acts)-len(a.Acts), b.Found.Compare(a.Found), a.Key.Compare(b.Key))
	})
	for _, m := range append(s.core.Mail.KeyLog().Misuses(), shared...) {
		named := slices.ContainsFunc(recent, func(other keylog.Misuse) bool { return other.Key == m.Key })
		if !named && s.core.Now().Sub(m.Found) <= business.RecoveryNews {
			recent = append(recent, m)
		}
	}
	return recent
}
