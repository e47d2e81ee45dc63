package table

import (
	"strings"
)

// Memo remembers how cells were read: a column has the same few words again and again.
type Memo[T any] map[string]outcome[T]

type outcome[T any] struct {
	value T
	err   error
}

const memoCellsMax = 1_000

func (m *Memo[T]) Read(text string, read func(string) (T, error)) (T, error) {
	o, known := (*m)[text]
	if !known {
		if o.value, o.err = read(text); *m == nil {
			*m = Memo[T]{}
		}
		if len(*m) < memoCellsMax {
			(*m)[strings.Clone(text)] = o
		}
	}
	return o.value, o.err
}

// Of is read for a function that cannot fail.
func (m *Memo[T]) Of(text string, compute func(string) T) T {
	value, _ := m.Read(text, func(text string) (T, error) { return compute(text), nil })
	return value
}
