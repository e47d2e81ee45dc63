package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/contract"
)

const (
	// listTimeout bounds the wait for a node that is not the party's home.
	listTimeout = 5 * time.Second
	// earlierSetting and a node's id name a setting: the keepers that its objects were moved to, or the day on which
	// it did not answer.
	earlierSetting book.Setting = "earlier keeper "
)

// nodeStore is the union of what the party's present and earlier keepers have. The Syncer's lock guards it.
type nodeStore struct {
	box  *mail.Box
	book *book.Book

	// Of the last List.
	keepers     string
	replicas    []replica // the home first
	used, quota int64     // at the home
}

// replica is what one node has listed.
type replica struct {
	mail.Place
	keeper  bool
	objects map[string]mail.Object
	damaged []string
}

func newReplica(at mail.Place, keeper bool, listing mail.Listing) replica {
	r := replica{at, keeper, map[string]mail.Object{}, listing.Damaged}
	for _, o := range listing.Objects {
		r.objects[o.Name] = o
	}
	return r
}

func (r replica) has(name string) bool { return r.objects[name].Name != "" }

func (r replica) lost(name string) bool { return slices.Contains(r.damaged, contract.BookHandle(name)) }

// NodeStore returns the store of a party's book at its associations' nodes.
func NodeStore(box *mail.Box, b *book.Book) Store { return &nodeStore{box: box, book: b} }

// List needs an answer only from the home.
func (n *nodeStore) List(ctx context.Context, retry bool) (names []string, err error) {
	places, err := n.box.Places(ctx)
	if err != nil {
		return nil, err
	}
	listing, err := n.box.Objects(ctx)
	if err != nil {
		return nil, err
	}
	n.used, n.quota = listing.Used, listing.Quota
	n.keepers = fmt.Sprint(places.Keepers)
	others, err := n.listOthers(ctx, places, retry)
	n.replicas = append([]replica{newReplica(places.Keepers[0], true, listing)}, others...)
	for _, r := range n.replicas {
		names = slices.AppendSeq(names, maps.Keys(r.objects))
	}
	return names, err
}

// listOthers asks the other keepers, and the earlier ones whose objects have not been moved. Unless retry is set, it
// asks a silent one of those once a day.
func (n *nodeStore) listOthers(ctx context.Context, places mail.Places, retry bool) (all []replica, err error) {
	today := time.Now().Format(time.DateOnly)
	asked := slices.Clone(places.Keepers[1:])
	for _, at := range places.Earlier {
		state, err := n.book.Setting(earlierSetting + book.Setting(at.Node))
		if err != nil {
			return nil, err
		}
		if state != n.keepers && (retry || state != today) {
			asked = append(asked, at)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	listings := make([]mail.Listing, len(asked))
	failures := make([]error, len(asked))
	var asking sync.WaitGroup
	for i, at := range asked {
		asking.Go(func() { listings[i], failures[i] = n.box.ObjectsAt(ctx, at) })
	}
	asking.Wait()
	for i, at := range asked {
		if keeper := slices.Contains(places.Keepers, at); failures[i] == nil {
			all = append(all, newReplica(at, keeper, listings[i]))
		} else if !keeper {
			noteErr := n.noteEarlier(at, today)
			err = cmp.Or(err, noteErr)
		}
	}
	return all, err
}

func (n *nodeStore) noteEarlier(at mail.Place, state string) error {
	return n.book.Derive(func(t *book.Tx) error {
		t.SetSetting(earlierSetting+book.Setting(at.Node), state)
		return nil
	})
}

// source returns the position of the first replica that has an object, or -1.
func (n *nodeStore) source(name string) int {
	return slices.IndexFunc(n.replicas, func(r replica) bool { return r.has(name) })
}

func (n *nodeStore) Damaged(name string) bool {
	return slices.ContainsFunc(n.replicas, func(r replica) bool { return r.lost(name) })
}

func (n *nodeStore) Get(ctx context.Context, name string) ([]byte, error) {
	from := n.source(name)
	if from < 0 {
		return nil, errPostponed
	}
	message, err := n.box.Get(ctx, n.replicas[from].objects[name])
	if err = objectError(err); err == nil {
		return message.Body, nil
	}
	if from > 0 && !isObjectFault(err) { // only the home may hold up the backup
		n.replicas = slices.Delete(n.replicas, from, from+1)
		return nil, errPostponed
	}
	return nil, err
}

// Replicate copies the objects to each keeper that lacks them, and then deletes them at the earlier keepers.
func (n *nodeStore) Replicate(ctx context.Context, names []string, late func() bool) (unfit []string, err error) {
	if len(n.replicas) == 1 {
		return nil, nil
	}
	listing, err := n.box.ObjectsAt(ctx, n.replicas[0].Place) // with what Put has added
	if err != nil {
		return nil, err
	}
	n.replicas[0] = newReplica(n.replicas[0].Place, true, listing)
	for i, r := range n.replicas {
		if !r.keeper {
			if err := n.vacate(ctx, r, names); err != nil {
				return nil, err
			}
			continue
		}
		for _, name := range names {
			from := n.source(name)
			if r.has(name) || from < 0 {
				continue
			}
			if late() {
				return unfit, nil
			}
			err := objectError(n.box.Copy(ctx, n.replicas[from].objects[name], r.Place))
			if err != nil && i == 0 {
				unfit = append(unfit, name)
			} else if err != nil && !isObjectFault(err) {
				break // the home has the book, and the next sync tries again
			}
		}
		if unfit != nil {
			break
		}
	}
	return unfit, nil
}

// vacate deletes an earlier keeper's copies of objects that the home has.
func (n *nodeStore) vacate(ctx context.Context, r replica, names []string) error {
	moved := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !r.has(name) && !r.lost(name) })
	if !r.Left && n.box.Delete(ctx, r.Place, moved...) != nil {
		return nil // the next sync tries again
	}
	return n.noteEarlier(r.Place, n.keepers)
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

func (n *nodeStore) Delete(ctx context.Context, name string) error {
	for _, r := range n.replicas[1:] {
		if !r.Left && (r.has(name) || r.lost(name)) {
			_ = n.box.Delete(ctx, r.Place, name) // or else it is listed, and deleted, again
		}
	}
	return n.box.Delete(ctx, n.replicas[0].Place, name)
}

// Readers returns one name for all readers, so the book is encrypted anew when a computer is removed too.
// The book gets a note of the removal.
func (n *nodeStore) Readers(ctx context.Context) ([]string, error) {
	audience, err := n.box.Audience(ctx)
	if err == nil {
		err = noteRemovals(n.book, n.box.KeyLog())
	}
	readers := []string{fmt.Sprintf("%x", audience[:])}
	if err == nil && n.box.HasReadOnlyKey() {
		// Earlier releases let that key rewrite the backup, which no recovery would merge. Their objects lack this
		// name, and so are written anew.
		readers = append(readers, "signer-writes")
	}
	return readers, err
}

func isObjectFault(err error) bool {
	return errors.Is(err, ErrMissing) || errors.Is(err, ErrUnreadable) || errors.Is(err, ErrRefused) ||
		errors.Is(err, book.ErrBadObject)
}
