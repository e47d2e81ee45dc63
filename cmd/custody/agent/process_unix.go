//go:build unix

package agent

import (
	"errors"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

func detached() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// SessionLeader gives the process that stands for this terminal window, usually its shell.
func SessionLeader() int {
	leader, _ := unix.Getsid(0)
	if leader == os.Getpid() { // it was started without a shell, as by ssh -t
		leader, _ = unix.Getsid(os.Getppid())
	}
	return max(leader, 1)
}

func running(pid int) bool { return !errors.Is(unix.Kill(pid, 0), unix.ESRCH) }
