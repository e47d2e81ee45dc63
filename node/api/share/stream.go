package share

import (
	"context"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

// backlog is how many open writes make a stream bulk work.
const backlog = 16

// Stream is one stream of writes; the zero value is a new one. While it is bulk work, its
// events make nobody present. Else an upload of many parties' events would be held back for
// the sake of those who have only a few in it. The fields are under Shares.mu.
type Stream struct {
	open int
	bulk time.Time // when it last had a backlog, or was held to a share
}

// WriteOn is Write for the next write of a stream, which begins with event first.
func (s *Shares) WriteOn(ctx context.Context, stream *Stream, c Client, first ledger.EventID, events int) (done func(), err error) {
	w, err := s.take(ctx, c, events, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		stream.bulk = time.Now()
	})
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if stream.open++; stream.open+events > backlog {
		stream.bulk = time.Now()
	}
	s.streamed[first] = stream
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		stream.open--
		delete(s.streamed, first)
		s.end(w)
	}, nil
}

// isBulk may be asked of nil.
func (s *Stream) isBulk(now time.Time) bool { return s != nil && now.Sub(s.bulk) < Presence }
