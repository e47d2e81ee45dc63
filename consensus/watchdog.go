package consensus

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// watchdog ends the process when one write takes longer than limit. Without
// it a leader whose disk hangs keeps the whole cluster waiting: heartbeats
// come from goroutines of their own, so its followers see a healthy leader
// (hashicorp/raft issue 503).
type watchdog struct {
	limit time.Duration
	fatal func(error)
	// finished counts the writes that have returned, for all watchdogs of a node. Only watchLoop needs it.
	finished *atomic.Uint64
}

// watchdogTicks is the number of timer ticks into which the limit is divided. Timers keep running while a process
// is stopped or its machine is frozen, so a single timer would end every frozen node although no write hangs. Each
// tick is armed when the previous one fires, so a freeze of any length costs only one tick.
const watchdogTicks = 10

// watch arms the watchdog for one write; the caller calls the result when the
// write has returned.
func (w watchdog) watch(what string) (done func()) {
	disarm := w.arm(func() bool { return false }, func() error {
		return fmt.Errorf("%w: %s has not returned in %v", ErrHung, what, w.limit)
	})
	return func() {
		disarm()
		if w.finished != nil {
			w.finished.Add(1)
		}
	}
}

// watchLoop is watch for a request to Raft's main loop. The limit begins anew whenever a write returns.
func (w watchdog) watchLoop() (done func()) {
	seen := w.finished.Load()
	hasProgressed := func() bool {
		before := seen
		seen = w.finished.Load()
		return seen != before
	}
	return w.arm(hasProgressed, func() error { return fmt.Errorf("%w: it has not answered in %v", ErrLoopHung, w.limit) })
}

// arm ends the process with the failure after watchdogTicks ticks in a row without progress.
func (w watchdog) arm(hasProgressed func() bool, failure func() error) (disarm func()) {
	var mu sync.Mutex
	mu.Lock() // the first tick may end before timer is set
	defer mu.Unlock()
	left := watchdogTicks
	var timer *time.Timer
	timer = time.AfterFunc(w.limit/watchdogTicks, func() {
		mu.Lock()
		defer mu.Unlock()
		if left == 0 { // the watchdog was disarmed while this tick waited for mu
			return
		}
		left--
		if hasProgressed() {
			left = watchdogTicks
		}
		if left == 0 {
			w.fatal(failure())
			return
		}
		timer.Reset(w.limit / watchdogTicks)
	})
	return func() {
		mu.Lock()
		defer mu.Unlock()
		left = 0
		timer.Stop()
	}
}
