package dealer

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// Number has the notices count from 1 for the next commands in a terminal window. What arrives
// later, or what another window shows, changes no number. The drafts follow the notices.
func (s *Core) Number(terminal int, notices []stock.Notice, drafts ...*outbox.PostedDraft) error {
	var lines []book.InboxLine
	for _, n := range notices {
		lines = append(lines, book.InboxLine{Item: n.ID, Offer: n.Offer})
	}
	for _, d := range drafts {
		lines = append(lines, book.InboxLine{Draft: d.ID})
	}
	if err := s.Book.ShowInbox(terminal, lines); err != nil {
		return err
	}
	for i, d := range drafts {
		d.Number = len(notices) + i + 1
	}
	return nil
}
