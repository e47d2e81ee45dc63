package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
)

// restorePending is set while a keeper may have objects that only the recovery sheet opens.
const restorePending book.Setting = "restore pending"

// Restored says what Restore took over, and what it could not. Nothing shows that a backup has the latest changes.
type Restored struct {
	Objects    int       `json:"objects"`
	Unreadable int       `json:"unreadable"` // intact, but sealed to other keys
	Damaged    int       `json:"damaged,omitzero"`
	Refused    int       `json:"refused,omitzero"`  // signed by a foreign, read-only or removed key
	Revived    int       `json:"revived,omitzero"`  // of Objects: stored by a key whose removal the ledger had lost
	Unusable   int       `json:"unusable,omitzero"` // genuine, but not a book that this release reads
	Latest     time.Time `json:"latest,omitzero"`   // when a node says that it got the last of them
	Missed     []Missed  `json:"missed,omitzero"`
}

// Missed is a node that may have objects, and could not be read to the end.
type Missed struct {
	Association string `json:"association"`
	Left        bool   `json:"left"`
	Keeper      bool   `json:"keeper"`
	Problem     string `json:"problem"`
}

// restorer is one run of Restore.
type restorer struct {
	Restored
	book *book.Book
	box  *mail.Box
	// outcomes has the counter that each object goes to, by handle. Several nodes may have one object.
	outcomes map[string]*int
	// Objects of keys that were revoked before the recovery wait for a second pass, because the others say since when
	// those keys are out. removed is nil until then.
	removed removals
	waiting map[mail.Place]bool
	stored  map[sign.KeyID][]time.Time // of the merged objects, by signer
}

// Restore merges into the book all that the box can open at its present and earlier keepers, also what was deleted
// lately, perhaps by a thief. The next sync encrypts it for the present computers. It fails if it missed a keeper.
func Restore(ctx context.Context, b *book.Book, box *mail.Box) (Restored, error) {
	if err := setFlag(b, restorePending, true); err != nil {
		return Restored{}, err
	}
	places, failure := box.Places(ctx)
	r := &restorer{book: b, box: box, outcomes: map[string]*int{}, waiting: map[mail.Place]bool{}, stored: map[sign.KeyID][]time.Time{}}
	// Every step runs even after a failure: a restore saves all that it can reach, and notes what it missed.
	err := r.pass(ctx, places)
	failure = cmp.Or(failure, err)
	if r.removed, err = readRemovals(b); err == nil {
		err = r.pass(ctx, places)
	}
	failure = cmp.Or(failure, err)
	var missing, refused []string
	for handle, counter := range r.outcomes {
		*counter++
		if counter == &r.Refused {
			refused = append(refused, handle)
		} else if counter != &r.Objects {
			missing = append(missing, handle)
		}
	}
	notesErr := errors.Join(setMissing(b, missing, true), clearArrived(b), noteRefused(b, refused...))
	failure = cmp.Or(failure, notesErr)
	for key, times := range r.stored {
		r.Revived += len(slices.DeleteFunc(times, func(at time.Time) bool { return !r.removed.before(key, at) }))
	}
	flagErr := setFlag(b, restorePending, failure != nil)
	return r.Restored, cmp.Or(failure, flagErr)
}

// pass reads each node, and fails if it missed a keeper.
func (r *restorer) pass(ctx context.Context, places mail.Places) (failure error) {
	for i, at := range slices.Concat(places.Keepers, places.Earlier) {
		if r.removed != nil && !r.waiting[at] {
			continue
		}
		err := r.restoreFrom(ctx, at)
		if err == nil || fault.CodeOf(err) == mail.NoMailbox {
			continue
		}
		delete(r.waiting, at)
		keeper := i < len(places.Keepers)
		r.Missed = append(r.Missed, Missed{at.Association, at.Left, keeper, err.Error()})
		if keeper {
			failure = cmp.Or(failure, fmt.Errorf("the node of %s: %w", at.Association, err))
		}
	}
	return failure
}

// restoreFrom lists again if an object vanishes: it was replaced, or found to be damaged.
func (r *restorer) restoreFrom(ctx context.Context, at mail.Place) error {
	for range listingsMax {
		listing, err := r.box.ObjectsAt(ctx, at)
		if err != nil {
			return err
		}
		for _, handle := range listing.Damaged {
			r.outcomes[handle] = cmp.Or(r.outcomes[handle], &r.Damaged)
		}
		vanished := false
		for _, o := range slices.Concat(listing.Objects, listing.Deleted) {
			handle := contract.BookHandle(o.Name)
			if r.outcomes[handle] == &r.Objects {
				continue
			}
			switch counter, err := r.merge(ctx, o); {
			case fault.CodeOf(err) == mail.Gone:
				vanished = true
			case err != nil:
				return err
			case counter == nil:
				r.waiting[at] = true
			case counter == &r.Objects || o.Deleted.IsZero():
				r.outcomes[handle] = counter
			}
		}
		if !vanished {
			return nil
		}
	}
	return errors.New("the backup keeps changing")
}

// merge returns the counter for an object's outcome, nil if it must wait, or an error that is not the object's.
func (r *restorer) merge(ctx context.Context, o mail.Object) (*int, error) {
	message, err := r.box.Get(ctx, o)
	if fault.CodeOf(err) == mail.Unreadable && o.Deleted.IsZero() {
		err = cmp.Or(r.box.Verify(ctx, o), err)
	}
	switch fault.CodeOf(err) {
	case mail.Unreadable:
		return &r.Unreadable, nil
	case mail.Altered, mail.WrongReceiver, mail.TooLarge:
		return &r.Damaged, nil
	case mail.Stranger, mail.ReadOnly:
		return &r.Refused, nil
	}
	if err != nil {
		return nil, err
	}
	if _, known := r.box.KeyLog().Revocation(message.Signer()); message.Revoked && !known {
		if r.removed == nil {
			return nil, nil
		}
		if r.removed.before(message.Signer(), o.Stored) {
			return &r.Refused, nil
		}
	}
	err = r.book.Unpack(o.Name, message.Body)
	if errors.Is(err, book.ErrBadObject) {
		return &r.Unusable, nil
	}
	r.stored[message.Signer()] = append(r.stored[message.Signer()], o.Stored)
	if err == nil && o.Stored.After(r.Latest) {
		r.Latest = o.Stored
	}
	return &r.Objects, err
}
