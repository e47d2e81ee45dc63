//go:build unix

package backup

import "golang.org/x/sys/unix"

// SameDisk reports whether two existing paths are on one file system.
func SameDisk(a, b string) bool {
	var first, second unix.Stat_t
	return unix.Stat(a, &first) == nil && unix.Stat(b, &second) == nil && first.Dev == second.Dev
}
