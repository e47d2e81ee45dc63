// Package raftlog keeps raft's log, term and vote on disk.
//
//	StoreLogs ─► write-ahead log (WAL) ─ 4 MiB at a time ─► raft.db
//	             raft-journal/, one fsync                   bbolt, two fsyncs; also term and vote
//
// A write that has returned is durable, and a log that has lost one does not open.
package raftlog
