package consensus

import (
	"time"

	"github.com/hashicorp/raft"
)

const (
	// paceBytesMin is about a dozen events. A request with as many bytes comes from a busy leader.
	paceBytesMin = 4 << 10
	// A leader is also busy after a run of paceRunMin requests with entries, as when one client writes without a pause.
	// The few writes of a single sale stay below that number.
	paceRunMin = 8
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
	run  int // requests with entries since the last endRun
}

// commitHold is one period during which the follower hears of no new commit.
type commitHold struct {
	until    time.Time
	commit   uint64 // the commit index to tell until then
	bytes    int    // of the entries since it was first told
	isForRun bool   // it was begun by a run of small requests, and ends with that run
}

// endRun starts the count of requests anew, and releases what was held back for the run.
func (p *commitPace) endRun() {
	p.run = 0
	if p.hold.isForRun {
		p.hold = commitHold{}
	}
}

// limit gives a request as it is to be sent now. raft asks again every commitTimeout, so
// no timer has to end a hold.
func (p *commitPace) limit(q *raft.AppendEntriesRequest, now time.Time) *raft.AppendEntriesRequest {
	bytes := 0
	for _, l := range q.Entries {
		bytes += len(l.Data)
	}
	if bytes > 0 {
		p.run++
	} else { // raft sends an empty request after a pause of commitTimeout
		p.endRun()
	}
	if p.hold.bytes += bytes; now.Before(p.hold.until) && p.hold.bytes < paceBytesMax {
		return committedUpTo(q, p.hold.commit)
	}
	p.hold = commitHold{}
	isLarge := bytes >= paceBytesMin
	isBusy := isLarge || p.run >= paceRunMin
	if isBusy && bytes < paceBytesMax {
		p.hold = commitHold{until: now.Add(paceMax), commit: q.LeaderCommitIndex, bytes: bytes, isForRun: !isLarge}
	}
	return q
}
