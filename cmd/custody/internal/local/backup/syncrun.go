package backup

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
)

const (
	objectBytesUsual = 2 << 20
	// Beyond smallObjectsMax objects of less than 1/smallFraction of the usual size, they are joined.
	smallObjectsMax = 48
	smallFraction   = 8
	// staleKept is how long outdated values may stay in the store. Forgotten ones go at once.
	staleKept = 7 * 24 * time.Hour
	// listingsMax bounds how often a listing is repeated because another computer was joining objects.
	listingsMax = 3
	stampDigits = 12
)

// run is one sync, under the lock.
type run struct {
	*Syncer
	until    time.Time // no optional transfer starts after it; zero for no limit
	mayYield bool
	retry    bool // read skipped objects again

	complete bool // every listed object was merged or skipped
	readers  []string
	merged   bool
	joined   bool
	stamp    uint64 // the greatest of all names so far
}

func (r *run) late() bool { return !r.until.IsZero() && time.Now().After(r.until) }

func (r *run) do(ctx context.Context) (err error) {
	forgotten, err := r.Book.Setting(book.Forgotten)
	if err != nil {
		return err
	}
	if err := r.pull(ctx); err != nil {
		return err
	}
	if r.Store.ReadOnly() {
		if r.complete {
			_, err = r.Store.Replicate(ctx, nil, r.late) // so that earlier keepers are not asked again
		}
		return err
	}
	if err := clearArrived(r.Book); err != nil {
		return err
	}
	if err := noteRefused(r.Book); err != nil {
		return err
	}
	if r.readers, err = r.Store.Readers(ctx); err != nil {
		return err
	}
	for {
		if err := r.push(ctx); err != nil || !r.complete {
			return err
		}
		objects, err := r.Book.Objects()
		if err != nil {
			return err
		}
		// Asked second: an object may be empty because its rows have just changed.
		if unsent, err := r.Book.Unsent(); err != nil || unsent && r.late() {
			return err
		} else if unsent {
			continue
		}
		if err := r.deleteEmpty(ctx, objects); err != nil {
			return err
		}
		outdated := r.outdated(objects, forgotten != "")
		if len(outdated) == 0 {
			if outdated, err = r.Store.Replicate(ctx, inUse(objects), r.late); err != nil {
				return err
			}
		}
		if len(outdated) == 0 && forgotten != "" {
			return r.update(func(t *book.Tx) { t.ClearSetting(book.Forgotten, forgotten) })
		}
		if len(outdated) == 0 || r.late() {
			return nil
		}
		if err := r.updateEach(outdated, (*book.Tx).EmptyObject); err != nil {
			return err
		}
	}
}

// inUse returns the names of the objects that rows are placed in.
func inUse(objects []book.Object) (names []string) {
	for _, o := range objects {
		if o.State == book.Stored && !o.Empty {
			names = append(names, o.Name)
		}
	}
	return names
}

// pull merges the objects that are new to the book, and notes those that the store lacks.
func (r *run) pull(ctx context.Context) error {
	for listing := 1; ; listing++ {
		names, err := r.list(ctx)
		if err != nil {
			return err
		}
		objects, err := r.Book.Objects()
		if err != nil {
			return err
		}
		slices.Sort(names)
		known := map[string]bool{}
		var gone, damaged, unconfirmed []string
		for _, o := range objects {
			_, listed := slices.BinarySearch(names, o.Name)
			switch {
			case o.State == book.Packed && !listed:
				unconfirmed = append(unconfirmed, o.Name)
			case o.State == book.Stored && !listed && r.Store.Damaged(o.Name):
				damaged = append(damaged, o.Name) // deleted once its rows are sent again
			case !listed:
				gone = append(gone, o.Name)
			}
			skipped := o.State == book.Skipped || o.State == book.Refused
			known[o.Name] = o.State == book.Stored || skipped && !r.retry
			if !skipped {
				r.noteStamp(o.Name)
			}
		}
		if err := r.updateEach(unconfirmed, (*book.Tx).DropObject); err != nil {
			return err
		}
		vanished := false
		for _, name := range slices.Compact(names) {
			if known[name] {
				continue
			}
			if r.late() {
				return nil
			}
			switch err := r.fetch(ctx, name); {
			case errors.Is(err, ErrMissing) && listing < listingsMax:
				vanished = true
			case errors.Is(err, errPostponed):
			case isObjectFault(err):
				if err := r.update(func(t *book.Tx) { t.SkipObject(name, stateAfter(err)) }); err != nil {
					return err
				}
			case err != nil:
				return err
			}
		}
		if !vanished {
			// By now the rows of objects that another computer replaced are placed in the new ones.
			r.complete = true
			if err := r.updateEach(gone, (*book.Tx).DropObject); err != nil {
				return err
			}
			return r.updateEach(damaged, (*book.Tx).EmptyObject)
		}
	}
}

// stateAfter returns the state of an object with a fault.
func stateAfter(err error) book.ObjectState {
	if errors.Is(err, ErrRefused) {
		return book.Refused
	}
	return book.Skipped
}

// list gives up early while a person waits: the client would keep trying a node that is down.
func (r *run) list(ctx context.Context) ([]string, error) {
	if r.until.IsZero() {
		return r.Store.List(ctx, r.retry)
	}
	ctx, cancel := context.WithTimeout(ctx, quickBudget)
	defer cancel()
	return r.Store.List(ctx, r.retry)
}

func (r *run) fetch(ctx context.Context, name string) error {
	content, err := r.Store.Get(ctx, name)
	if err != nil {
		return err
	}
	r.noteStamp(name)
	r.merged = true
	return r.Book.Unpack(name, content)
}

func (r *run) noteStamp(name string) {
	stamp, _ := strconv.ParseUint(name[:min(len(name), stampDigits)], 16, 64)
	r.stamp = max(r.stamp, stamp)
}

// nextName returns a name that is greater than all that the book has read or written.
func (r *run) nextName() string {
	r.stamp++
	var random [8]byte
	rand.Read(random[:])
	return fmt.Sprintf("%0*x-%x", stampDigits, r.stamp, random)
}

// push stores the unsent rows: one object of them however late it is.
func (r *run) push(ctx context.Context) error {
	left, err := r.Book.CountUnsent()
	if err != nil {
		return err
	}
	step := meter.Begin(ctx, "Backing up changes", left)
	defer step.End()
	for first := true; first || !r.late(); first = false {
		name := r.nextName()
		content, err := r.Book.Pack(name, r.readers, r.limit())
		if content == nil || err != nil {
			return err
		}
		if err := r.Store.Put(ctx, name, content); err != nil {
			return err
		}
		if err := r.update(func(t *book.Tx) { t.ConfirmObject(name) }); err != nil {
			return err
		}
		if now, err := r.Book.CountUnsent(); err == nil && now < left {
			step.Add(left - now)
			left = now
		}
	}
	return nil
}

func (r *run) limit() int { return cmp.Or(r.objectBytes, objectBytesUsual) }

func (r *run) deleteEmpty(ctx context.Context, objects []book.Object) (err error) {
	var deleted []string
	for _, o := range objects {
		if o.State == book.Stored && o.Empty {
			if err = r.Store.Delete(ctx, o.Name); err != nil {
				break
			}
			deleted = append(deleted, o.Name)
		}
	}
	return cmp.Or(r.updateEach(deleted, (*book.Tx).DropObject), err)
}

// outdated returns the next objects to write anew. They are few, so that the store needs little spare room.
func (r *run) outdated(objects []book.Object, forgotten bool) (names []string) {
	var small []string
	optional := !r.Store.Crowded() // deleted objects take up room for some days
	size := 0
	for _, o := range objects {
		if o.State != book.Stored || o.Empty {
			continue
		}
		stale := !o.StaleAt.IsZero() && (forgotten || optional && time.Since(o.StaleAt) > staleKept)
		newReader := slices.ContainsFunc(r.readers, func(reader string) bool { return !slices.Contains(o.Readers, reader) })
		if (stale || optional && newReader) && size < r.limit() {
			names, size = append(names, o.Name), size+o.Bytes
		}
		if o.Bytes < r.limit()/smallFraction && len(small) < 4*smallObjectsMax {
			small = append(small, o.Name)
		}
	}
	if len(names) == 0 && len(small) > smallObjectsMax && !r.joined {
		r.joined = true // once a run: small objects between large rows stay small
		return small
	}
	return names
}

func (r *run) update(change func(*book.Tx)) error {
	return r.Book.Derive(func(t *book.Tx) error {
		change(t)
		return nil
	})
}

func (r *run) updateEach(names []string, change func(*book.Tx, string)) error {
	if len(names) == 0 {
		return nil
	}
	return r.update(func(t *book.Tx) {
		for _, name := range names {
			change(t, name)
		}
	})
}
