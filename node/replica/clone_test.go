package replica

import (
	"testing"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOnlyAProcessThatGoesOnAnsweringIsAClone(t *testing.T) {
	for name, c := range map[string]struct {
		heard [][2]uint64 // process, answers
		runs  bool
	}{
		"the earlier process, long gone":        {[][2]uint64{{1, 500}, {1, 500}, {1, 500}}, false},
		"its last answer was still on the way":  {[][2]uint64{{1, 500}, {1, 501}, {1, 501}}, false},
		"one earlier process after the other":   {[][2]uint64{{1, 1}, {2, 5}}, false},
		"the other node restarted, counts anew": {[][2]uint64{{1, 500}, {1, 1}}, false},
		"a clone":                               {[][2]uint64{{1, 500}, {1, 501}, {1, 502}}, true},
	} {
		var known clone
		for _, h := range c.heard {
			known = known.heard(&custodyv1.Reached{Process: h[0], Answers: h[1]})
		}
		if known.runs() != c.runs {
			t.Errorf("%s: runs: %t", name, known.runs())
		}
	}
}
