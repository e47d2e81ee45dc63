package main

import (
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func TestRelaxTimersHeedsTheOperator(t *testing.T) {
	for before, want := range map[time.Duration]time.Duration{timerSlackOfLinux: timerSlack, time.Microsecond: time.Microsecond} {
		if _, _, errno := syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(before), 0); errno != 0 {
			t.Skipf("this build or system sets no timer slack: %v", errno)
		}
		relaxTimers()
		if got, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0); err != nil || time.Duration(got) != want {
			t.Errorf("a slack of %v became %v, want %v: %v", before, time.Duration(got), want, err)
		}
	}
}
