package consensus

import (
	"time"

	"github.com/hashicorp/raft"
)

const (
	// paceBytesMin is about a dozen events. A request with less comes from a quiet ledger,
	// whose followers have time for each command.
	paceBytesMin = 4 << 10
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
	until time.Time
	held  uint64 // the commit index to tell until then
	bytes int    // of the entries since it was first told
}

// limit gives a request as it is to be sent now. raft asks again every commitTimeout, so
// no timer has to end a hold.
func (p *commitPace) limit(q *raft.AppendEntriesRequest, now time.Time) *raft.AppendEntriesRequest {
	bytes := 0
	for _, l := range q.Entries {
		bytes += len(l.Data)
	}
	if p.bytes += bytes; now.Before(p.until) && p.bytes < paceBytesMax {
		return committedUpTo(q, p.held)
	}
	*p = commitPace{}
	if bytes >= paceBytesMin && bytes < paceBytesMax {
		*p = commitPace{until: now.Add(paceMax), held: q.LeaderCommitIndex, bytes: bytes}
	}
	return q
}
