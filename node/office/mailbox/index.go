package mailbox

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// This file keeps the index of the folder within a fixed amount of memory. A box is open while its objects are in
// memory. A closed box has only its journal, most of which is in the scratch file, and an outline.

// openObjectsDefault bounds the objects of all open boxes, apart from boxes that are in use.
const openObjectsDefault = 100_000

// outline is what frequent calls need to know of a box, so that they seldom have to open it.
type outline struct {
	hasMessages  bool
	hasDrafts    bool
	newestMailMs int64 // when the newest message from another party was stored; 0 if none waits
	newestBookMs int64 // likewise for the parts of the book
	expiresMs    int64 // when the first object expires
}

func (s *Store) outlineOf(b *box) *outline {
	found := &outline{expiresMs: math.MaxInt64}
	for _, o := range b.objects {
		found.hasMessages = found.hasMessages || isMessage(o)
		found.hasDrafts = found.hasDrafts || o.kind() == draft
		found.expiresMs = min(found.expiresMs, s.expiresMs(o))
		if o.kind() == book {
			found.newestBookMs = max(found.newestBookMs, o.storedMs)
		}
		if isMessage(o) && o.from != b.party && !s.expired(o) {
			found.newestMailMs = max(found.newestMailMs, o.storedMs)
		}
	}
	return found
}

// currentOutline returns the outline of a party's box. It opens the box only on its first use.
func (s *Store) currentOutline(ctx context.Context, party ledger.PartyID) (found outline, err error) {
	err = s.locked(ctx, party, false, func(b *box) error {
		if b.outline != nil {
			found = *b.outline
			return nil
		}
		return s.opened(ctx, b, func(b *box) error {
			b.outline = s.outlineOf(b)
			found = *b.outline
			return nil
		})
	})
	return found, err
}

// load lists the folder once, and removes unfinished uploads. It opens no file: a box reads its heads on first use.
func (s *Store) load(ctx context.Context) error {
	if s.loaded.Load() {
		return nil
	}
	if err := s.loading.acquire(ctx); err != nil {
		return err
	}
	defer s.loading.release()
	if s.loaded.Load() {
		return nil
	}
	s.observe(ctx, s.makeDir())
	for _, b := range s.boxes { // of a load that was interrupted
		s.resetIndex(b)
	}
	count := 0
	err := EachFile(ctx, s.config.Dir, func(entry fs.DirEntry) error {
		name, isUnfinished := strings.CutSuffix(entry.Name(), partSuffix)
		name, isAside := strings.CutSuffix(name, damagedSuffix)
		party, handle, isObject := parseFileName(name)
		switch {
		case strings.HasPrefix(name, scratchPrefix):
			_ = os.Remove(filepath.Join(s.config.Dir, entry.Name())) // it may be this store's own
		case !isObject:
		case isUnfinished:
			s.observe(ctx, os.Remove(filepath.Join(s.config.Dir, entry.Name())))
		case isAside:
			s.box(party, true).damaged[handle] = true
		default:
			b := s.box(party, true)
			b.journal.add(listed, &object{handle: handle})
			s.accountIndexed(b, 1, 0)
			if count++; count > s.openObjectsMax {
				s.flushJournal(b)
			}
		}
		return nil
	})
	s.loaded.Store(err == nil)
	return err
}

// open brings the objects of a locked box into memory.
func (s *Store) open(ctx context.Context, b *box) error {
	if b.objects != nil {
		return nil
	}
	data, err := s.scratch.read(&b.journal.tape)
	if err != nil {
		s.observe(ctx, err)
		return s.openFromFolder(ctx, b)
	}
	objects, unread := replay(data, b.count)
	if isFirstUse := b.outline == nil; isFirstUse {
		s.readHeads(b, unread)
	} else {
		b.objects = objects
	}
	return nil
}

// openFromFolder opens a box whose journal cannot be read.
func (s *Store) openFromFolder(ctx context.Context, b *box) error {
	var handles []string
	err := EachFile(ctx, s.config.Dir, func(entry fs.DirEntry) error {
		if party, handle, ok := parseFileName(entry.Name()); ok && party == b.party {
			handles = append(handles, strings.Clone(handle))
		}
		return nil
	})
	if err != nil {
		return err
	}
	s.readHeads(b, handles)
	return nil
}

// readHeads builds the index of a closed box from its files.
func (s *Store) readHeads(b *box, handles []string) {
	s.resetIndex(b)
	b.objects = make(map[string]*object, len(handles))
	for _, handle := range handles {
		path := s.path(b, handle)
		o, err := readObject(path, handle)
		switch {
		case errors.Is(err, errDamaged):
			b.damaged[handle] = true
		case errors.Is(err, fs.ErrNotExist):
			if _, err := os.Stat(path + damagedSuffix); err == nil { // a backup has set it aside since the listing
				b.damaged[handle] = true
			}
		case err != nil:
			s.observe(context.Background(), fmt.Errorf("%s: %w", path, err))
			delete(b.damaged, handle) // the file may be sound, so it must not be set aside
		default:
			s.index(b, o)
			s.clearDamage(b, handle) // it may have been restored beside its damaged file
		}
	}
	for handle := range b.damaged {
		s.dropDamaged(b, handle)
	}
}

// resetIndex makes a closed box empty.
func (s *Store) resetIndex(b *box) {
	s.accountIndexed(b, -b.count, -b.bytes)
	s.dropJournal(b)
	b.outline = nil
}

// close frees the memory of a locked, open box.
func (s *Store) close(b *box) {
	if b.journal.records == 0 {
		for _, o := range b.objects {
			b.journal.add(indexed, o)
		}
		s.flushJournal(b)
	}
	if b.outline == nil {
		b.outline = s.outlineOf(b)
	}
	b.objects = nil
}

// noteUse makes a locked, open box the most recently used one. It returns the boxes that have to make room, locked.
func (s *Store) noteUse(b *box) (idle []*box) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.boxes[b.party] != b { // it stands in for a party that has no box
		return nil
	}
	s.openObjects += len(b.objects) - b.openCount
	b.openCount = len(b.objects)
	s.recent = slices.DeleteFunc(s.recent, func(other *box) bool {
		if other == b {
			return true
		}
		if s.openObjects <= s.openObjectsMax || !other.tryAcquire() {
			return false
		}
		s.openObjects -= other.openCount
		other.openCount = 0
		idle = append(idle, other)
		return true
	})
	s.recent = append(s.recent, b)
	return idle
}

// index adds an object that is on disk, in place of any with its handle.
func (s *Store) index(b *box, o *object) {
	s.forget(b, o.handle)
	b.objects[o.handle] = o
	s.accountIndexed(b, 1, charge(o.size))
	s.noteChange(b, indexed, o)
}

func (s *Store) forget(b *box, handle string) {
	if o := b.objects[handle]; o != nil {
		delete(b.objects, handle)
		s.accountIndexed(b, -1, -charge(o.size))
		s.noteChange(b, forgotten, o)
	}
}

// accountIndexed adds to the totals of a box and of the node.
func (s *Store) accountIndexed(b *box, count int, bytes int64) {
	b.count += count
	b.bytes += bytes
	s.mu.Lock()
	defer s.mu.Unlock()
	s.objects += count
	s.bytes += bytes
}

// noteChange keeps the journal of an open box current, so that closing the box again writes nothing. It drops a journal
// of which a third is obsolete, and close then writes a new one.
func (s *Store) noteChange(b *box, kind recordKind, o *object) {
	b.outline = nil
	switch {
	case b.journal.records == 0:
	case b.journal.records > len(b.objects)*3/2:
		s.dropJournal(b)
	default:
		b.journal.add(kind, o)
		s.flushJournal(b)
	}
}

// flushJournal leaves the journal in memory if the disk takes no writes.
func (s *Store) flushJournal(b *box) {
	s.observe(context.Background(), s.scratch.flush(&b.journal.tape))
}

func (s *Store) dropJournal(b *box) {
	s.scratch.erase(&b.journal.tape)
	b.journal.records = 0
}
