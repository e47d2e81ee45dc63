package syncing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/keylog"
	"github.com/custodyledger/custodyledger/ledger"
)

// shareMisuses copies the key log's findings into the book. A full disk leaves that to a later sync.
func (s *LossCheck) shareMisuses() error {
	if s.core.Book.Absent() || s.core.Mail.CheckWrite() != nil {
		return nil
	}
	for _, m := range s.core.Mail.KeyLog().Misuses() {
		subject := fmt.Sprint(ledger.KeyIDText(m.Key), " ", m.Found.UnixMilli())
		noted, err := keyMisuse.Text(s.core.Book, subject)
		if noted == "" && err == nil {
			err = keyMisuse.Set(s.core.Book, subject, m)
		}
		if err != nil && !book.IsFull(err) {
			return err
		}
	}
	return nil
}

// recentMisuses returns one recent finding for each misused key. It prefers this computer's own finding, and then the
// finding in the book that lists the most acts.
func (s *LossCheck) recentMisuses() (recent []keylog.Misuse, err error) {
	var shared []keylog.Misuse
	notes, err := keyMisuse.All(s.core.Book) // on an error, the key log's own findings are still returned
	for subject, m := range notes {
		keyText, _, _ := strings.Cut(subject, " ")
		if key, err := ledger.ParseKeyID(keyText); err == nil {
			m.Key = key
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
	return recent, err
}
