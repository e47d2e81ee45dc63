package parse

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ReadScans yields the codes of a scanner or its file, one a line, in batches of what has arrived.
// It takes UTF-8, UTF-16 with a byte order mark, and any line end. It ends with ctx, even while r blocks.
func ReadScans(ctx context.Context, r io.Reader) iter.Seq2[[]string, error] {
	return func(yield func([]string, error) bool) {
		r := transform.NewReader(r, unicode.BOMOverride(transform.Nop))
		var pending []byte
		for isEnd := false; !isEnd; {
			chunk, err := readChunk(ctx, r)
			if isEnd = errors.Is(err, io.EOF); err != nil && !isEnd {
				yield(nil, err)
				return
			}
			pending = append(pending, chunk...)
			end := bytes.LastIndexAny(pending, "\r\n") + 1
			if isEnd {
				end = len(pending)
			}
			if len(pending)-end > ScanBytesMax || bytes.IndexByte(pending, 0) >= 0 {
				yield(nil, fmt.Errorf("this is no list of codes: expected text with one code of at most %d bytes a line", ScanBytesMax))
				return
			}
			codes := lines(string(pending[:end]))
			if pending = pending[end:]; len(codes) > 0 && !yield(codes, nil) {
				return
			}
		}
	}
}

func lines(text string) (all []string) {
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\r' || r == '\n' }) {
		if line = strings.Trim(line, " \t\x1a"); line != "" {
			all = append(all, line)
		}
	}
	return all
}

func readChunk(ctx context.Context, r io.Reader) ([]byte, error) {
	chunk, done := make([]byte, 4<<10), make(chan error, 1)
	var n int
	go func() {
		var err error
		n, err = r.Read(chunk)
		done <- err
	}()
	select {
	case err := <-done:
		return chunk[:n], err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
