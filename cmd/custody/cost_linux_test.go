package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// cost is what all programs of a test use together.
type cost struct {
	time  time.Duration // of the processor
	bytes int           // the most resident memory
}

// costOf measures some work, from an idle state until the programs are idle again.
func costOf(work func()) (c cost) {
	before := awaitIdle()
	done := make(chan struct{})
	go func() {
		defer close(done)
		work()
	}()
	for samples := time.Tick(10 * time.Millisecond); ; {
		c.bytes = max(c.bytes, residentBytes(childProcesses()...))
		select {
		case <-samples:
		case <-done:
			c.time = awaitIdle() - before
			return c
		}
	}
}

// awaitIdle returns the programs' processor time once they use less than a twentieth of a core.
func awaitIdle() time.Duration {
	const interval = 40 * time.Millisecond
	for used, ticks := childrensTime(), time.Tick(interval); ; {
		<-ticks
		earlier := used
		if used = childrensTime(); used-earlier < interval/20 {
			return used
		}
	}
}

// childrensTime adds up the child processes that run, and those that have ended.
func childrensTime() time.Duration {
	var ended unix.Rusage
	sure(0, unix.Getrusage(unix.RUSAGE_CHILDREN, &ended))
	sum := ended.Utime.Nano() + ended.Stime.Nano()
	for _, pid := range childProcesses() {
		const scheduledTime = 2 // CPUCLOCK_SCHED; the clock's id is that of clock_getcpuclockid
		var running unix.Timespec
		if unix.ClockGettime(int32(^pid<<3|scheduledTime), &running) == nil {
			sum += running.Nano()
		}
	}
	return time.Duration(sum)
}

func childProcesses() (pids []int) {
	for _, path := range sure(filepath.Glob("/proc/self/task/*/children")) {
		list, _ := os.ReadFile(path) // the thread may have ended
		for pid := range strings.FieldsSeq(string(list)) {
			pids = append(pids, sure(strconv.Atoi(pid)))
		}
	}
	return pids
}

// residentBytes passes over the processes that have ended, and those that still share the test's memory.
func residentBytes(pids ...int) (sum int) {
	self := sure(os.Executable())
	for _, pid := range pids {
		program, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
		figures, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
		var size, resident int
		if _, err := fmt.Sscan(string(figures), &size, &resident); err == nil && program != self {
			sum += resident * os.Getpagesize()
		}
	}
	return sum
}
