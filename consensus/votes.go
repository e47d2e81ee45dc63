package consensus

import (
	"bytes"

	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
)

// voteStore holds raft's term and vote, and this package's marks. Its writes fail and
// are watched together with those of the log.
type voteStore struct {
	raft.StableStore
	log      *raftLog
	voteTerm uint64 // of the vote that raft's main loop is storing
}

// SetUint64 treats two of raft's keys specially.
//
// raft stores a vote as its term and then its candidate (v1.7.3). A crash in between
// leaves a vote in the new term for the previous candidate, which raft grants again
// without comparing logs. So the term is held back until the candidate is on disk.
//
// raft panics if the current term cannot be stored, which would hide the message with
// which the process is ending. No vote and no entry is stored after that failure.
func (v *voteStore) SetUint64(key []byte, value uint64) error {
	if bytes.Equal(key, keyRaftVoteTerm) && value > 0 {
		v.voteTerm = value
		return nil
	}
	err := v.log.write("write raft's term", func() error { return v.StableStore.SetUint64(key, value) })
	if bytes.Equal(key, keyRaftTerm) {
		return nil
	}
	return err
}

// GetUint64 reports a damaged number, at which the library would panic.
func (v *voteStore) GetUint64(key []byte) (_ uint64, err error) {
	defer raftlog.RecoverDamage("the raft log", &err)
	return v.StableStore.GetUint64(key)
}

func (v *voteStore) Set(key, value []byte) error {
	return v.log.write("write raft's vote", func() error {
		if err := v.StableStore.Set(key, value); err != nil || !bytes.Equal(key, keyRaftCandidate) {
			return err
		}
		return v.StableStore.SetUint64(keyRaftVoteTerm, v.voteTerm)
	})
}
