package api

import (
	"runtime"
	runtimemetrics "runtime/metrics"
	"sync"
)

const (
	// intakeBytesMin is a few calls. Who sends less at a time is never held.
	intakeBytesMin = 1 << 10
	// runnableMax goroutines take some milliseconds, which a heartbeat can afford at each of its steps.
	runnableMax = 64
	// yieldsMax lets a connection go on although other work keeps the processors busy.
	yieldsMax = 8
)

// intake keeps a storm of calls in the sockets. Each call that is read becomes a goroutine,
// and Go runs those in turn with raft's: behind thousands, a heartbeat comes too late and the
// node loses its leader. Safe for concurrent use.
type intake struct {
	runnable func() uint64 // how many goroutines wait for a processor
	turn     sync.Mutex
}

// admit is called with what a connection has just read. While many goroutines wait for a
// processor, connections go on one at a time and let those run first. It waits for no client.
func (i *intake) admit(bytes int) {
	if bytes < intakeBytesMin || i.runnable() <= runnableMax {
		return
	}
	i.turn.Lock()
	defer i.turn.Unlock()
	for n := 0; n < yieldsMax && i.runnable() > runnableMax; n++ {
		runtime.Gosched()
	}
}

// runnableGoroutines is 0 where the runtime does not tell.
func runnableGoroutines() uint64 {
	sample := []runtimemetrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
	if runtimemetrics.Read(sample); sample[0].Value.Kind() != runtimemetrics.KindUint64 {
		return 0
	}
	return sample[0].Value.Uint64()
}
