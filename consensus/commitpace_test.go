package consensus

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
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
			if told := commitsTold(t, paceMax/5, c.bytes); !slices.Equal(told, c.told) {
				t.Errorf("told commits %v, expected %v", told, c.told)
			}
		})
	}
}

func TestCommitPaceOfSingleWrites(t *testing.T) {
	const gap = paceMax / 10
	const writes = 4 * paceRunMin
	const event = 400 // bytes

	told := commitsTold(t, gap, append(slices.Repeat([]int{event}, writes), 0))
	for request, commit := range told[:writes] {
		delay := time.Duration(uint64(request)-commit) * gap
		if delay >= paceMax || request < paceRunMin && delay > 0 {
			t.Errorf("request %d tells commit %d", request, commit)
		}
	}
	if applies := len(slices.Compact(slices.Clone(told[paceRunMin:writes]))); applies > 4 {
		t.Errorf("the follower applies %d times in a run of writes: %v", applies, told)
	}
	if last := told[len(told)-1]; last != writes {
		t.Errorf("the first request after the run tells commit %d of %d", last, writes)
	}

	for request, commit := range commitsTold(t, gap, slices.Repeat([]int{event, checkpointBytes}, writes)) {
		if commit != uint64(request) {
			t.Errorf("with a checkpoint after each write, request %d tells commit %d", request, commit)
		}
	}
}

// checkpointBytes is the size that commitsTold takes for a command of Node.Propose.
const checkpointBytes = 777

// commitsTold sends one request after each gap, with an entry of the given size or, for 0, with none.
// It returns the commit index of each request that reached the follower.
func commitsTold(t *testing.T, gap time.Duration, entryBytes []int) []uint64 {
	var sent counted
	synctest.Test(t, func(t *testing.T) {
		var last uint64
		pipeline := &clamped{AppendPipeline: &sent, sender: &sender{durable: func() uint64 { return last }, answers: newAnswers()},
			moments: make(map[*raft.AppendEntriesRequest]uint64)}
		for _, bytes := range entryBytes {
			q := &raft.AppendEntriesRequest{PrevLogEntry: last, LeaderCommitIndex: last}
			if bytes > 0 {
				q.Entries = []*raft.Log{{Data: make([]byte, bytes)}}
			}
			if bytes == checkpointBytes {
				pipeline.sender.proposedAlone.Add(1)
			}
			if _, err := pipeline.AppendEntries(q, nil); err != nil {
				t.Fatal(err)
			}
			if q.LeaderCommitIndex != last {
				t.Error("raft's own request was changed")
			}
			last += uint64(len(q.Entries))
			time.Sleep(gap) // virtual time
		}
	})
	return sent.commits
}
