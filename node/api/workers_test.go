package api

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// A write of a stream waits for earlier ones, so a job that waited for a worker could wait for ever.
func TestEveryJobRunsAtOnceAndFewWorkersStay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkers()
		defer w.close()
		for range 2 {
			const jobs = idleWorkersMax + 100
			var begun atomic.Int32
			release := make(chan struct{})
			for range jobs {
				w.run(func() {
					begun.Add(1)
					<-release
				})
			}
			synctest.Wait()
			if begun.Load() != jobs || w.idle.Load() != 0 {
				t.Errorf("%d of %d jobs have begun, and %d workers are idle", begun.Load(), jobs, w.idle.Load())
			}
			close(release)
			synctest.Wait()
			if idle := w.idle.Load(); idle != idleWorkersMax {
				t.Errorf("%d workers stay, expected %d", idle, idleWorkersMax)
			}
		}
	})
}
