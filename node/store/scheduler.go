package store

import (
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// scheduler lets as many compactions run as Pebble asks for, but none before start. Pebble's Open
// waits for those that begin while it writes out the replayed log, and the largest take seconds.
//
// A compaction that is refused waits for start or for the end of one that runs; both call grant.
type scheduler struct {
	db      pebble.DBForCompaction
	on      atomic.Bool
	running atomic.Int32
	// granting is a lock around calls of db.Schedule. Those may wait for the disk, and virtual
	// time stands still while somebody waits for a sync.Mutex.
	granting chan struct{}
}

func newScheduler() *scheduler { return &scheduler{granting: make(chan struct{}, 1)} }

// start begins the compactions that wait, and allows later ones. Pebble must be open.
func (s *scheduler) start() {
	s.on.Store(true)
	s.grant()
}

func (s *scheduler) hasRoom() bool {
	return s.on.Load() && int(s.running.Load()) < s.db.GetAllowedWithoutPermission()
}

// grant counts a compaction only once it runs: one that was refused for a place that was
// merely held would never be asked again.
func (s *scheduler) grant() {
	s.granting <- struct{}{}
	defer func() { <-s.granting }()
	for s.hasRoom() && s.db.Schedule(permit{s}) {
		s.running.Add(1)
	}
}

// Register implements pebble.CompactionScheduler.
func (s *scheduler) Register(_ int, db pebble.DBForCompaction) { s.db = db }

// Unregister implements pebble.CompactionScheduler.
func (s *scheduler) Unregister() {
	s.granting <- struct{}{}
	s.on.Store(false)
	<-s.granting
}

// TrySchedule implements pebble.CompactionScheduler.
func (s *scheduler) TrySchedule() (bool, pebble.CompactionGrantHandle) {
	if !s.hasRoom() {
		return false, nil
	}
	s.running.Add(1)
	return true, permit{s}
}

// UpdateGetAllowedWithoutPermission implements pebble.CompactionScheduler. More room is
// used when the next compaction ends.
func (s *scheduler) UpdateGetAllowedWithoutPermission() {}

// permit implements pebble.CompactionGrantHandle for one compaction.
type permit struct{ scheduler *scheduler }

func (permit) Started()                                          {}
func (permit) MeasureCPU(pebble.CompactionGoroutineKind)         {}
func (permit) CumulativeStats(pebble.CompactionGrantHandleStats) {}

func (p permit) Done() {
	p.scheduler.running.Add(-1)
	p.scheduler.grant()
}
