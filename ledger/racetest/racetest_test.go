package racetest

import (
	"runtime"
	"sync"
	"testing"
	"time"
)

// With synctest.Test in place of Bubble, the race detector crashes or hangs here.
func TestTimersFireSideBySide(t *testing.T) {
	before := runtime.GOMAXPROCS(0)
	Bubble(t, func(*testing.T) {
		var group sync.WaitGroup
		for range 8 {
			group.Go(func() {
				for range 20_000 {
					<-time.After(0)
				}
			})
		}
		group.Wait()
	})
	if after := runtime.GOMAXPROCS(0); after != before {
		t.Errorf("%d processors after a bubble, %d before it", after, before)
	}
}
