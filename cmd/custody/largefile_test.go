//go:build unix

package main

import (
	"bufio"
	"io"
	"os"
	"syscall"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func TestFileSizeIsCheckedBeforeReading(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	c.write("huge", nil)
	sure(0, os.Truncate(c.path("huge"), 1<<40)) // it takes no space, and no test could read all of it
	c.fails(fault.Invalid, "register", "--stock=R-1", "--is=form=piece mass=8g", "--bill=gold 14k 8g", "--acquired=produced", "--photo=huge", "--yes")

	// A script may record the fingerprint of any file. It is warned first, and can stop the reading.
	env := []string{"CUSTODY_HOME=" + c.home, "CUSTODY_PASSPHRASE_FILE=passphrase"}
	attest := newInvocation(t, c.home, env, "attest", "D-102", "--kind=grading-report", "--claims=identity", "--own", "--file=huge").Cmd
	messages := bufio.NewReader(sure(attest.StderrPipe()))
	sure(0, attest.Start())
	t.Cleanup(func() { _ = attest.Process.Kill() })
	wantText(t, sure(messages.ReadString('\n')), "32 MiB")
	sure(0, attest.Process.Signal(syscall.SIGTERM))
	wantText(t, string(sure(io.ReadAll(messages))), "interrupted")
	if err := attest.Wait(); err == nil || !attest.ProcessState.Exited() {
		t.Errorf("the interrupted command ends with: %v", err)
	}
}
