//go:build unix

package account

import (
	"io/fs"
	"os"
	"syscall"
)

// OwnAlone tells whether a file belongs to this user, and nobody else can read it.
func OwnAlone(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return info.Mode().Perm()&0o077 == 0 && (!ok || int(stat.Uid) == os.Getuid())
}
