package apitest

import (
	"testing"
	"time"
)

// WithDeadlines runs a step in which a deadline must pass, and something else must happen
// before. A busy machine may be too slow for that, so the step gets twice the time after each
// error, and fails the test with its fifth.
func WithDeadlines(tb testing.TB, shortest time.Duration, step func(limit time.Duration) error) {
	tb.Helper()
	var err error
	for doubled := range 5 {
		if err = step(shortest << doubled); err == nil {
			return
		}
	}
	tb.Fatal(err)
}
