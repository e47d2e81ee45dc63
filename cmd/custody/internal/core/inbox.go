package core

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// Number numbers the inbox from 1, first the notices and then the drafts, so that later commands in the same terminal
// window can refer to them. Later arrivals and other windows do not change the numbers.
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
