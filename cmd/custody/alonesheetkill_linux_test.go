package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// killBeforeStep runs a command, and kills it just before its nth step. Every file is written under a temporary name,
// so a step is a rename, a link, or the removal of the temporary name after a link. It reports whether the command got that far.
func (c *loneComputer) killBeforeStep(nth int, args ...string) (killed bool) {
	runtime.LockOSThread() // a process is traced by one thread
	defer runtime.UnlockOSThread()
	cmd := newInvocation(c.t, c.home, []string{"CUSTODY_HOME=" + c.home, "CUSTODY_PASSPHRASE_FILE=passphrase"}, args...).Cmd
	cmd.SysProcAttr = &syscall.SysProcAttr{Ptrace: true, Setpgid: true}
	if err := cmd.Start(); err != nil {
		c.t.Skipf("this system lets no test trace its child: %v", err)
	}
	defer cmd.Process.Release()
	pid := cmd.Process.Pid
	var status unix.WaitStatus
	sure(unix.Wait4(pid, &status, unix.WALL, nil))
	sure(0, unix.PtraceSetOptions(pid, unix.PTRACE_O_TRACECLONE|unix.PTRACE_O_TRACESYSGOOD|unix.PTRACE_O_EXITKILL))
	sure(0, unix.PtraceSyscall(pid, 0))
	isLinked := false
	for {
		thread, err := unix.Wait4(-pid, &status, unix.WALL, nil)
		if err == unix.EINTR {
			continue
		}
		sure(0, err)
		if !status.Stopped() {
			if thread == pid {
				return killed
			}
			continue
		}
		signal := status.StopSignal()
		const atSystemCall = unix.SIGTRAP | 0x80
		call, begins := systemCallOf(thread)
		isRename := call == unix.SYS_RENAMEAT || call == unix.SYS_RENAMEAT2
		if begins && (isRename || call == unix.SYS_LINKAT || call == unix.SYS_UNLINKAT && isLinked) {
			isLinked = call == unix.SYS_LINKAT
			if nth--; nth == 0 {
				killed = true
				sure(0, unix.Kill(pid, unix.SIGKILL))
			}
		}
		if signal == atSystemCall || signal == unix.SIGTRAP || signal == unix.SIGSTOP {
			signal = 0 // the tracing has caused it
		}
		_ = unix.PtraceSyscall(thread, int(signal)) // the thread may have ended
	}
}

// systemCallOf returns the number of the system call that a stopped thread is about to begin, if there is one.
func systemCallOf(thread int) (number uint64, begins bool) {
	var call struct { // the beginning of the kernel's ptrace_syscall_info
		op     uint8
		_      [23]byte
		number uint64
	}
	_, _, errno := unix.Syscall6(unix.SYS_PTRACE, unix.PTRACE_GET_SYSCALL_INFO, uintptr(thread), unsafe.Sizeof(call), uintptr(unsafe.Pointer(&call)), 0, 0)
	return call.number, errno == 0 && call.op == unix.PTRACE_SYSCALL_INFO_ENTRY
}

// remember returns a function that puts the computer and its drive back as they are now.
func (c backedUpShop) remember() (putBack func()) {
	stopOwnNodes(c.home)
	copies := map[string]string{c.home: c.t.TempDir(), c.drive: c.t.TempDir()}
	for folder, saved := range copies {
		sure(0, exec.Command("cp", "-Rp", folder+"/.", saved).Run())
	}
	return func() {
		stopOwnNodes(c.home)
		for folder, saved := range copies {
			sure(0, os.RemoveAll(folder))
			sure(0, exec.Command("cp", "-Rp", saved, folder).Run())
		}
	}
}

func TestAloneNewSheetKilledAtEachStep(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, test := range []struct {
		name, old  string
		deleteFile bool // before the next command, as after printing
	}{
		{name: "first sheet", old: loneSheet},
		{name: "second sheet, file deleted", old: "second.txt", deleteFile: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := newBackedUpShop(t)
			if test.old != loneSheet {
				c.newSheet(test.old)
			}
			putBack := c.remember()
			outcomes := map[string]int{}
			for step := 1; c.killBeforeStep(step, "recover", "--new-sheet=new.txt"); step++ {
				newest := test.old
				if _, err := os.Stat(c.path("new.txt")); err == nil {
					newest = "new.txt"
				}
				if newest == "new.txt" && test.deleteFile {
					newest = "paper.txt"
					sure(0, os.Rename(c.path("new.txt"), c.path(newest)))
				}

				said := c.run("sell", "D-102", "--to=Customer B", "-o", "json")
				status := c.backup()
				if status.Unsent || status.Problem != "" {
					t.Fatalf("step %d: the sale has no backup: %+v", step, status)
				}
				switch isUndone := strings.Contains(said, string(backup.SheetUndone)); {
				case isUndone && newest != "new.txt" && c.opens(test.old, status.File):
					outcomes["undone"]++
				case !isUndone && newest == test.old && c.opens(test.old, status.File):
					outcomes["not begun"]++
				case !isUndone && c.opens(newest, status.File) && !c.opens(test.old, status.File):
					outcomes["finished"]++
				default:
					t.Fatalf("step %d: the newest sheet is %s, which does not fit the backup, or the output:\n%s", step, newest, said)
				}
				for _, hidden := range sure(filepath.Glob(c.path(".new.txt.*"))) {
					t.Errorf("step %d: a copy of the sheet is left in %s", step, hidden)
				}
				putBack()
			}
			t.Log(outcomes)
			if outcomes["undone"] == 0 || outcomes["finished"] == 0 {
				t.Errorf("the kills have missed the change: %v", outcomes)
			}
		})
	}
}

func TestAloneInterruptedNewSheetIsRepeatedOrUsed(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	secret := c.referenceSecret()
	interrupt := func(name string) {
		for step := 1; c.killBeforeStep(step, "recover", "--new-sheet", name); step++ {
			if _, err := os.Stat(c.path(name)); err == nil {
				return
			}
			c.run("book", "status", "--dismiss")
		}
		t.Fatal("no kill came after the file was written")
	}

	interrupt("second.txt")
	if result := c.newSheet("second.txt"); !c.opens("second.txt", result.Backup) || len(result.NeedOldSheet) == 0 || c.backup().SheetChange != nil {
		t.Errorf("repeating the command gives %+v", result)
	}

	// The passphrase is forgotten before any other command runs.
	interrupt("third.txt")
	c.run("recover", "third.txt", "--yes", "--work-factor=4")
	c.warns(backup.SheetFinished, "sell", "D-102", "--to=Customer B")
	if !c.opens("third.txt", c.backup().File) || !slices.Equal(c.referenceSecret(), secret) {
		t.Error("the interrupted sheet has not taken the place of the old one")
	}
	c.run("book", "status", "--dismiss")
	wantNoText(t, c.run("list", "-o", "json"), string(backup.SheetFinished))
}
