package consensustest

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/types"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/consensus/raftlog"
)

// Drive holds raft's files for one run of a process. The write-ahead log's files are bytes behind
// a page cache; the two bbolt files take whole writes only. It is safe for concurrent use.
type Drive struct {
	db        *disk // raft.db; its locks and its power are those of the whole drive
	fileBytes int
	hooks     Hooks
	syncs     atomic.Int32 // a SyncMode

	// Guarded by db.mu.
	list     types.PersistentState
	files    map[string]*file
	promised uint64 // the log said that it is durable up to here
	lied     bool   // so the log is not to blame for a broken promise
	newest   []byte // data of the last entry that has any
}

// Hooks connect a Drive to the test. They are called from the writer's goroutine.
type Hooks struct {
	// Write comes before and after every write and sync. It may call Crash.
	Write func()
	// Wait comes before every append to the log and every vote, and may block.
	Wait func()
	// Forgot is told if the log opens without entries that it had called durable.
	Forgot func(error)
}

// SyncMode is what an fsync of a write-ahead log file does.
type SyncMode int32

// The sync modes.
const (
	SyncWorks SyncMode = iota
	SyncFails          // returns EIO and, as Linux does, marks the pages clean
	SyncLies           // reports success and writes nothing
)

// NewDrive returns an empty drive whose write-ahead log files have the given size.
func NewDrive(fileBytes int) *Drive {
	d := &Drive{fileBytes: fileBytes, files: map[string]*file{}}
	d.db = newDisk(new(sync.RWMutex), func(Write, bool) { d.hooks.Write() })
	return d
}

// Substitute puts the drive and a place in a network into c. It is called once.
func (d *Drive) Substitute(c consensus.Config, at *Endpoint, hooks Hooks) consensus.Config {
	d.hooks = hooks
	return c.Substitute(consensus.Substitutes{
		Transport: transport{at}, Logs: d.db, Stable: slowVotes{d.db, hooks.Wait},
		Journal: &raftlog.Substitutes{List: fileList{drive: d}, Files: folder{d}, FileBytes: d.fileBytes, Delay: d.opened},
	})
}

// Fill makes every further write fail for lack of space.
func (d *Drive) Fill() { d.db.full.Store(true) }

// SetSyncMode changes what further syncs do.
func (d *Drive) SetSyncMode(mode SyncMode) { d.syncs.Store(int32(mode)) }

// Crash ends all writing and returns what the next process finds. After a power cut, each
// sector that was not synced has survived or not; otherwise the page cache is intact.
// also runs at the same instant, so that what it takes of other disks fits.
func (d *Drive) Crash(powerCut bool, random *rand.Rand, also func()) *Drive {
	d.db.power.Lock()
	defer d.db.power.Unlock()
	also()
	d.db.powered.Store(false)
	return d.leftAfter(powerCut, random)
}

// Image returns a copy of the drive with its page cache, as a snapshot of a running machine's disk has it.
// The drive goes on. also runs at the same instant.
func (d *Drive) Image(also func()) *Drive {
	d.db.power.Lock()
	defer d.db.power.Unlock()
	also()
	return d.leftAfter(false, nil)
}

// leftAfter copies the drive while nothing is written. random is needed only after a power cut.
func (d *Drive) leftAfter(powerCut bool, random *rand.Rand) *Drive {
	next := NewDrive(d.fileBytes)
	left := d.db.survivor()
	left.power, left.wrote = next.db.power, next.db.wrote
	next.db, next.list, next.promised, next.newest = left, d.list, d.promised, d.newest
	for _, name := range slices.Sorted(maps.Keys(d.files)) {
		if f := d.files[name]; !powerCut {
			next.files[name] = f.clone(next)
		} else if f.named || random.IntN(2) == 0 {
			next.files[name] = f.afterPowerCut(next, random)
		}
	}
	if d.lied {
		next.promised = 0
	}
	return next
}

// FlipInJournal flips a bit of the newest entry, if the write-ahead log still has it.
func (d *Drive) FlipInJournal(random *rand.Rand) {
	d.db.changed(func() {
		for _, f := range d.files {
			if at := bytes.LastIndex(f.synced, d.newest); at >= 0 && len(d.newest) > 0 {
				at += random.IntN(len(d.newest))
				f.synced[at] ^= 1
				f.cached[at] ^= 1
			}
		}
	})
}

// FlipInDatabase flips a bit in the data or the term of an entry of raft.db, if it has any.
func (d *Drive) FlipInDatabase(random *rand.Rand) {
	d.db.changed(func() {
		indexes := slices.Sorted(maps.Keys(d.db.logs))
		if len(indexes) == 0 {
			return
		}
		entry := d.db.logs[indexes[random.IntN(len(indexes))]]
		if entry.Data = bytes.Clone(entry.Data); len(entry.Data) > 0 && random.IntN(2) == 0 {
			entry.Data[random.IntN(len(entry.Data))] ^= 1
		} else {
			entry.Term ^= 1
		}
		d.db.logs[entry.Index] = entry
	})
}

// RemoveNewestFile deletes the write-ahead log's newest file.
func (d *Drive) RemoveNewestFile() {
	d.db.changed(func() {
		if len(d.files) > 0 {
			delete(d.files, slices.Max(slices.Collect(maps.Keys(d.files))))
		}
	})
}

// opened compares a log that has just been opened with what it promised before.
func (d *Drive) opened(log raft.LogStore) raft.LogStore {
	if last, _ := log.LastIndex(); last < d.promised {
		d.hooks.Forgot(fmt.Errorf("the raft log opens with last entry %d, and %d was durable", last, d.promised))
	}
	return slowLog{log, d}
}

// slowLog delays appends, and notes what the log has called durable.
type slowLog struct {
	raft.LogStore
	drive *Drive
}

func (l slowLog) StoreLogs(entries []*raft.Log) error {
	l.drive.hooks.Wait()
	if err := l.LogStore.StoreLogs(entries); err != nil {
		return err
	}
	last := entries[len(entries)-1]
	l.drive.db.changed(func() {
		if l.drive.promised = last.Index; len(last.Data) > 0 {
			l.drive.newest = last.Data
		}
	})
	return nil
}

func (l slowLog) DeleteRange(first, last uint64) error {
	oldest, _ := l.FirstIndex()
	l.drive.db.changed(func() {
		switch {
		case last < l.drive.promised:
		case first <= oldest:
			l.drive.promised = 0
		default:
			l.drive.promised = min(l.drive.promised, first-1)
		}
	})
	return l.LogStore.DeleteRange(first, last)
}

// slowVotes delays votes. Terms are not delayed: raft may write one under a mutex.
type slowVotes struct {
	raft.StableStore
	wait func()
}

func (v slowVotes) Set(key, value []byte) error {
	v.wait()
	return v.StableStore.Set(key, value)
}
