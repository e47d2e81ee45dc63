package mailbox

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"os"
	"sync"
)

const (
	pageBytes = 4096
	// scratchPrefix begins the name of the scratch file. Only Windows keeps the name, until the next start.
	scratchPrefix = ".scratch-"
)

// scratch is a temporary file of pages, which takes what does not fit in memory. It lasts as long as its Store, and is
// never synced. It is safe for concurrent use.
type scratch struct {
	dir string

	mu   sync.Mutex
	file *os.File // nil until the first write
	size uint32   // in pages
	free []uint32
}

type page struct{ number, checksum uint32 }

// tape is a growing sequence of bytes, of which the first are in the scratch file.
type tape struct {
	pages []page
	tail  []byte
}

// flush moves the whole pages of a tape's tail to the file. After an error, the rest stays in the tail.
func (s *scratch) flush(t *tape) error {
	if len(t.tail) < pageBytes {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file == nil {
		file, err := os.CreateTemp(s.dir, scratchPrefix)
		if err != nil {
			return err
		}
		_ = os.Remove(file.Name()) // or else at the next start
		s.file = file
	}
	for len(t.tail) >= pageBytes {
		if len(s.free) == 0 {
			s.free = append(s.free, s.size)
			s.size++
		}
		number, data := s.free[len(s.free)-1], t.tail[:pageBytes]
		if _, err := s.file.WriteAt(data, int64(number)*pageBytes); err != nil {
			return err
		}
		s.free = s.free[:len(s.free)-1]
		t.pages = append(t.pages, page{number, crc32.ChecksumIEEE(data)})
		t.tail = t.tail[pageBytes:]
	}
	t.tail = bytes.Clone(t.tail) // releases the bytes that were written
	return nil
}

// read returns all bytes of a tape.
func (s *scratch) read(t *tape) ([]byte, error) {
	all := make([]byte, len(t.pages)*pageBytes+len(t.tail))
	for i, p := range t.pages {
		data := all[i*pageBytes:][:pageBytes]
		if _, err := s.file.ReadAt(data, int64(p.number)*pageBytes); err != nil {
			return nil, err
		}
		if crc32.ChecksumIEEE(data) != p.checksum {
			return nil, fmt.Errorf("%s: %w", s.file.Name(), errDamaged)
		}
	}
	copy(all[len(t.pages)*pageBytes:], t.tail)
	return all, nil
}

// erase empties a tape, and lets other tapes use its pages.
func (s *scratch) erase(t *tape) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range t.pages {
		s.free = append(s.free, p.number)
	}
	*t = tape{}
}
