package consensus

import (
	"bytes"
	"io"
	"testing"

	"github.com/hashicorp/raft"
)

// What follows a refused pointer on its connection is the next request, not the rest
// of the pointer. Meanwhile other requests pass.
func TestRefusedPointerIsReadToItsEnd(t *testing.T) {
	_, from := raft.NewInmemTransport("leader")
	to, trans := raft.NewInmemTransport("follower")
	from.Connect(to, trans)
	g := testGate(trans)
	defer func() { g.Close(); <-g.done }()
	install := func(term uint64, size int64, data io.Reader) error {
		request := &raft.InstallSnapshotRequest{Term: term, Size: size, Configuration: []byte("no members")}
		return from.InstallSnapshot("follower", to, request, new(raft.InstallSnapshotResponse), data)
	}
	for _, c := range []struct {
		why         string
		term        uint64
		bytes, left int
	}{
		{"its members cannot be read", 1, 3000, 0},
		{"it has no data", 1, 0, 0},
		{"its term cannot be", 2 + termStepMax, 3000, 0},
		{"it is too long, and its sender may never end", 1, pointerBytesMax + 5, 5},
	} {
		data := bytes.NewReader(make([]byte, c.bytes))
		if err := install(c.term, int64(c.bytes), data); err == nil {
			t.Errorf("%s: accepted", c.why)
		}
		if data.Len() != c.left {
			t.Fatalf("%s: %d of %d bytes are left", c.why, data.Len(), c.bytes)
		}
	}

	slow, peer := io.Pipe()
	refused := make(chan error, 1)
	go func() { refused <- install(1, 3000, slow) }()
	if _, err := peer.Write(make([]byte, 1)); err != nil { // returns when it is being read
		t.Fatal(err)
	}
	go from.RequestVote("follower", to, &raft.RequestVoteRequest{Term: 1}, new(raft.RequestVoteResponse))
	rpc := <-g.Consumer()
	rpc.Respond(&raft.RequestVoteResponse{}, nil)
	peer.Close()
	if err := <-refused; err == nil {
		t.Error("accepted without its data")
	}
}

func testGate(inner raft.Transport) *gate {
	return newGate(inner, Config{Cluster: testCluster}.withDefaults(), nil, new(Node).admitCandidate, viewOf(func() (uint64, bool) { return 1, true }))
}

// fakeRaft gives its term, and whether it follows or leads.
type fakeRaft func() (term uint64, follower bool)

func (f fakeRaft) LastIndex() uint64 { return 999 }

func (f fakeRaft) CurrentTerm() uint64 {
	term, _ := f()
	return term
}

func (f fakeRaft) State() raft.RaftState {
	if _, follower := f(); follower {
		return raft.Follower
	}
	return raft.Leader
}

// viewOf nil is that of a raft that has not started.
func viewOf(f fakeRaft) *raftView {
	v := new(raftView)
	if f != nil {
		v.set(f)
	}
	return v
}
