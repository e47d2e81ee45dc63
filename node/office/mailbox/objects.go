package mailbox

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// List returns a page of a party's waiting messages or book objects.
func (s *Store) List(ctx context.Context, party ledger.PartyID, request *custodyv1.ListMailRequest) (*custodyv1.ListMailResponse, error) {
	match, quota := isMessage, s.config.Limits.MailboxBytes
	if request.Book {
		match, quota = inBook, s.config.Limits.BookBytes
	}
	response := &custodyv1.ListMailResponse{QuotaBytes: uint64(quota)}
	mayHaveAny := func(o *outline) bool { return request.Book || o.hasMessages }
	return response, s.withIf(ctx, party, mayHaveAny, func(b *box) error {
		var handles []string
		for handle, o := range b.objects {
			if handle > request.After && match(o) {
				handles = append(handles, handle)
			}
		}
		slices.Sort(handles)
		for _, handle := range handles {
			if response.More = len(response.Objects) == contract.MailPageMax; response.More {
				break
			}
			if o := s.find(b, handle); o != nil {
				response.Objects = append(response.Objects, o.view())
			}
		}
		if request.Book && !response.More {
			response.Damaged = b.damagedBook()
		}
		used, _ := s.usage(b, match)
		response.UsedBytes = uint64(used)
		return nil
	})
}

// NewestMail returns when the newest message that waits for a party was stored, in Unix milliseconds, or 0 if none
// waits. What the party has stored itself does not count.
func (s *Store) NewestMail(ctx context.Context, party ledger.PartyID) (storedMs int64, err error) {
	found, err := s.currentOutline(ctx, party)
	return found.newestMailMs, err
}

// Read returns a range of a party's message or book object.
func (s *Store) Read(ctx context.Context, party ledger.PartyID, request *custodyv1.ReadMailRequest) (data []byte, err error) {
	err = s.with(ctx, party, false, func(b *box) error {
		o := s.find(b, request.Handle)
		if o == nil || !isMessage(o) && !inBook(o) || !bytes.Equal(o.digest, request.Digest) {
			return ErrNotFound
		}
		if size := uint64(o.size); request.Offset > size || uint64(request.Length) > size-request.Offset {
			return fmt.Errorf("%w: the range reaches beyond the end", ErrInvalid)
		}
		if request.Offset == 0 && s.nowMs()-o.verifiedMs > verifiedFor.Milliseconds() && !s.verify(b, o) {
			return ErrNotFound
		}
		data, err = s.read(b, o, int64(request.Offset), int64(request.Length))
		return err
	})
	return data, err
}

// Delete marks book objects as deleted. They are kept, and count against the quota, for Limits.KeepDeleted:
// evicting them sooner would let a stolen computer destroy the backup by filling the quota.
func (s *Store) Delete(ctx context.Context, party ledger.PartyID, names []string) error {
	return s.with(ctx, party, false, func(b *box) error {
		var err error
		renamed := false
		for _, name := range names {
			o := s.find(b, contract.BookHandle(name))
			if o == nil {
				s.clearDamage(b, contract.BookHandle(name))
				continue
			}
			kept := *o
			for ms := s.nowMs(); b.objects[kept.handle] != nil; ms++ {
				kept.handle = fmt.Sprintf("d%s-%d", o.handle[1:], ms)
			}
			if err = durable.Rename(s.path(b, o.handle), s.path(b, kept.handle)); err != nil {
				break
			}
			s.forget(b, o.handle)
			s.index(b, &kept)
			renamed = true
		}
		if renamed {
			err = errors.Join(err, durable.SyncDir(s.config.Dir))
		}
		return err
	})
}
