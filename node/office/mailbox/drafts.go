package mailbox

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
)

// keepDrafts, counted from the last change, outlasts every event's lifetime.
const keepDrafts = ledger.NotAfterMax

// PutDraft stores one signer's copy of an association's draft. merge gets the stored bytes, or nil, and returns the new ones.
func (s *Store) PutDraft(ctx context.Context, from, to ledger.PartyID, id ledger.EventID, merge func(old []byte) []byte) error {
	prefix := fmt.Sprintf("s-%x", from[:])
	handle := fmt.Sprintf("%s%x", prefix, id[:contract.MailIDBytes])
	return s.with(ctx, to, true, func(b *box) (err error) {
		var old []byte
		if o := s.find(b, handle); o != nil {
			old, err = s.readDraft(b, o)
		} else if len(s.handles(b, prefix, "")) >= s.counts.sender {
			err = fmt.Errorf("%w: the node keeps at most %d drafts of one association for one party", ErrFull, s.counts.sender)
		}
		if err != nil {
			return err
		}
		return s.note(b, handle, merge(old), math.MaxInt)
	})
}

// Drafts returns up to limit of a party's drafts that follow a handle. next is the handle to continue from, or "".
func (s *Store) Drafts(ctx context.Context, party ledger.PartyID, after string, limit int) (drafts [][]byte, next string, err error) {
	err = s.withIf(ctx, party, func(o *outline) bool { return o.hasDrafts }, func(b *box) error {
		handles := s.handles(b, "s-", after)
		if len(handles) > limit {
			handles, next = handles[:limit], handles[limit-1]
		}
		for _, handle := range handles {
			o := s.find(b, handle)
			if o == nil {
				continue
			}
			data, err := s.readDraft(b, o)
			if err != nil {
				return err
			}
			if data != nil {
				drafts = append(drafts, data)
			}
		}
		return nil
	})
	return drafts, next, err
}

// handles returns, in order, the unexpired handles with a prefix that follow another one.
func (s *Store) handles(b *box, prefix, after string) (handles []string) {
	for handle, o := range b.objects {
		if strings.HasPrefix(handle, prefix) && handle > after && !s.expired(o) {
			handles = append(handles, handle)
		}
	}
	slices.Sort(handles)
	return handles
}

// readDraft returns nil for a damaged draft, which another signer then posts again.
func (s *Store) readDraft(b *box, o *object) ([]byte, error) {
	data, err := s.read(b, o, 0, o.size)
	if sum := sha256.Sum256(data); err != nil || !bytes.Equal(sum[:], o.digest) {
		return nil, err
	}
	return data, nil
}
