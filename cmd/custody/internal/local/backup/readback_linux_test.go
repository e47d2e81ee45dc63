package backup

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// blocksRead returns how many blocks this process has read from drives, as opposed to the system's cache.
func blocksRead() int64 {
	var usage unix.Rusage
	must(0, unix.Getrusage(unix.RUSAGE_SELF, &usage))
	return int64(usage.Inblock)
}

func TestVerifyReadsTheDrive(t *testing.T) {
	dir, err := os.MkdirTemp("/var/tmp", "custody-test-") // the usual folder for tests may be in memory
	if err != nil {
		t.Skip(err)
	}
	defer os.RemoveAll(dir)
	file := must(os.Create(filepath.Join(dir, "shop"+extension)))
	defer file.Close()
	must(file.Write(packed(t, "a")))
	must(0, file.Sync())

	// This reading shows whether the system counts blocks, and puts the file into the cache.
	must(0, unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED))
	before := blocksRead()
	must(os.ReadFile(file.Name()))
	if blocksRead() == before {
		t.Skip("this system does not count what is read from the drive")
	}

	must(0, verify(file.Name())) // the first call may load parts of the program
	before = blocksRead()
	must(0, verify(file.Name()))
	if blocksRead() == before {
		t.Error("the file was verified without reading the drive")
	}
}
