package consensus

import (
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/ledger/racetest"
)

// A leader sends a request every fifth of paceMax, with an entry of so many bytes or, for 0,
// with none. Each names every entry before it as committed.
func TestCommitPace(t *testing.T) {
	const busy, quiet = paceBytesMin, paceBytesMin - 1
	for _, c := range []struct {
		name  string
		bytes []int
		told  []uint64
	}{
		{"a quiet leader tells each commit", []int{quiet, quiet, quiet, 0}, []uint64{0, 1, 2, 3}},
		{"a busy one tells several at once", []int{busy, busy, quiet, busy, busy, busy, busy}, []uint64{0, 0, 0, 0, 0, 5, 5}},
		{"the last commit is told without a further entry", []int{busy, busy, 0, 0, 0, 0}, []uint64{0, 0, 2}},
		{"enough for one apply ends the hold", []int{paceBytesMax / 2, busy, paceBytesMax / 2, busy}, []uint64{0, 0, 2, 2}},
		{"full commands are not held", []int{paceBytesMax, paceBytesMax, 0}, []uint64{0, 1, 2}},
	} {
		t.Run(c.name, func(t *testing.T) {
			racetest.Bubble(t, func(t *testing.T) {
				var sent counted
				var last uint64
				pipeline := &clamped{AppendPipeline: &sent, sender: &sender{durable: func() uint64 { return last }, answers: newAnswers()},
					moments: make(map[*raft.AppendEntriesRequest]uint64)}
				for _, bytes := range c.bytes {
					q := &raft.AppendEntriesRequest{PrevLogEntry: last, LeaderCommitIndex: last}
					if bytes > 0 {
						q.Entries = []*raft.Log{{Data: make([]byte, bytes)}}
					}
					if _, err := pipeline.AppendEntries(q, nil); err != nil {
						t.Fatal(err)
					}
					if q.LeaderCommitIndex != last {
						t.Error("raft's own request was changed")
					}
					last += uint64(len(q.Entries))
					time.Sleep(paceMax / 5)
				}
				if !slices.Equal(sent.commits, c.told) {
					t.Errorf("told commits %v, expected %v", sent.commits, c.told)
				}
			})
		})
	}
}
