package account

import "golang.org/x/sys/unix"

// protectMemory keeps the key out of core dumps, and from the user's other processes.
func protectMemory() error { return unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0) }
