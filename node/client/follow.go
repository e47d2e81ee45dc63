package client

import (
	"context"
	"errors"
	"time"
)

// errSilent ends a stream whose node sends nothing for too long.
var errSilent = errors.New("the node sent nothing for too long")

// handlerError carries an error of the caller's own code out of a stream.
type handlerError struct{ err error }

func (e *handlerError) Error() string { return e.err.Error() }

// follow runs a stream of contents on one node after the other, each time from where the
// last one stopped, until run returns nil, is refused, or makes no progress for as long as
// the client's patience lasts.
func (c *Client) follow(ctx context.Context, progress func() uint64, run func(context.Context, *node) error) error {
	t := c.newCall()
	for {
		worked := t.began
		if finished, err := t.followRound(ctx, progress, run); finished {
			return err
		}
		if t.began != worked {
			t.reached, t.rounds, t.delay = false, 0, retryDelayMin
			t.skipped = nil
			continue
		}
		if t.skipped != nil && !t.busy {
			return t.skipped
		}
		t.lookForMembers(ctx)
		t.rounds++
		switch {
		case !t.reached && t.rounds >= roundsUnreached:
			return t.ended(nil)
		case time.Since(t.began) > c.patience:
			return t.ended(errPatience)
		}
		if ended := t.pause(ctx); ended != nil {
			return t.ended(ended)
		}
	}
}

// followRound tries every place once, or until the stream worked at one: then the next
// round begins there. It worked if it made progress, and also if nothing happened and the
// node kept it for longer than one has for an answer: a quiet stream is ended with its
// connection when that is old.
func (t *call) followRound(ctx context.Context, progress func() uint64, run func(context.Context, *node) error) (finished bool, err error) {
	c := t.client
	begin := c.begin(ctx, reading)
	s := c.search(reading, begin)
	defer s.end()
	t.busy = false
	for {
		f, err := s.next(ctx)
		if err != nil {
			return true, t.lacking(ctx, err)
		}
		if f == nil {
			return false, nil
		}
		before := progress()
		err = t.stream(ctx, f, run)
		worked := progress() != before || f.up && time.Since(f.since) > c.attempt && !errors.Is(err, errSilent)
		if err == nil || worked {
			c.answered(f, reading, begin)
		}
		if err == nil {
			return true, nil
		}
		if own := (*handlerError)(nil); errors.As(err, &own) {
			return true, own.err
		}
		if worked {
			t.began = time.Now()
		}
		a, ours := t.classify(err)
		if c.logins.renews(f.node, a, t.began) {
			s.repeat(f)
			continue
		}
		if !ours && t.skips(f.node, a) {
			s.failed(f, true)
			continue
		}
		if ours || !a.retry {
			return true, t.final(f.node, a, err, ours)
		}
		t.busy = t.busy || a.reached
		t.note(f.node, a, false)
		if ended := context.Cause(ctx); ended != nil {
			return true, t.ended(ended)
		}
		if worked {
			return false, nil
		}
		s.failed(f, a.reached)
	}
}

// stream runs a stream on a node for as long as it takes. One that is not connected has no
// more time than it had for that.
func (t *call) stream(ctx context.Context, f *found, run func(context.Context, *node) error) error {
	if !f.up {
		limited, cancel := context.WithDeadline(ctx, f.since.Add(t.client.attempt))
		defer cancel()
		ctx = limited
	}
	return run(ctx, f.node)
}
