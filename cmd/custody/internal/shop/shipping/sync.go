package shipping

import (
	"cmp"
	"context"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// Exchange is the part of a sync that concerns shipments.
func (s *Syncer) Exchange(ctx context.Context) error {
	if err := s.syncShipments(ctx); err != nil || s.book.Absent() {
		return err
	}
	if err := s.completeLines(ctx); !book.IsFull(err) {
		return err
	}
	return nil
}

// syncShipments fetches and posts mail, and finishes what waited for the other side. Trouble with mail fails no sync.
func (s *Syncer) syncShipments(ctx context.Context) error {
	if s.book.Absent() || s.core.Mail.CheckWrite() != nil { // a read-only computer gets the results by a merge
		return nil
	}
	s.mail.mailing.Lock()
	defer s.mail.mailing.Unlock()
	// The three steps are independent: letters that came earlier are used even if no new one can be fetched.
	fetchErr := s.mail.fetchMail(ctx)
	fillErr := s.mail.FillAccepted()
	keepErr := s.memos.KeepAgain(ctx)
	if err := cmp.Or(fetchErr, fillErr, keepErr); err != nil && !book.IsFull(err) {
		return err
	}
	s.mail.Post(ctx)
	if signed, _ := s.memos.finishKept(ctx); signed { // what it cannot finish stays in the inbox
		return s.core.SyncLedger(ctx)
	}
	return nil
}

// ImportShipment takes in a file that ExportShipment wrote, and returns its shipment. It syncs first.
func (s *Syncer) ImportShipment(ctx context.Context, r io.ReaderAt, size int64) (*Shipment, error) {
	if err := s.core.SyncLedger(ctx); err != nil {
		return nil, err
	}
	message, err := s.core.Mail.Open(ctx, r, size)
	if err != nil {
		return nil, err
	}
	id, err := s.mail.takeIn(message)
	if err == nil {
		err = s.mail.afterMail(ctx)
	}
	if err != nil {
		return nil, err
	}
	_ = s.mail.reach(ctx, s.book.Party, func(ctx context.Context) error { return s.core.Mail.Confirm(ctx, message.From, message.ID) })
	return s.shipments.Shipment(id)
}
