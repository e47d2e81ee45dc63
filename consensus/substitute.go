package consensus

import (
	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
)

// Substitutes are what a test puts in place of raft's files and of the peer port.
type Substitutes struct {
	Transport raft.Transport
	// Logs and Stable replace raft.db.
	Logs   raft.LogStore
	Stable raft.StableStore
	// Journal runs the real write-ahead log in front of Logs; nil leaves it out.
	Journal *raftlog.Substitutes
}

// Substitute gives c with them, and lets TrailingLogs be less than
// TrailingLogsMin: the log of a test is short. Dir and Peers are not used then.
// Package consensustest calls it for tests of other packages; no program does.
func (c Config) Substitute(s Substitutes) Config {
	c.seams.transport, c.seams.logs, c.seams.stable, c.seams.journal = s.Transport, s.Logs, s.Stable, s.Journal
	c.seams.shortTrailing = true
	return c
}

// openLog opens raft's files, or their substitutes.
func (n *Node) openLog() (*raftlog.Disk, error) {
	s := n.config.seams
	if s.logs == nil {
		return raftlog.Open(n.config.Dir, n.config.LogFileBytes, raftLogger(n.logger), n.fatal)
	}
	return raftlog.OpenOn(s.logs, s.stable, s.journal, raftLogger(n.logger), n.fatal)
}
