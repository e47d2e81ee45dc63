// Package collector tunes the garbage collector of custody and custody-audit.
package collector

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

const (
	firstPercent = 800       // lets the heap grow to 32 MiB; most commands end before
	heapGoal     = 288 << 20 // beyond it, the heap grows by as little as percentMin
	percentMin   = 35
	percentMax   = 200
)

// Tune spares short commands a collection, and keeps large jobs from doubling their memory.
func Tune() {
	if os.Getenv("GOGC") == "" {
		setGCPercent(firstPercent)
	}
}

// setGCPercent sets the percent until the next collection, and then chooses another.
func setGCPercent(percent int) {
	debug.SetGCPercent(percent)
	runtime.AddCleanup(new(*byte), func(struct{}) {
		live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
		metrics.Read(live)
		room := int(100*heapGoal/max(live[0].Value.Uint64(), 1<<20)) - 100
		setGCPercent(min(max(room, percentMin), percentMax))
	}, struct{}{})
}
