package store_test

import (
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// TestRest cuts the power of a store that rests, which has synced nothing by itself: once
// the table in memory is written out nothing is lost.
func TestRest(t *testing.T) {
	trade := storetest.NewTrade(picks(21))
	steps := script(trade, 60, 8)
	disk := storetest.NewCrashable()
	opts := disk.Options()
	opts.MemTableBytes = 512 << 10
	s := found(t, trade, opts)
	defer closeStore(t, s)
	for _, st := range steps[1:] {
		s.FlushIdle() // something comes between any two: no reason to write
		if err := st.apply(s); err != nil {
			t.Fatal(err)
		}
	}
	left := func() int {
		crashed, after := survivor(t, disk.Crash(), steps, 0)
		closeStore(t, crashed)
		return after
	}
	last := len(steps) - 1
	if s.FlushIdle(); left() == last {
		t.Fatal("all was on disk before the store rested: this test shows nothing")
	}
	s.FlushIdle()
	for deadline := time.Now().Add(time.Minute); left() != last; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the store rests and does not write")
		}
	}
}
