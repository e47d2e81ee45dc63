//go:build !linux

package mailbox

// HasRoomForFiles reports whether the file system of a folder can spare that many files. Only Linux is asked.
func HasRoomForFiles(string, uint64) bool { return true }
