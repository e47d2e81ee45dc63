package localnet_test

import (
	"encoding/binary"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/mistaketest"
)

// shiftSource is added to package time. It maps a file whose two bytes are the hours by which the clock is wrong.
const shiftSource = `
var shift []byte

func init() {
	if path, ok := syscall.Getenv("DRILL_CLOCK_FILE"); ok {
		file, _ := open(path)
		shift, _ = syscall.Mmap(int(file), 0, 2, syscall.PROT_READ, syscall.MAP_SHARED)
	}
}

func shiftSeconds() int64 {
	if shift == nil {
		return 0
	}
	return int64(int16(shift[0])<<8|int16(shift[1])) * secondsPerHour
}

`

var shiftableBuild sync.Mutex

// shiftableProgram returns a custodyd whose clock shiftClock can set. The first build compiles the standard library anew.
func shiftableProgram(t testing.TB) string {
	shiftableBuild.Lock()
	defer shiftableBuild.Unlock()
	program := filepath.Join(programtest.Dir(t), "custodyd-with-a-shiftable-clock")
	if _, err := os.Stat(program); err == nil {
		return program
	}
	goRoot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	source, err := filepath.Rel(mistaketest.Root(t), filepath.Join(strings.TrimSpace(string(goRoot)), "src", "time"))
	if err != nil {
		t.Fatal(err)
	}
	const now, open = "func Now() Time {\n\tsec, nsec, mono := runtimeNow()\n", "func open("
	buildEdited(t, program,
		mistaketest.Edit{File: filepath.Join(source, "time.go"), Old: now, New: now + "\tsec += shiftSeconds()\n"},
		mistaketest.Edit{File: filepath.Join(source, "sys_unix.go"), Old: open, New: shiftSource + open})
	return program
}

// buildEdited builds custodyd at the path program, with edits of its source.
func buildEdited(t testing.TB, program string, edits ...mistaketest.Edit) {
	overlay := mistaketest.Overlay(t, edits...)
	if err := runIn(repository, "go", "build", overlay, "-buildvcs=false", "-ldflags=-w", "-o", program, "./cmd/custodyd"); err != nil {
		t.Fatal(err)
	}
}

func (l *life) clockPath(node *localnet.Node) string {
	return filepath.Join(l.machines[node].dir, "clock")
}

// installShiftableClocks takes effect at each node's next start.
func (l *life) installShiftableClocks(nodes []*localnet.Node) {
	for _, node := range nodes {
		l.shiftClock(node, 0)
		node.Program, node.Environment = shiftableProgram(l.t), []string{"DRILL_CLOCK_FILE=" + l.clockPath(node)}
	}
}

// shiftClock overwrites the file in place, because a running node has mapped the file.
func (l *life) shiftClock(node *localnet.Node, hours int16) {
	file, err := os.OpenFile(l.clockPath(node), os.O_CREATE|os.O_WRONLY, 0o600)
	l.must(err)
	l.must(errors.Join(binary.Write(file, binary.BigEndian, hours), file.Close()))
	l.machines[node].hasWrongClock = hours != 0
}

func (l *life) setClockAhead(nodes []*localnet.Node, _ int) {
	const hoursPerYear = 365 * 24
	if l.machines[nodes[0]].isFrozen { // only a new process gets the wrong clock
		l.kill(nodes[0])
	}
	l.installShiftableClocks(nodes[:1])
	l.shiftClock(nodes[0], hoursPerYear)
	l.restartUnlessAway(nodes[0])
}

const backward = 2

// jumpClock moves the leader's clock by an hour for one write.
func (l *life) jumpClock(nodes []*localnet.Node, direction int) {
	leader, hours := l.leaderFirst(nodes)[0], int16(1)
	if direction == backward {
		hours = -1
	}
	l.shiftClock(leader, hours)
	l.write(l.stone(), leader)
	l.shiftClock(leader, 0)
}

// isFromTheFuture reports whether an entry's date, in unix milliseconds, comes from a clock that was set ahead.
func isFromTheFuture(recordedAt uint64) bool {
	return time.UnixMilli(int64(recordedAt)).After(time.Now().Add(time.Minute))
}
