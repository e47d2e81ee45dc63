package backup

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"testing"
	"unsafe"
)

// unbufferedFile refuses what Windows refuses for a file without buffering.
type unbufferedFile struct{ *bytes.Reader }

func (f unbufferedFile) Read(p []byte) (int, error) {
	position := must(f.Seek(0, io.SeekCurrent))
	address := uintptr(unsafe.Pointer(&p[0]))
	if position%sectorBytesMax != 0 || len(p)%sectorBytesMax != 0 || address%sectorBytesMax != 0 {
		return 0, errors.New("the read is not aligned")
	}
	return f.Reader.Read(p)
}

func randomBytes(count int) []byte {
	data := make([]byte, count)
	must(rand.NewChaCha8([32]byte{}).Read(data))
	return data
}

func TestBlockReader(t *testing.T) {
	for _, size := range []int{0, 1, blockBytes, 2*blockBytes + 100} {
		data := randomBytes(size)
		blocks := newBlockReader(unbufferedFile{bytes.NewReader(data)})
		for _, offset := range []int{size, size / 2, 0} {
			got := make([]byte, size-offset+1)
			n, err := blocks.ReadAt(got, int64(offset))
			if err != io.EOF || !bytes.Equal(got[:n], data[offset:]) {
				t.Errorf("%d bytes, from %d: read %d, %v", size, offset, n, err)
			}
		}
	}
}
