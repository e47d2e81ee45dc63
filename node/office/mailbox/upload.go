package mailbox

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"hash"
	"os"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// upload is an object with its space reserved. Its storedMs is the time of the last progress.
type upload struct {
	*object
	offset int64
	hash   hash.Hash
}

func messageHandle(from ledger.PartyID, id []byte) string { return fmt.Sprintf("m-%x%x", from[:], id) }

// Put takes one chunk of a message from one party to another, or of a party's own book object if request has a name.
func (s *Store) Put(ctx context.Context, from, to ledger.PartyID, request *custodyv1.PutMailRequest) (*custodyv1.PutMailResponse, error) {
	o := &object{handle: contract.BookHandle(request.Name), name: request.Name, digest: bytes.Clone(request.Digest), audience: bytes.Clone(request.Audience)}
	sizeMax := s.config.Limits.BookBytes
	if request.Name == "" {
		o.handle, o.from = messageHandle(from, request.Id), from
		sizeMax = min(s.config.Limits.SenderBytes, s.config.Limits.MailboxBytes)
	}
	if sizeMax = min(sizeMax, contract.MailObjectBytesMax); request.Size > uint64(sizeMax) {
		return nil, fmt.Errorf("%w: it has %d bytes, and this node takes at most %d at once", ErrTooLarge, request.Size, sizeMax)
	}
	if request.Size == 0 || request.Offset > request.Size || uint64(len(request.Data)) > request.Size-request.Offset {
		return nil, fmt.Errorf("%w: the size is 0, or the data reach beyond it", ErrInvalid)
	}
	o.size = int64(request.Size)
	response := &custodyv1.PutMailResponse{}
	err := s.with(ctx, to, true, func(b *box) error {
		offset, err := s.put(b, o, int64(request.Offset), request.Data)
		response.Offset, response.Complete = uint64(offset), offset == o.size
		return err
	})
	if err != nil {
		return nil, err
	}
	return response, nil
}

// put returns the offset at which the upload continues.
func (s *Store) put(b *box, o *object, offset int64, data []byte) (int64, error) {
	if old := s.find(b, o.handle); old != nil && (old.kind() != message || bytes.Equal(old.digest, o.digest)) {
		return o.size, nil
	}
	u := b.uploads[o.handle]
	if u == nil || u.size != o.size || !bytes.Equal(u.digest, o.digest) {
		if offset > 0 {
			return 0, nil
		}
		var err error
		if u, err = s.begin(b, o); err != nil {
			return 0, err
		}
	}
	if offset != u.offset || len(data) == 0 {
		return u.offset, nil
	}
	if err := s.extend(b, u, data); err != nil {
		s.abandon(b, u)
		return 0, err
	}
	if u.offset == u.size {
		s.abandon(b, u)
		s.metrics.stored.Inc()
	}
	return u.offset, nil
}

func (s *Store) begin(b *box, o *object) (*upload, error) {
	if earlier := b.uploads[o.handle]; earlier != nil {
		s.abandon(b, earlier)
	}
	if err := s.fits(b, o); err != nil {
		return nil, err
	}
	if err := s.reserve(o.size); err != nil {
		return nil, err
	}
	o.storedMs = s.nowMs()
	u := &upload{object: o, hash: sha256.New()}
	b.uploads[o.handle] = u
	return u, nil
}

func (s *Store) extend(b *box, u *upload, data []byte) error {
	if !s.config.Room(u.size - u.offset) {
		return errDisk
	}
	u.hash.Write(data)
	end := u.offset + int64(len(data))
	if end == u.size && !bytes.Equal(u.hash.Sum(nil), u.digest) {
		return fmt.Errorf("%w: the data do not match the digest", ErrInvalid)
	}
	u.storedMs = s.nowMs()
	if err := s.write(b, u.object, u.offset, data); err != nil {
		return err
	}
	u.offset = end
	return nil
}

// abandon releases an upload's reservation and its unfinished file, if any.
func (s *Store) abandon(b *box, u *upload) {
	_ = os.Remove(s.path(b, u.handle) + partSuffix) // or else at the next start
	delete(b.uploads, u.handle)
	s.account(-1, u.size)
}

// usage sums the objects and uploads that match.
func (s *Store) usage(b *box, match func(*object) bool) (size int64, count int) {
	add := func(o *object) {
		if match(o) && !s.expired(o) {
			size, count = size+o.size, count+1
		}
	}
	for _, o := range b.objects {
		add(o)
	}
	for _, u := range b.uploads {
		add(u.object)
	}
	return size, count
}

func inBook(o *object) bool    { return o.kind() == book || o.kind() == deleted }
func isMessage(o *object) bool { return o.kind() == message }

// fits checks a party's quotas. Its errors tell a sender no figures of other senders.
func (s *Store) fits(b *box, o *object) error {
	within := func(bytesMax int64, countMax int, match func(*object) bool) bool {
		size, count := s.usage(b, func(other *object) bool { return other.handle != o.handle && match(other) })
		return size+o.size <= bytesMax && count < countMax
	}
	limits := s.config.Limits
	switch {
	case o.kind() == book:
		if !within(limits.BookBytes, s.counts.book, inBook) {
			return fmt.Errorf("%w: the backup of your book has reached its limit of %d MiB or %d parts; ask your association for more",
				ErrFull, limits.BookBytes>>20, s.counts.book)
		}
	case !within(limits.SenderBytes, s.counts.sender, func(other *object) bool { return isMessage(other) && other.from == o.from }):
		return fmt.Errorf("%w: your share of the receiver's mailbox is used up until it collects your earlier mail", ErrFull)
	case !within(limits.MailboxBytes, s.counts.messages, isMessage):
		return fmt.Errorf("%w: the receiver's mailbox is full", ErrFull)
	}
	return nil
}
