package advisories

import (
	"encoding/binary"
	"errors"
)

var errDamaged = errors.New("a record in the index of advisories is damaged; stop the node and delete the index's folder")

// record is a stored value. One method lists its fields for both writing and reading.
type record interface{ fields(*codec) }

// codec appends to b or, if reading, consumes it.
type codec struct {
	b       []byte
	reading bool
	short   bool
}

func encode(r record) []byte {
	c := codec{b: make([]byte, 0, 192)}
	r.fields(&c)
	return c.b
}

func decode(b []byte, r record) error {
	c := codec{b: b, reading: true}
	if r.fields(&c); c.short || len(c.b) > 0 {
		return errDamaged
	}
	return nil
}

func (c *codec) take(n int) []byte {
	if n < 0 || n > len(c.b) {
		c.short = true
		return nil
	}
	b := c.b[:n]
	c.b = c.b[n:]
	return b
}

// fixed codes arrays of known length.
func (c *codec) fixed(arrays ...[]byte) {
	for _, a := range arrays {
		if c.reading {
			copy(a, c.take(len(a)))
		} else {
			c.b = append(c.b, a...)
		}
	}
}

func numbers[T ~uint8 | ~uint32 | ~uint64 | ~int32 | ~int](c *codec, values ...*T) {
	for _, v := range values {
		if !c.reading {
			c.b = binary.AppendUvarint(c.b, uint64(*v))
			continue
		}
		value, n := binary.Uvarint(c.b)
		c.short = c.short || n <= 0
		c.take(n)
		*v = T(value)
	}
}

func (c *codec) flags(values ...*bool) {
	for _, v := range values {
		var n uint8
		if *v {
			n = 1
		}
		numbers(c, &n)
		*v = n == 1
	}
}

func texts[T ~string](c *codec, values ...*T) {
	for _, v := range values {
		n := len(*v)
		if numbers(c, &n); c.reading {
			*v = T(c.take(n))
		} else {
			c.b = append(c.b, *v...)
		}
	}
}

func list[T any](c *codec, values *[]T, each func(*T)) {
	n := len(*values)
	if numbers(c, &n); c.reading {
		if n < 0 || n > len(c.b) {
			c.short = true
			return
		}
		*values = make([]T, n)
	}
	for i := range *values {
		each(&(*values)[i])
	}
}
