package consensus

import (
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// raftState is what log, snapshot store and transport ask of raft.
type raftState interface {
	State() raft.RaftState
	CurrentTerm() uint64
	LastIndex() uint64
}

// raftView shows raft to its own parts, which it calls even before raft.NewRaft returns.
type raftView struct{ state atomic.Value }

func (v *raftView) set(r raftState) { v.state.Store(r) }

func (v *raftView) get() (r raftState, started bool) {
	r, started = v.state.Load().(raftState)
	return r, started
}
