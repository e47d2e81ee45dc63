package raftlog

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// movesPerFile is how often entries move to the store while a WAL file fills: every
// 4 MiB. A crash leaves about as much in the WAL, which the next start moves.
const movesPerFile = 8

// tieredLog is raft's log in two parts: the newest entries lie in a WAL, to
// which an append costs one fsync, all others in a store of pages (raft.db), to which
// they move many at a time. Stored there one by one, an entry costs two fsyncs and
// four times as long.
//
//  1. Every entry that StoreLogs was given is durable in the WAL, in the store, or in both.
//  2. No index between the first and the last is missing, at any moment of a crash.
//  3. Where both have an index, they have the same entry; after newTieredLog only
//     while moving is held.
//
// It is safe for concurrent use, as far as raft asks for it: one StoreLogs at a time.
type tieredLog struct {
	ahead     raft.LogStore
	store     raft.LogStore
	fatal     func(error)
	moveBytes int // how much gathers in the WAL before it moves

	// moving is held while entries leave a part, and while both are looked at together.
	moving sync.Mutex
	from   atomic.Uint64 // the WAL is not asked for entries below it
	fresh  atomic.Int64  // bytes stored since entries were moved last
	ill    atomic.Bool   // a write has failed
	due    chan struct{} // capacity 1: there is something to move
	stop   chan struct{}
	done   chan struct{}
}

// newTieredLog moves what an earlier process left in the WAL, and begins to move
// entries; Close ends that. The parts belong to the caller and must stay open until
// then. fatal is told when entries cannot be moved.
func newTieredLog(ahead, store raft.LogStore, fileBytes int, fatal func(error)) (*tieredLog, error) {
	j := &tieredLog{
		ahead: ahead, store: store, fatal: fatal, moveBytes: fileBytes / movesPerFile,
		due: make(chan struct{}, 1), stop: make(chan struct{}), done: make(chan struct{}),
	}
	if _, err := checkJoined(ahead, store); err != nil {
		return nil, err
	}
	if err := j.empty(); err != nil {
		return nil, fmt.Errorf("consensus: move raft entries from the write-ahead log: %w", err)
	}
	_, stored, err := Span(store)
	if err != nil {
		return nil, err
	}
	j.from.Store(stored + 1)
	go j.run()
	return j, nil
}

// checkJoined refuses a gap between the parts of a log. It returns the first index of the WAL, or 0 if that is empty.
func checkJoined(ahead, store raft.LogStore) (first uint64, err error) {
	first, last, err := Span(ahead)
	if err != nil {
		return 0, err
	}
	if first > last { // its list of files is newer than the file: the disk has dropped synced writes
		return 0, fmt.Errorf("%w: the write-ahead log once had entry %d, and now ends at %d", ErrStateLost, first, last)
	}
	_, stored, err := Span(store)
	if err == nil && stored > 0 && first > stored+1 {
		err = fmt.Errorf("%w: raft entries %d to %d are neither in raft.db nor in the write-ahead log", ErrStateLost, stored+1, first-1)
	}
	return first, err
}

// Close moves everything that the WAL has to the store. What is in the WAL then
// can be damaged without harm. After an error the parts stay as they are: nobody knows
// what an ill disk holds.
func (j *tieredLog) Close() error {
	close(j.stop)
	<-j.done
	if j.ill.Load() {
		return nil
	}
	return j.empty()
}

func (j *tieredLog) run() {
	defer close(j.done)
	for {
		select {
		case <-j.due:
		case <-j.stop:
			return
		}
		for more := true; more; {
			var err error
			if more, err = j.move(); err != nil {
				j.ill.Store(true)
				j.fatal(fmt.Errorf("consensus: move raft entries from the write-ahead log: %w", err))
				return
			}
		}
	}
}

// empty moves every entry to the store and makes the WAL start a new file, even if there is no entry. raft-wal
// v0.4.2 seals a full file before it starts the next. A crash in between leaves a file that opens but never takes
// another entry.
func (j *tieredLog) empty() error {
	j.moving.Lock()
	defer j.moving.Unlock()
	first, last, err := Span(j.ahead)
	if err != nil {
		return err
	}
	for next := first; next <= last && last > 0; next++ {
		if next, err = j.copy(next, last); err != nil {
			return err
		}
	}
	return j.ahead.DeleteRange(first, last)
}

// move brings up to moveBytes of the oldest entries of the WAL to the store. One
// entry stays behind: an empty WAL begins a new file.
func (j *tieredLog) move() (more bool, err error) {
	j.moving.Lock()
	defer j.moving.Unlock()
	j.fresh.Store(0)
	first, last, err := Span(j.ahead)
	if err != nil || first == last {
		return false, err
	}
	moved, err := j.copy(first, last-1)
	if err != nil {
		return false, err
	}
	j.from.Store(moved + 1)
	return moved+1 < last, j.ahead.DeleteRange(first, moved)
}

// copy stores the WAL's entries from first on, up to last or moveBytes, and gives
// the index of the last one that it stored.
func (j *tieredLog) copy(first, last uint64) (_ uint64, err error) {
	defer RecoverDamage("the raft log", &err)
	var logs []*raft.Log
	for index, bytes := first, 0; index <= last && bytes < j.moveBytes; index++ {
		entry := new(raft.Log)
		if err := j.ahead.GetLog(index, entry); err != nil {
			return 0, DamagedEntry(index, err)
		}
		if entry.Index != index { // it would replace another entry; other damage moves with its checksum
			return 0, DamagedEntry(index, fmt.Errorf("it reads as entry %d", entry.Index))
		}
		logs, bytes = append(logs, entry), bytes+len(entry.Data)
	}
	return first + uint64(len(logs)) - 1, j.store.StoreLogs(logs)
}

func (j *tieredLog) StoreLog(log *raft.Log) error { return j.StoreLogs([]*raft.Log{log}) }

func (j *tieredLog) StoreLogs(logs []*raft.Log) error {
	if first := logs[0].Index; first < j.from.Load() {
		j.from.Store(first) // entries that were moved already were removed as the newest
	}
	if err := j.ahead.StoreLogs(logs); err != nil {
		j.ill.Store(true)
		return err
	}
	bytes := 0
	for _, l := range logs {
		bytes += len(l.Data)
	}
	if j.fresh.Add(int64(bytes)) >= int64(j.moveBytes) {
		select {
		case j.due <- struct{}{}:
		default:
		}
	}
	return nil
}

// GetLog returns raft.ErrLogNotFound only for an index outside the log. A read that
// fails is repeated while nothing moves, since its file may just have been removed.
func (j *tieredLog) GetLog(index uint64, log *raft.Log) error {
	if j.read(index, log) == nil {
		return nil
	}
	j.moving.Lock()
	defer j.moving.Unlock()
	for _, part := range []raft.LogStore{j.ahead, j.store} {
		first, last, err := Span(part)
		if err != nil {
			return err
		}
		if first == 0 || index < first || index > last {
			continue
		}
		if err := part.GetLog(index, log); !errors.Is(err, raft.ErrLogNotFound) {
			return err
		}
		return fmt.Errorf("it is missing between entries %d and %d", first, last)
	}
	return raft.ErrLogNotFound
}

// read tries the WAL first, because a moving entry reaches the store before it leaves the WAL. Indexes below from
// skip the WAL: raft-wal v0.4.2 still returns removed entries as long as their file has newer ones.
func (j *tieredLog) read(index uint64, log *raft.Log) error {
	if index >= j.from.Load() {
		if err := j.ahead.GetLog(index, log); !errors.Is(err, raft.ErrLogNotFound) {
			return err
		}
	}
	return j.store.GetLog(index, log)
}

func (j *tieredLog) FirstIndex() (uint64, error) {
	j.moving.Lock()
	defer j.moving.Unlock()
	if first, err := j.store.FirstIndex(); first > 0 || err != nil {
		return first, err
	}
	return j.ahead.FirstIndex()
}

func (j *tieredLog) LastIndex() (uint64, error) {
	j.moving.Lock()
	defer j.moving.Unlock()
	if last, err := j.ahead.LastIndex(); last > 0 || err != nil {
		return last, err
	}
	return j.store.LastIndex()
}

// DeleteRange removes the newest entries, all, or the oldest. A crash on the way leaves
// a log without a gap: the newest go from the WAL first, the oldest from the store.
func (j *tieredLog) DeleteRange(first, last uint64) error {
	j.moving.Lock()
	defer j.moving.Unlock()
	_, newest, err := Span(j.ahead)
	if err != nil {
		return err
	}
	parts := []raft.LogStore{j.store, j.ahead}
	if last >= newest {
		parts = []raft.LogStore{j.ahead, j.store}
	}
	for _, part := range parts {
		from, to, err := Span(part)
		if err != nil {
			return err
		}
		if from, to = max(from, first), min(to, last); from > 0 && from <= to {
			if part == j.ahead && to < newest {
				j.from.Store(to + 1)
			}
			if err := part.DeleteRange(from, to); err != nil {
				j.ill.Store(true)
				return err
			}
		}
	}
	return nil
}

// Span gives the first and last index of a log; 0 and 0 of an empty one.
func Span(log raft.LogStore) (first, last uint64, err error) {
	if first, err = log.FirstIndex(); err == nil {
		last, err = log.LastIndex()
	}
	return first, last, err
}
