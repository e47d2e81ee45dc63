package cosign

import (
	"testing"
	"time"
)

func TestPulseNoticesAFreeze(t *testing.T) {
	var p pulse
	start := time.Now()
	for _, step := range []struct {
		second          int
		beats, hasWoken bool
	}{
		{0, false, false}, {1, true, false}, {2, true, false}, {4, true, false},
		{24, false, true}, // another goroutine asks before the first beat after the freeze
		{24, true, true}, {25, true, true}, {26, true, true}, {27, true, false},
	} {
		now := start.Add(time.Duration(step.second) * time.Second)
		if step.beats {
			p.beat(now)
		}
		if got := p.hasJustWoken(now); got != step.hasWoken {
			t.Errorf("at second %d: has just woken is %t, want %t", step.second, got, step.hasWoken)
		}
	}
}
