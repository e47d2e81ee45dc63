package play_test

import (
	"bytes"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func cast(t testing.TB) *play.Cast {
	t.Helper()
	c, _ := ledgertest.New(t, 2).Cast(1)
	return c
}

// A world expects what the rules say, wherever it is sure.
func TestExpectations(t *testing.T) {
	c := cast(t)
	accepted, refused := 0, map[string]int{}
	actions, done := map[string]int{}, map[string]int{}
	for seed := range suitetest.Size[uint64](60, 300) {
		w := play.New(c, play.Options{Seed: seed, Mix: play.Everything, StepMs: 3 * 3_600_000})
		for range 50 {
			s := w.Next()
			actions[s.Action]++
			if s.Got == nil {
				accepted++
				done[s.Action]++
			} else {
				refused[string(s.Got.Reason)]++
			}
			if s.Want != play.Unsure && s.Want != s.Reason() {
				t.Errorf("seed %d: %s: expected %q, got %v", seed, s.Action, s.Want, s.Got)
			}
		}
	}
	t.Logf("%d accepted, refused %v", accepted, refused)
	t.Logf("%v", actions)
	t.Logf("done %v", done)
}

// The same options give the same bytes.
func TestDeterministic(t *testing.T) {
	c := cast(t)
	a := play.New(c, play.Options{Seed: 7, Mix: play.Everything, StepMs: 1000})
	b := play.New(c, play.Options{Seed: 7, Mix: play.Everything, StepMs: 1000})
	for i := range 200 {
		x, y := a.Next(), b.Next()
		if len(x.Signed) != len(y.Signed) || !bytes.Equal(x.Signed[0].Event, y.Signed[0].Event) || !bytes.Equal(x.Signed[0].Signatures[0], y.Signed[0].Signatures[0]) {
			t.Fatalf("step %d differs: %s, %s", i, x.Action, y.Action)
		}
	}
}
