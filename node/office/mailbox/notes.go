package mailbox

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// note stores a receipt or certificate. Above countMax it evicts the oldest of its kind, which the party's
// computers then supply again. One that replaces an object needs no room, so a full mailbox can be emptied.
func (s *Store) note(b *box, handle string, data []byte, countMax int) error {
	sum := sha256.Sum256(data)
	o := &object{handle: handle, size: int64(len(data)), digest: sum[:], storedMs: s.nowMs()}
	old := s.find(b, handle)
	if old != nil && old.kind() == o.kind() && old.size == o.size {
		if stored, err := s.read(b, old, 0, old.size); err == nil && bytes.Equal(stored, data) {
			return nil
		}
	}
	if old == nil {
		if err := s.reserve(o.size); err != nil {
			return err
		}
		defer s.account(-1, o.size)
	}
	if err := s.write(b, o, 0, data); err != nil {
		_ = os.Remove(s.path(b, handle) + partSuffix)
		return err
	}
	var oldest, oldestOfKey *object
	count := 1
	for _, other := range b.objects {
		if other == o || other.kind() != o.kind() {
			continue
		}
		if count++; oldest == nil || other.storedMs < oldest.storedMs {
			oldest = other
		}
		sameKey := o.kind() == certificate && keyOf(other.handle) == keyOf(handle)
		if sameKey && (oldestOfKey == nil || other.storedMs < oldestOfKey.storedMs) {
			oldestOfKey = other
		}
	}
	if count > countMax {
		return s.remove(b, cmp.Or(oldestOfKey, oldest)) // so that one key cannot flush out the others
	}
	return nil
}

// Confirm replaces a message with its receipt. An empty receipt only removes the message.
func (s *Store) Confirm(ctx context.Context, from, to ledger.PartyID, id, signed []byte) error {
	handle := messageHandle(from, id)
	return s.with(ctx, to, true, func(b *box) error {
		if u := b.uploads[handle]; u != nil {
			s.abandon(b, u)
		}
		if len(signed) > 0 {
			return s.note(b, handle, signed, s.counts.receipts)
		}
		if o := s.find(b, handle); o != nil && isMessage(o) {
			return s.remove(b, o)
		}
		return nil
	})
}

// Status reports whether a message waits, or returns its receipt.
func (s *Store) Status(ctx context.Context, from, to ledger.PartyID, id []byte) (*custodyv1.GetMailStatusResponse, error) {
	response := &custodyv1.GetMailStatusResponse{}
	return response, s.with(ctx, to, false, func(b *box) (err error) {
		switch o := s.find(b, messageHandle(from, id)); {
		case o == nil:
		case isMessage(o):
			response.Audience = o.audience
		default:
			response.Receipt, err = s.read(b, o, 0, o.size)
			if sum := sha256.Sum256(response.Receipt); err == nil && !bytes.Equal(sum[:], o.digest) {
				response.Receipt = nil // the sender would take it for a forgery, and never post again
				s.dropDamaged(b, o.handle)
			}
		}
		return err
	})
}

// Publish stores the certificate of a computer that has logged in with key.
func (s *Store) Publish(ctx context.Context, party ledger.PartyID, key sign.KeyID, computer, signed []byte) error {
	return s.with(ctx, party, true, func(b *box) error {
		return s.note(b, fmt.Sprintf("k-%x%x", key[:], computer), signed, s.counts.certificates)
	})
}

// Certificates returns the certificates that a party has published with any of keys.
func (s *Store) Certificates(ctx context.Context, party ledger.PartyID, keys []sign.KeyID) (all [][]byte, err error) {
	live := map[string]bool{}
	for _, key := range keys {
		live[hex.EncodeToString(key[:])] = true
	}
	err = s.with(ctx, party, false, func(b *box) error {
		for handle, o := range b.objects {
			if o.kind() != certificate || !live[keyOf(handle)] || s.find(b, handle) == nil {
				continue
			}
			data, err := s.read(b, o, 0, o.size)
			if err != nil {
				return err
			}
			all = append(all, data)
		}
		return nil
	})
	return all, err
}

// keyOf returns the key id in the handle of a certificate.
func keyOf(handle string) string { return handle[2:][:2*sign.KeyIDSize] }
