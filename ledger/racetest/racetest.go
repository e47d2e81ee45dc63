// Package racetest has what tests must do differently under the race detector.
package racetest

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

// Bubble is synctest.Test. Under the race detector, the process has one processor while any
// bubble runs: Go 1.26 gives all timers of a bubble one context of the detector, and crashes
// when two threads fire them at once. The detector goes by the order of events, not by
// their overlap, so it finds races on one processor too.
func Bubble(t *testing.T, test func(*testing.T)) {
	t.Helper()
	if Enabled {
		countBubbles(1)
		defer countBubbles(-1)
	}
	synctest.Test(t, test)
}

var (
	mu         sync.Mutex
	bubbles    int // that run now
	processors int // before the first of them
)

func countBubbles(more int) {
	mu.Lock()
	defer mu.Unlock()
	if bubbles == 0 {
		processors = runtime.GOMAXPROCS(1)
	}
	if bubbles += more; bubbles == 0 {
		runtime.GOMAXPROCS(processors)
	}
}
