package backup

import (
	"io"
	"os"

	"golang.org/x/sys/windows"
)

func freeBytes(folder string) (int64, error) {
	name, err := windows.UTF16PtrFromString(folder)
	if err != nil {
		return 0, err
	}
	var available uint64
	if err := windows.GetDiskFreeSpaceEx(name, &available, nil, nil); err != nil {
		return 0, err
	}
	return int64(available), nil
}

// withUncachedFile is like withFile, but what use reads comes from the drive. A file system that refuses this is
// read as usual, which is still worth more than no check.
func withUncachedFile(path string, use func(*io.SectionReader) error) error {
	file, err := os.OpenFile(path, os.O_RDONLY|windows.O_FILE_FLAG_NO_BUFFERING, 0)
	if err != nil {
		return withFile(path, use)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	blocks := newBlockReader(file)
	if _, err := blocks.ReadAt(make([]byte, 1), 0); err != nil {
		return withFile(path, use)
	}
	return use(io.NewSectionReader(blocks, 0, info.Size()))
}
