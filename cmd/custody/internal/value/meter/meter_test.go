package meter

import (
	"sync"
	"testing"
)

func TestOutermostStepIsShown(t *testing.T) {
	var m Meter
	ctx := m.Attach(t.Context())
	want := func(r Reading) {
		t.Helper()
		if got := m.Read(); got != r {
			t.Errorf("read %+v, expected %+v", got, r)
		}
	}
	Begin(t.Context(), "without a meter", 1).Add(1)
	Begin(ctx, "empty", 0)
	want(Reading{})
	outer := Begin(ctx, "outer", 50)
	inner := Begin(ctx, "inner", 2)
	var workers sync.WaitGroup
	for range 20 {
		workers.Go(func() { outer.Add(1); inner.Add(1) })
	}
	workers.Wait()
	want(Reading{"outer", 20, 50})
	outer.End()
	want(Reading{"inner", 2, 2})
	inner.End()
	want(Reading{})
}
