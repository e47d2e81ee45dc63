package store

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// orderedSpans hold the keys that are written once and in ascending order: entries, and the
// leaves of the tree. Its upper levels are left out, or each file of leaves would overlap all later ones.
var orderedSpans = []pebble.KeyRange{
	{Start: []byte{prefixEntry}, End: []byte{prefixEntry + 1}},
	{Start: []byte{prefixTree, 0}, End: []byte{prefixTree, 1}},
}

// spanOf gives each ordered span files of its own, which overlap no other.
func spanOf(key []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	for _, span := range orderedSpans {
		for _, border := range [][]byte{span.Start, span.End} {
			if bytes.Compare(key, border) < 0 {
				return pebble.SpanPolicy{}, border, nil
			}
		}
	}
	return pebble.SpanPolicy{}, nil, nil
}

// movePart is the part of a table in memory from which on a file is moved. Smaller ones, as a
// quiet ledger writes them, are better merged.
const movePart = 32

// mover takes new files of ordered spans out of L0, one by one. Pebble moves a single file
// without reading it; left alone, it takes many at once and writes them anew.
type mover struct {
	bytesMin uint64
	ctx      context.Context
	cancel   context.CancelFunc
	running  sync.WaitGroup

	mu      sync.Mutex
	waiting []pebble.KeyRange // first and last key of each file
}

func newMover(memTableBytes uint64) *mover {
	ctx, cancel := context.WithCancel(context.Background())
	return &mover{bytesMin: memTableBytes / movePart, ctx: ctx, cancel: cancel}
}

// flushed notes the files to move. Pebble calls it with its lock held.
func (m *mover) flushed(info pebble.FlushInfo) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, table := range info.Output {
		first, last := table.Smallest.UserKey, table.Largest.UserKey
		ordered := slices.ContainsFunc(orderedSpans, func(span pebble.KeyRange) bool {
			return bytes.Compare(span.Start, first) <= 0 && bytes.Compare(last, span.End) < 0
		})
		// Pebble refuses a range of one key.
		if ordered && table.Size >= m.bytesMin && !bytes.Equal(first, last) {
			m.waiting = append(m.waiting, pebble.KeyRange{Start: bytes.Clone(first), End: bytes.Clone(last)})
		}
	}
}

// start moves the files that wait, in the background. The caller holds Store.writing.
func (m *mover) start(db *pebble.DB, f *failure) {
	m.mu.Lock()
	files := m.waiting
	m.waiting = nil
	m.mu.Unlock()
	if len(files) == 0 {
		return
	}
	m.running.Go(func() {
		for _, file := range files {
			err := f.guard(func() error { return db.Compact(m.ctx, file.Start, file.End, false) })
			if m.ctx.Err() != nil {
				return
			}
			if err != nil {
				f.set(fmt.Errorf("store: move a file: %w", err))
				return
			}
		}
	})
}

// stop leaves the files that are not moved yet to Pebble. The caller holds Store.writing.
func (m *mover) stop() {
	m.cancel()
	m.running.Wait()
}
