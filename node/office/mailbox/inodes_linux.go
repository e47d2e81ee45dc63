package mailbox

import "syscall"

// inodesReserved is how many files mail leaves for the ledger to create.
const inodesReserved = 20_000

// HasRoomForFiles reports whether the file system of a folder can spare that many files. Small objects can use up the
// inodes of ext4 before its bytes.
func HasRoomForFiles(dir string, count uint64) bool {
	var stat syscall.Statfs_t
	if err := syscall.Statfs(dir, &stat); err != nil || stat.Files == 0 { // some file systems have no such limit
		return true
	}
	return stat.Ffree >= count+min(inodesReserved, stat.Files/10)
}
