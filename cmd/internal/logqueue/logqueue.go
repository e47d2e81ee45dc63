// Package logqueue keeps a server independent of whoever reads its log. A full pipe, a closed pipe and a closed
// terminal neither hold up nor end the server.
package logqueue

import (
	"bytes"
	"io"
	"sync"
	"time"
)

const (
	// queueBytesMax is how much waits for a slow reader: several thousand lines.
	queueBytesMax = 1 << 20
	// flushTimeout is how long an ending program waits for the reader.
	flushTimeout = 2 * time.Second
)

// Queue is a writer that never blocks and never fails. It is safe for concurrent use.
//
// Each Write is kept or dropped as a whole. A full queue drops its oldest lines, because the last line says why a
// program has ended.
type Queue struct {
	to     io.Writer
	notice func(lines uint64) []byte
	done   chan struct{} // closed when the goroutine has ended

	mu           sync.Mutex // guards what follows
	changed      *sync.Cond // waiting or isClosed has changed
	waiting      [][]byte
	waitingBytes int
	dropped      uint64 // lines
	isClosed     bool
}

// New starts a queue in front of a writer. Once the writer takes lines again, it first gets the notice of how many
// were dropped. A nil notice leaves that out.
func New(to io.Writer, notice func(lines uint64) []byte) *Queue {
	q := &Queue{to: to, notice: notice, done: make(chan struct{})}
	q.changed = sync.NewCond(&q.mu)
	go q.run()
	return q
}

// Write queues a copy of one or more whole lines.
func (q *Queue) Write(text []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.waiting) > 0 && q.waitingBytes+len(text) > queueBytesMax {
		q.dropped += linesIn(q.takeOldest())
	}
	q.waiting = append(q.waiting, bytes.Clone(text))
	q.waitingBytes += len(text)
	q.changed.Signal()
	return len(text), nil
}

// Dropped returns how many lines found no room in the queue, or were refused by the writer.
func (q *Queue) Dropped() uint64 {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.dropped
}

// Close waits until all lines are written, but no longer than two seconds. Later lines may be lost.
func (q *Queue) Close() {
	q.mu.Lock()
	q.isClosed = true
	q.changed.Signal()
	q.mu.Unlock()
	select {
	case <-q.done:
	case <-time.After(flushTimeout):
	}
}

func (q *Queue) run() {
	defer close(q.done)
	var reported uint64
	for {
		text, dropped, ok := q.next()
		if !ok {
			return
		}
		if dropped > reported && q.notice != nil {
			if _, err := q.to.Write(q.notice(dropped - reported)); err == nil {
				reported = dropped
			}
		}
		if _, err := q.to.Write(text); err != nil {
			q.mu.Lock()
			q.dropped += linesIn(text)
			q.mu.Unlock()
		}
	}
}

// next waits for a text, and returns it with the number of lines that were dropped before it.
// ok is false when the queue is closed and empty.
func (q *Queue) next() (text []byte, dropped uint64, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.waiting) == 0 {
		if q.isClosed {
			return nil, 0, false
		}
		q.changed.Wait()
	}
	return q.takeOldest(), q.dropped, true
}

// takeOldest needs mu.
func (q *Queue) takeOldest() []byte {
	oldest := q.waiting[0]
	q.waiting[0] = nil
	q.waiting = q.waiting[1:]
	q.waitingBytes -= len(oldest)
	return oldest
}

func linesIn(text []byte) uint64 { return uint64(bytes.Count(text, []byte("\n"))) }
