//go:build unix

package account

import (
	"errors"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// detached also keeps inherited descriptors from the agent, which would hold a caller's pipe,
// terminal or lock for hours.
func detached() *syscall.SysProcAttr {
	const inheritedMax = 1024
	for fd := 3; fd < inheritedMax; fd++ {
		unix.CloseOnExec(fd)
	}
	return &syscall.SysProcAttr{Setsid: true}
}

// SessionLeader gives the process that stands for this terminal window, usually its shell.
func SessionLeader() int {
	leader, _ := unix.Getsid(0)
	if leader == os.Getpid() { // it was started without a shell, as by ssh -t
		leader, _ = unix.Getsid(os.Getppid())
	}
	return max(leader, 1)
}

func running(pid int) bool { return !errors.Is(unix.Kill(pid, 0), unix.ESRCH) }
