package mailbox

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/durable"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// An object is the file PARTY.HANDLE. It starts with a head: CRC-32 of the rest of the head, a length of two bytes,
// a MailObject and zeros.
const (
	headBytes  = 512
	partSuffix = ".part"
)

type kind int

const (
	message     kind = iota // m-SENDER ID
	receipt                 // the same handle, so that one rename replaces the message
	certificate             // k-KEY COMPUTER
	book                    // b-HASH of the name
	deleted                 // d-HASH-TIME
	draft                   // s-ASSOCIATION ID
)

type object struct {
	handle   string
	name     string
	from     ledger.PartyID
	size     int64
	digest   []byte
	audience []byte // empty for a receipt or certificate
	storedMs int64

	modified   time.Time // of its file, when last seen
	verifiedMs int64
}

func (o *object) kind() kind {
	switch {
	case o.handle[0] == 'k':
		return certificate
	case o.handle[0] == 'b':
		return book
	case o.handle[0] == 'd':
		return deleted
	case o.handle[0] == 's':
		return draft
	case len(o.audience) == 0:
		return receipt
	}
	return message
}

func (o *object) deletedMs() int64 {
	if o.kind() != deleted {
		return 0
	}
	ms, _ := strconv.ParseInt(o.handle[strings.LastIndexByte(o.handle, '-')+1:], 10, 64)
	return ms
}

func (o *object) view() *custodyv1.MailObject {
	m := &custodyv1.MailObject{
		Handle: o.handle, Name: o.name, Size: uint64(o.size), Digest: o.digest, Audience: o.audience,
		StoredMs: uint64(o.storedMs), DeletedMs: uint64(o.deletedMs()),
	}
	if o.kind() == message {
		both, _ := hex.DecodeString(o.handle[2:])
		m.From, m.Id = both[:len(o.from)], both[len(o.from):]
	}
	return m
}

func (o *object) head() []byte {
	encoded, _ := proto.Marshal(o.view()) // its text is ASCII
	head := make([]byte, headBytes)
	binary.BigEndian.PutUint16(head[4:], uint16(len(encoded)))
	copy(head[6:], encoded)
	binary.BigEndian.PutUint32(head, crc32.ChecksumIEEE(head[4:]))
	return head
}

var errDamaged = errors.New("the file is damaged")

func readObject(path, handle string) (*object, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return readHead(file, handle)
}

func readHead(file *os.File, handle string) (*object, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	head, m := make([]byte, headBytes), &custodyv1.MailObject{}
	if _, err := io.ReadFull(file, head); err != nil {
		return nil, errors.Join(errDamaged, err)
	}
	end := 6 + int(binary.BigEndian.Uint16(head[4:]))
	if binary.BigEndian.Uint32(head) != crc32.ChecksumIEEE(head[4:]) || end > headBytes ||
		proto.Unmarshal(head[6:end], m) != nil || m.Size != uint64(info.Size()-headBytes) {
		return nil, errDamaged
	}
	o := &object{handle: handle, name: m.Name, size: int64(m.Size), digest: m.Digest, audience: m.Audience, storedMs: int64(m.StoredMs)}
	copy(o.from[:], m.From)
	o.modified = info.ModTime()
	return o, nil
}

func (s *Store) path(b *box, handle string) string {
	return filepath.Join(s.config.Dir, hex.EncodeToString(b.party[:])+"."+handle)
}

// find returns an object unless it has expired or its file has vanished. It verifies a file that was written to.
func (s *Store) find(b *box, handle string) *object {
	o := b.objects[handle]
	if o == nil || s.expired(o) {
		return nil
	}
	info, err := os.Stat(s.path(b, handle))
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Stat(s.path(b, handle) + damagedSuffix); err == nil {
			s.dropDamaged(b, handle)
		}
		s.forget(b, handle)
		return nil
	}
	if err == nil && !info.ModTime().Equal(o.modified) {
		if o.modified = info.ModTime(); !s.verify(b, o) {
			return nil
		}
		s.noteChange(b, indexed, o)
	}
	return o
}

func (s *Store) read(b *box, o *object, offset, length int64) ([]byte, error) {
	file, err := os.Open(s.path(b, o.handle))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data := make([]byte, length)
	if _, err := file.ReadAt(data, headBytes+offset); err != nil {
		return nil, fmt.Errorf("%s: %w", file.Name(), err)
	}
	return data, nil
}

// write adds data to an object's unfinished file. After the last byte it makes the file durable under its own name.
func (s *Store) write(b *box, o *object, offset int64, data []byte) error {
	path, flags := s.path(b, o.handle), os.O_WRONLY
	if offset == 0 {
		flags |= os.O_CREATE | os.O_TRUNC
		if err := s.makeDir(); err != nil {
			return err
		}
	}
	file, err := os.OpenFile(path+partSuffix, flags, 0o600)
	if err != nil {
		return err
	}
	_, err = file.WriteAt(data, headBytes+offset)
	if err != nil || offset+int64(len(data)) < o.size {
		return errors.Join(err, file.Close())
	}
	_, err = file.WriteAt(o.head(), 0)
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := durable.Rename(path+partSuffix, path); err != nil {
		return err
	}
	if err := durable.SyncDir(s.config.Dir); err != nil {
		s.forget(b, o.handle) // the file is no longer the indexed one, and the caller will retry
		return err
	}
	if info, err := os.Stat(path); err == nil {
		o.modified = info.ModTime()
	}
	s.index(b, o)
	s.clearDamage(b, o.handle)
	return nil
}

func (s *Store) makeDir() error {
	s.making.Lock()
	defer s.making.Unlock()
	err := os.Mkdir(s.config.Dir, 0o700)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return durable.SyncDir(filepath.Dir(s.config.Dir))
}

// remove does not sync: an object that comes back after a crash is removed again.
func (s *Store) remove(b *box, o *object) error {
	if err := os.Remove(s.path(b, o.handle)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	s.forget(b, o.handle)
	return nil
}
