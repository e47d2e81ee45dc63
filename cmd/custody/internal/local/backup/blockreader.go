package backup

import (
	"io"
	"unsafe"
)

const (
	// sectorBytesMax is a multiple of the sector size of any drive.
	sectorBytesMax = 64 << 10
	blockBytes     = 16 * sectorBytesMax
)

// blockReader reads any part of a file that Windows has opened without buffering. The position, the length and the
// address in memory of each read from such a file must be multiples of the sector size.
type blockReader struct {
	file  io.ReadSeeker
	block []byte // the bytes of the file from start on; its capacity is blockBytes
	start int64  // negative before the first read
}

func newBlockReader(file io.ReadSeeker) *blockReader {
	memory := make([]byte, blockBytes+sectorBytesMax)
	skip := sectorBytesMax - int(uintptr(unsafe.Pointer(&memory[0]))%sectorBytesMax)
	return &blockReader{file: file, block: memory[skip : skip : skip+blockBytes], start: -1}
}

func (r *blockReader) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		position := offset + int64(n)
		within := position % blockBytes
		if err := r.load(position - within); err != nil {
			return n, err
		}
		if within >= int64(len(r.block)) {
			return n, io.EOF
		}
		n += copy(p[n:], r.block[within:])
	}
	return n, nil
}

// load reads a block with a single call. File.ReadAt would follow the short last block with a read that is not aligned.
func (r *blockReader) load(start int64) error {
	if start == r.start {
		return nil
	}
	r.start = -1
	if _, err := r.file.Seek(start, io.SeekStart); err != nil {
		return err
	}
	n, err := r.file.Read(r.block[:blockBytes])
	if err != nil && err != io.EOF {
		return err
	}
	r.block = r.block[:n]
	r.start = start
	return nil
}
