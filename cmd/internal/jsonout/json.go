// Package jsonout writes the results of -o json, for custody and custody-audit.
package jsonout

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"reflect"
	"strings"
	"sync"
)

// Line encodes a value for -o json, with the twins of its ids and times, on one line without a line break.
func Line(value any) ([]byte, error) { return encodeInto(new(bytes.Buffer), value) }

// encodeInto is like Line, but its result is valid only until the next use of b.
func encodeInto(b *bytes.Buffer, value any) ([]byte, error) {
	b.Reset()
	e := json.NewEncoder(b)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		return nil, err
	}
	return withTwins(bytes.TrimSpace(b.Bytes()), reflect.ValueOf(value))
}

// Write writes what Line returns, indented.
func Write(w io.Writer, value any) error {
	line, err := Line(value)
	if err != nil {
		return err
	}
	return WriteIndented(w, line)
}

// WriteIndented writes a result of Line, indented.
func WriteIndented(w io.Writer, line []byte) error {
	var b bytes.Buffer
	if err := json.Indent(&b, line, "", "  "); err != nil {
		return err
	}
	b.WriteByte('\n')
	_, err := b.WriteTo(w)
	return err
}

// streamAhead is the number of batches that are prepared while an earlier one is written.
const streamAhead = 3

// Stream is like Write for an object whose field "items" is an empty array. It fills that with the items of
// the batches, in order, and calls load for a few batches concurrently. After an error the output is not valid JSON.
func Stream[Batch, Item any](w io.Writer, object any, batches []Batch, load func(Batch) ([]Item, error)) error {
	const opening = "\n  \"items\": ["
	var frame bytes.Buffer
	if err := Write(&frame, object); err != nil {
		return err
	}
	head, tail, ok := strings.Cut(frame.String(), opening+"]")
	if !ok {
		panic("jsonout: Stream needs an empty array of items")
	}
	out := bufio.NewWriterSize(w, 64<<10) // it keeps the first error of a write
	out.WriteString(head + opening)
	var workers sync.WaitGroup
	defer workers.Wait()
	var queue []func() ([]byte, error)
	closing := "]"
	for ; len(batches)+len(queue) > 0; queue = queue[1:] {
		for ; len(batches) > 0 && len(queue) < streamAhead; batches = batches[1:] {
			batch := batches[0]
			encode := sync.OnceValues(func() ([]byte, error) { return encodeItems(load(batch)) })
			workers.Go(func() { _, _ = encode() })
			queue = append(queue, encode)
		}
		text, err := queue[0]()
		if err != nil {
			return err
		}
		if len(text) > 0 && closing == "]" {
			text = text[1:] // the first item has no comma
			closing = "\n  ]"
		}
		if _, err := out.Write(text); err != nil {
			return err
		}
	}
	out.WriteString(closing + tail)
	return out.Flush()
}

// encodeItems returns indented elements of the array "items", each after a comma.
func encodeItems[Item any](items []Item, err error) ([]byte, error) {
	var compact, indented bytes.Buffer
	for i := 0; i < len(items) && err == nil; i++ {
		var line []byte
		if line, err = encodeInto(&compact, items[i]); err == nil {
			indented.WriteString(",\n    ")
			err = json.Indent(&indented, line, "    ", "  ")
		}
	}
	return indented.Bytes(), err
}
