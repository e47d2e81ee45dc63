package api

import (
	"runtime"
	"sync"
	"testing"
)

func TestIntakeHoldsLargeReadsOnlyWhileManyWait(t *testing.T) {
	for name, c := range map[string]struct{ bytes, busyLooks, looks int }{
		"a small read":            {intakeBytesMin - 1, 100, 0},
		"an idle node":            {intakeBytesMin, 0, 1},
		"a burst that passes":     {intakeBytesMin, 3, 4},
		"a node that never rests": {intakeBytesMin, 100, 1 + yieldsMax},
	} {
		looks := 0
		i := intake{runnable: func() uint64 {
			if looks++; looks <= c.busyLooks {
				return runnableMax + 1
			}
			return runnableMax
		}}
		if i.admit(c.bytes); looks != c.looks {
			t.Errorf("%s: went on after %d looks, expected %d", name, looks, c.looks)
		}
	}
}

// A Go that renames its figure would switch the intake off without a word.
func TestTheRuntimeTellsWhoWaitsForAProcessor(t *testing.T) {
	stop := make(chan struct{})
	var all sync.WaitGroup
	defer all.Wait()
	defer close(stop)
	for range 4*runnableMax + runtime.GOMAXPROCS(0) {
		all.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
					runtime.Gosched()
				}
			}
		})
	}
	for range 100 { // the figure is approximate
		if runnableGoroutines() > runnableMax {
			return
		}
	}
	t.Errorf("%d goroutines are said to wait, expected about %d", runnableGoroutines(), 4*runnableMax)
}
