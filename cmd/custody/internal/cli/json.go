package cli

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"iter"
	"reflect"
	"strings"
)

// JSONLine encodes a value for -o json, with the twins of its ids and times, on one line without a line break.
func JSONLine(value any) ([]byte, error) { return encodeInto(new(bytes.Buffer), value) }

// encodeInto is like JSONLine, but its result is valid only until the next use of b.
func encodeInto(b *bytes.Buffer, value any) ([]byte, error) {
	b.Reset()
	e := json.NewEncoder(b)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		return nil, err
	}
	return withTwins(bytes.TrimSpace(b.Bytes()), reflect.ValueOf(value))
}

// WriteJSON writes what JSONLine returns, indented.
func WriteJSON(w io.Writer, value any) error {
	line, err := JSONLine(value)
	if err != nil {
		return err
	}
	var b bytes.Buffer
	if err := json.Indent(&b, line, "", "  "); err != nil {
		return err
	}
	b.WriteByte('\n')
	_, err = b.WriteTo(w)
	return err
}

// StreamJSON is like WriteJSON for an object whose field "items" is an empty array. It fills that from items, and
// keeps one of them in memory. After an error the output is not valid JSON.
func StreamJSON[T any](w io.Writer, object any, items iter.Seq2[T, error]) error {
	const opening = "\n  \"items\": ["
	var frame, compact, indented bytes.Buffer
	if err := WriteJSON(&frame, object); err != nil {
		return err
	}
	head, tail, ok := strings.Cut(frame.String(), opening+"]")
	if !ok {
		panic("cli: StreamJSON needs an empty array of items")
	}
	out := bufio.NewWriterSize(w, 64<<10) // it keeps the first error of a write
	out.WriteString(head + opening)
	before, closing := "\n    ", "]"
	for item, err := range items {
		if err != nil {
			return err
		}
		line, err := encodeInto(&compact, item)
		indented.WriteString(before)
		if err := cmp.Or(err, json.Indent(&indented, line, "    ", "  ")); err != nil {
			return err
		}
		if _, err := indented.WriteTo(out); err != nil {
			return err
		}
		before = ",\n    "
		closing = "\n  ]"
	}
	out.WriteString(closing + tail)
	return out.Flush()
}
