package main

import (
	"runtime/debug"
	"strings"

	"golang.org/x/sys/unix"
)

// preferHugePages asks for huge pages under the first memorySoftMax bytes of the heap, and tells
// whether it could. Many systems give them only on request, and Go makes none; on a virtual machine
// they save about a twentieth of what a call costs. They take more memory, so an operator who has
// set a limit or refused them is left alone.
func preferHugePages(getenv func(string) string) bool {
	if getenv("GOMEMLIMIT") != "" || strings.Contains(getenv("GODEBUG"), "disablethp=1") {
		return false
	}
	// Go ends the program if the system refuses it so much at once.
	trial, err := unix.Mmap(-1, 0, 2*memorySoftMax, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON)
	if err != nil || unix.Munmap(trial) != nil {
		return false
	}
	// These addresses are never touched here. They stay the heap's, which fills them first.
	err = unix.Madvise(make([]byte, memorySoftMax), unix.MADV_HUGEPAGE)
	debug.FreeOSMemory()
	return err == nil
}
