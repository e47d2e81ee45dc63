package api

import (
	"sync"
	"sync/atomic"
)

// idleWorkersMax is the windows of two streams.
const idleWorkersMax = 2 * StreamWritesMax

// workers run jobs side by side in goroutines that keep their stacks from job to job, as
// [streamWorkers] do for calls. No job waits for another one. Safe for concurrent use.
type workers struct {
	jobs chan func() // unbuffered: only an idle worker takes one
	idle atomic.Int32
	all  sync.WaitGroup
}

func newWorkers() *workers { return &workers{jobs: make(chan func())} }

// run begins a job and never blocks.
func (w *workers) run(job func()) {
	select {
	case w.jobs <- job:
	default:
		w.all.Go(func() { w.work(job) })
	}
}

func (w *workers) work(job func()) {
	for ; job != nil; job = w.next() {
		job()
	}
}

// next waits for a job; nil ends the worker.
func (w *workers) next() func() {
	defer w.idle.Add(-1)
	if w.idle.Add(1) > idleWorkersMax {
		return nil
	}
	return <-w.jobs
}

// close waits for the jobs. Nobody may call run any more.
func (w *workers) close() {
	close(w.jobs)
	w.all.Wait()
}
