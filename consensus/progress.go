package consensus

import (
	"context"
	"sync"
)

// Progress is an index or size that grows, and a way to wait for it.
type Progress struct {
	mu      sync.Mutex
	index   uint64
	changed chan struct{} // closed and replaced when index grows
}

// NewProgress begins at an index.
func NewProgress(index uint64) *Progress {
	return &Progress{index: index, changed: make(chan struct{})}
}

func (p *Progress) load() uint64 {
	index, _ := p.now()
	return index
}

// now gives the index and what is closed when it grows.
func (p *Progress) now() (index uint64, changed <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.index, p.changed
}

// Advance moves index forward, never back.
func (p *Progress) Advance(index uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if index <= p.index {
		return
	}
	p.index = index
	close(p.changed)
	p.changed = make(chan struct{})
}

// Wait returns nil once index is reached, or ErrStopped when stopped is closed; that may be nil.
func (p *Progress) Wait(ctx context.Context, index uint64, stopped <-chan struct{}) error {
	for {
		now, changed := p.now()
		if now >= index {
			return nil
		}
		select {
		case <-changed:
		case <-stopped:
			return ErrStopped
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
