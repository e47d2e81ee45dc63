package main

import (
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	timerSlack        = time.Millisecond // Go's own timers are no finer
	timerSlackOfLinux = 50 * time.Microsecond
)

// relaxTimers lets the kernel wake the node's threads up to timerSlack late, unless the
// operator has chosen a slack. Whenever a node gets work, the monitor thread of Go's runtime
// polls every 20 µs for a while; on a virtual machine that takes a fifth of what a single write costs.
func relaxTimers() {
	if slack, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0); err == nil && time.Duration(slack) == timerSlackOfLinux {
		// A build with cgo refuses, and only spends more processor time.
		_, _, _ = syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(timerSlack), 0)
	}
}
