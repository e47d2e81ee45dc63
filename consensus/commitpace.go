package consensus

import (
	"time"

	"github.com/hashicorp/raft"
)

const (
	// paceBytesMin is about a dozen events. A request with as many bytes comes from a busy leader.
	paceBytesMin = 4 << 10
	// A leader is also busy after paceRunMin requests with entries that followed each other within paceGapMax, as when
	// one client writes without a pause. The few writes of a single sale stay below that number.
	paceRunMin = 8
	paceGapMax = 10 * time.Millisecond
	// paceBytesMax is from where on a larger apply saves little more.
	paceBytesMax = BatchBytesTarget / 2
	// paceMax is how much later a follower of a busy leader may hear of a commit.
	paceMax = 50 * time.Millisecond
)

// commitPace holds back the commit index that a busy leader tells one follower, so that it
// applies several commands at once: one write, and one batch of signatures, in which a key
// that signs again costs half. Entries are never held back, and whoever waits at the follower
// brings the commit index along ([Node.learn]). The zero value holds nothing.
type commitPace struct {
	hold commitHold
	run  requestRun
}

// commitHold is one period during which the follower hears of no new commit.
type commitHold struct {
	until  time.Time
	commit uint64 // the commit index to tell until then
	bytes  int    // of the entries since it was first told
}

// requestRun counts the requests with entries since the last pause of paceGapMax.
type requestRun struct {
	length int
	last   time.Time
}

func (r *requestRun) add(now time.Time) {
	if now.Sub(r.last) >= paceGapMax {
		r.length = 0
	}
	r.length++
	r.last = now
}

// limit gives a request as it is to be sent now. raft asks again every commitTimeout, so
// no timer has to end a hold.
func (p *commitPace) limit(q *raft.AppendEntriesRequest, now time.Time) *raft.AppendEntriesRequest {
	bytes := 0
	for _, l := range q.Entries {
		bytes += len(l.Data)
	}
	if bytes > 0 {
		p.run.add(now)
	}
	if p.hold.bytes += bytes; now.Before(p.hold.until) && p.hold.bytes < paceBytesMax {
		return committedUpTo(q, p.hold.commit)
	}
	p.hold = commitHold{}
	continuesLongRun := bytes > 0 && p.run.length >= paceRunMin
	busy := bytes >= paceBytesMin || continuesLongRun
	if busy && bytes < paceBytesMax {
		p.hold = commitHold{until: now.Add(paceMax), commit: q.LeaderCommitIndex, bytes: bytes}
	}
	return q
}
