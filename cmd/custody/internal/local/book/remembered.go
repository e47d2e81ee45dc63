package book

import "sync"

// remembered keeps the answer to a large query until the book changes, because one request may ask many times.
type remembered[T any] struct {
	mu     sync.Mutex
	state  string // see Book.State
	answer T
}

// get returns an answer that is shared, so the caller must not modify it.
func (r *remembered[T]) get(b *Book, read func() (T, error)) (answer T, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	state, err := b.State()
	if err != nil || state == r.state {
		return r.answer, err
	}
	if answer, err = read(); err == nil {
		r.state, r.answer = state, answer
	}
	return answer, err
}
