package mailbox

import (
	"bytes"
	"encoding/binary"
	"time"
)

// journal is a box's index as a list of changes. It never outlives the process, so its encoding may change freely.
type journal struct {
	tape
	records int
}

// recordKind says what a record of a journal states about a handle.
type recordKind byte

const (
	listed    recordKind = iota // the folder has the file, whose head was not read yet
	indexed                     // the object's fields follow
	forgotten                   // the object is gone
)

// add appends a record. Only the kind indexed needs more of the object than its handle.
func (j *journal) add(kind recordKind, o *object) {
	j.records++
	j.tail = appendField(append(j.tail, byte(kind)), o.handle)
	if kind != indexed {
		return
	}
	j.tail = appendField(j.tail, o.name)
	for _, field := range [][]byte{bytes.TrimRight(o.from[:], "\x00"), o.digest, o.audience} {
		j.tail = appendField(j.tail, field)
	}
	for _, number := range []int64{o.size, o.storedMs, o.modified.UnixNano()} {
		j.tail = binary.AppendVarint(j.tail, number)
	}
}

func appendField[T string | []byte](to []byte, field T) []byte {
	return append(binary.AppendVarint(to, int64(len(field))), field...)
}

// replay returns the objects that a journal's bytes describe, and the handles that are only listed. The caller has
// verified that the bytes are those that add wrote.
func replay(data []byte, count int) (objects map[string]*object, unread []string) {
	number := func() int64 {
		value, length := binary.Varint(data)
		data = data[length:]
		return value
	}
	field := func() []byte {
		length := number()
		value := data[:length]
		data = data[length:]
		return value
	}
	objects = make(map[string]*object, count)
	for len(data) > 0 {
		kind := recordKind(data[0])
		data = data[1:]
		switch handle := string(field()); kind {
		case listed:
			unread = append(unread, handle)
		case forgotten:
			delete(objects, handle)
		case indexed:
			o := &object{handle: handle, name: string(field())}
			copy(o.from[:], field())
			o.digest = bytes.Clone(field())
			o.audience = bytes.Clone(field())
			o.size = number()
			o.storedMs = number()
			o.modified = time.Unix(0, number())
			objects[handle] = o
		}
	}
	return objects, unread
}
