package booksync

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/mail"
)

// nodeStore is the store at the node of the party's association. The Syncer's lock guards it.
type nodeStore struct {
	box         *mail.Box
	listed      map[string]mail.Object
	used, quota int64
}

// NodeStore returns the party's store at its association's node.
func NodeStore(box *mail.Box) Store { return &nodeStore{box: box} }

func (n *nodeStore) List(ctx context.Context) ([]string, error) {
	listing, err := n.box.Objects(ctx)
	n.used, n.quota = listing.Used, listing.Quota
	n.listed = map[string]mail.Object{}
	for _, o := range listing.Objects {
		n.listed[o.Name] = o
	}
	return slices.Collect(maps.Keys(n.listed)), err
}

func (n *nodeStore) Get(ctx context.Context, name string) ([]byte, error) {
	message, err := n.box.Get(ctx, n.listed[name])
	if err != nil {
		return nil, objectError(err)
	}
	return message.Body, nil
}

func objectError(err error) error {
	switch fault.CodeOf(err) {
	case mail.Gone:
		return ErrMissing
	case mail.ReadOnly:
		return ErrRefused
	case mail.Unreadable, mail.Altered, mail.Stranger, mail.WrongReceiver, mail.TooLarge:
		return ErrUnreadable
	}
	return err
}

func (n *nodeStore) Put(ctx context.Context, name string, content []byte) error {
	n.used += int64(len(content))
	return n.box.Put(ctx, name, content)
}

func (n *nodeStore) Crowded() bool { return n.used > n.quota/10*9 }

func (n *nodeStore) ReadOnly() bool { return n.box.CheckWrite() != nil }

func (n *nodeStore) Delete(ctx context.Context, name string) error { return n.box.Delete(ctx, name) }

// Readers returns one name for all readers, so the book is encrypted anew when a computer is removed too.
func (n *nodeStore) Readers(ctx context.Context) ([]string, error) {
	audience, err := n.box.Audience(ctx)
	readers := []string{fmt.Sprintf("%x", audience[:])}
	if err == nil && n.box.HasReadOnlyKey() {
		// Earlier releases let that key rewrite the backup, which no recovery would merge. Their objects lack this
		// name, and so are written anew.
		readers = append(readers, "signer-writes")
	}
	return readers, err
}

// Restored says what Restore took over.
type Restored struct {
	Objects    int       `json:"objects"`
	Unreadable int       `json:"unreadable"`
	Latest     time.Time `json:"latest,omitzero"` // when the node says that it got the last of them
}

// Restore merges into the book all that the box can open, also what was deleted lately, perhaps by a thief.
// The next sync encrypts it for the present computers.
func Restore(ctx context.Context, b *book.Book, box *mail.Box) (r Restored, err error) {
	listing, err := box.Objects(ctx)
	if err != nil {
		return r, err
	}
	for _, o := range slices.Concat(listing.Objects, listing.Deleted) {
		message, err := box.Get(ctx, o)
		if err = objectError(err); err == nil {
			err = b.Unpack(o.Name, message.Body)
		}
		switch {
		case err == nil:
			r.Objects++
			if o.Stored.After(r.Latest) {
				r.Latest = o.Stored
			}
		case !isObjectFault(err):
			return r, err
		case o.Deleted.IsZero():
			r.Unreadable++
		}
	}
	return r, nil
}

func isObjectFault(err error) bool {
	return errors.Is(err, ErrMissing) || errors.Is(err, ErrUnreadable) || errors.Is(err, ErrRefused) ||
		errors.Is(err, book.ErrBadObject)
}
