package consensus

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
	"github.com/custodyledger/custodyledger/ledger"
)

// logCacheEntries is how many written entries stay in memory, so that followers are
// served and commits applied without reading a file. At 128 KiB an entry it is 16 MiB.
const logCacheEntries = 128

// logPlaceholder is the type of an entry of which only index and term are known. A
// leader does not send it, and every gate refuses it.
const logPlaceholder raft.LogType = 0xff

// raftLog is the log as raft sees it.
//
//  1. A leader's new commands are written while they are replicated (Ongaro's
//     dissertation, section 10.2.1), so raft counts the leader for entries that are
//     not on its disk yet. Nothing above Durable may leave the node; DESIGN.md lists
//     the ways out.
//  2. All other entries are on disk when StoreLogs returns. A former leader reads,
//     stores and removes entries only after its pending writes, so it acknowledges
//     nothing that it could lose.
//  3. A failed or hung write, or a damaged entry, ends the process, and nothing is
//     written after a failure. raft itself would go on.
//
// StoreLogs is called from raft's main loop only, everything else from anywhere.
type raftLog struct {
	disk   raft.LogStore
	dog    watchdog
	view   *raftView
	stored *Progress // highest index that was ever stored

	checkFiles func() error // see Config.CheckFiles

	mu      sync.Mutex
	changed *sync.Cond      // pending, durable or err changed
	recent  []*raft.Log     // the newest entries, in order and without a gap
	pending int             // how many at the end of recent are not on disk yet
	durable uint64          // index of the last entry that was written
	base    ledger.Position // of the pointer that the log began after
	err     error           // the first failure
}

func newRaftLog(disk raft.LogStore, view *raftView, dog watchdog) (*raftLog, error) {
	last, err := disk.LastIndex()
	if err != nil {
		return nil, fmt.Errorf("consensus: read the raft log: %w", err)
	}
	l := &raftLog{disk: disk, view: view, dog: dog, stored: NewProgress(last), durable: last}
	l.changed = sync.NewCond(&l.mu)
	return l, nil
}

// IsMonotonic makes raft empty the log when it takes over a pointer. Otherwise entries
// that were never committed stay below the gap, and are later sent to an empty follower.
func (l *raftLog) IsMonotonic() bool { return true }

func (l *raftLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs keeps the entries in memory; they must not change afterwards.
func (l *raftLog) StoreLogs(entries []*raft.Log) error {
	// Only a leader's commands are written in the background; see raftLog.
	background := l.leading() && !slices.ContainsFunc(entries, func(e *raft.Log) bool { return e.Type != raft.LogCommand })
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return l.err
	}
	idle := l.pending == 0
	l.recent, l.pending = append(l.recent, entries...), l.pending+len(entries)
	switch {
	case idle && background:
		go func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.writePending()
		}()
	case idle:
		l.writePending()
	case !background:
		l.awaitPending()
	}
	l.stored.Advance(entries[len(entries)-1].Index)
	return l.err
}

func (l *raftLog) leading() bool {
	r, started := l.view.get()
	return started && r.State() == raft.Leader
}

// writePending writes until nothing is pending; entries that arrive meanwhile share the
// next write. The caller holds mu, and has made pending positive.
func (l *raftLog) writePending() {
	for l.pending > 0 {
		entries := l.recent[len(l.recent)-l.pending:]
		l.mu.Unlock()
		err := l.write("write the raft log", func() error { return l.disk.StoreLogs(withChecksums(entries)) })
		l.mu.Lock()
		if err != nil {
			return
		}
		l.durable, l.pending = entries[len(entries)-1].Index, l.pending-len(entries)
		l.evict(logCacheEntries)
		l.changed.Broadcast()
	}
}

// evict drops all but the newest keep written entries from memory. The caller holds mu.
func (l *raftLog) evict(keep int) {
	old := max(0, len(l.recent)-l.pending-keep)
	clear(l.recent[:old])
	l.recent = l.recent[old:]
}

// write makes one change to raft's files, under the watchdog.
func (l *raftLog) write(what string, change func() error) error {
	if err := l.WaitDurable(0); err != nil {
		return err
	}
	defer l.dog.watch("an attempt to " + what)()
	err := func() (err error) {
		defer raftlog.RecoverDamage("the raft log", &err)
		return change()
	}()
	if err == nil && l.checkFiles != nil {
		err = l.checkFiles()
	}
	return l.failed(what, err)
}

// failed ends the process unless err is nil.
func (l *raftLog) failed(what string, err error) error {
	if err == nil {
		return nil
	}
	err = fmt.Errorf("consensus: %s: %w", what, err)
	l.dog.fatal(err)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err == nil {
		l.err = err
		l.changed.Broadcast()
	}
	return err
}

// Durable is the index up to which entries are on this node's disk.
func (l *raftLog) Durable() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.durable
}

// WaitDurable returns when a stored entry is on disk, or with the log's first failure.
func (l *raftLog) WaitDurable(index uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.await(index)
	return l.err
}

// Flush returns when everything that was stored before the call is on disk.
func (l *raftLog) Flush() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.awaitPending()
	return l.err
}

// awaitPending waits for what is pending now, not for what comes meanwhile. The caller
// holds mu, as for await.
func (l *raftLog) awaitPending() {
	if l.pending > 0 {
		l.await(l.recent[len(l.recent)-1].Index)
	}
}

func (l *raftLog) await(index uint64) {
	for l.err == nil && l.pending > 0 && l.recent[len(l.recent)-l.pending].Index <= index {
		l.changed.Wait()
	}
}

// GetLog implements raft.LogStore. It is read, with two special cases.
//
// For the index of the pointer that the log begins after, GetLog returns a placeholder with the pointer's term.
// Raft looks for that term only in the log, and a follower whose first entry after a pointer conflicts would
// otherwise refuse everything forever. A leader finds no entry before the placeholder, and sends its pointer
// instead. But Raft does not look before entry 1, which is a pointer in a recovered cluster, so a leader gets no
// placeholder there.
//
// For an unreadable entry, GetLog returns an empty command, because Raft's panic at an error would hide the message
// with which the process is ending. A failed log stores and applies nothing, and every gate refuses such a command.
func (l *raftLog) GetLog(index uint64, entry *raft.Log) error {
	err := l.read(index, entry)
	if !errors.Is(err, raft.ErrLogNotFound) {
		if err != nil {
			*entry = raft.Log{Index: index, Type: raft.LogCommand}
		}
		return nil
	}
	if index == 1 && l.leading() {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.base.Index == index && index > 0 {
		*entry = raft.Log{Index: index, Term: l.base.Term, Type: logPlaceholder}
		return nil
	}
	return err
}

// read returns an entry or raft.ErrLogNotFound. Any other error has ended the process.
func (l *raftLog) read(index uint64, entry *raft.Log) error {
	if !l.leading() {
		if err := l.WaitDurable(index); err != nil {
			return err
		}
	}
	if cached := l.cached(index); cached != nil {
		*entry = *cached
		return nil
	}
	err := readChecked(l.disk, index, entry)
	if errors.Is(err, raft.ErrLogNotFound) {
		return err
	}
	return l.failed("read the raft log", err)
}

func (l *raftLog) cached(index uint64) *raft.Log {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := len(l.recent); n == 0 || index < l.recent[0].Index || index > l.recent[n-1].Index {
		return nil
	}
	return l.recent[index-l.recent[0].Index]
}

func (l *raftLog) FirstIndex() (uint64, error) { return l.bound(l.disk.FirstIndex) }
func (l *raftLog) LastIndex() (uint64, error)  { return l.bound(l.disk.LastIndex) }

func (l *raftLog) bound(read func() (uint64, error)) (uint64, error) {
	if err := l.Flush(); err != nil {
		return 0, err
	}
	index, err := read()
	return index, l.failed("read the bounds of the raft log", err)
}

// DeleteRange removes the oldest entries, or as follower the newest. Durable stays as
// it is until the follower's next write.
func (l *raftLog) DeleteRange(first, last uint64) error {
	l.mu.Lock()
	l.awaitPending()
	l.evict(0)
	l.mu.Unlock()
	return l.write("truncate the raft log", func() error { return l.disk.DeleteRange(first, last) })
}

// follow names a pointer whose entry the log may lack: one that was taken over, or the own one
// of a ledger that was kept in a rejoin.
func (l *raftLog) follow(base ledger.Position) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.base = base
}

// lastCommand returns the last command at or below index, or floor when there is none
// above it. raft applies no other entries, so a read that waited for one would hang.
func (l *raftLog) lastCommand(index uint64, floor EntryID) (EntryID, error) {
	for ; index > floor.Index; index-- {
		var entry raft.Log
		if err := l.read(index, &entry); err != nil {
			return EntryID{}, err
		}
		if entry.Type == raft.LogCommand {
			return EntryID{Index: index, Term: entry.Term}, nil
		}
	}
	return floor, nil
}

// holds reports whether the log itself has the entry of this index and term.
func (l *raftLog) holds(index, term uint64) (bool, error) {
	var entry raft.Log
	err := l.read(index, &entry)
	if errors.Is(err, raft.ErrLogNotFound) {
		return false, nil
	}
	return err == nil && entry.Term == term, err
}
