package consensus

import (
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

func TestCandidateWithStaleLeaderVotes(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	_, own := raft.NewInmemTransport("b")
	_, peer := raft.NewInmemTransportWithTimeout("c", time.Minute)
	peer.Connect("b", own)
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = "b", io.Discard
	config.HeartbeatTimeout, config.ElectionTimeout = time.Hour, time.Hour
	store, snapshots := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
	members := raft.Configuration{Servers: []raft.Server{{ID: "a", Address: "a"}, {ID: "b", Address: "b"}, {ID: "c", Address: "c"}}}
	check(raft.BootstrapCluster(config, store, store, snapshots, own, members))
	b, err := raft.NewRaft(config, &raft.MockFSM{}, store, store, snapshots, own)
	check(err)
	defer b.Shutdown()
	from := func(name string) raft.RPCHeader {
		return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(name), Addr: []byte(name)}
	}

	// A heartbeat during a transfer leaves the same state as the race, every time.
	check(peer.TimeoutNow("b", "b", &raft.TimeoutNowRequest{RPCHeader: from("a")}, new(raft.TimeoutNowResponse)))
	check(peer.AppendEntries("b", "b", &raft.AppendEntriesRequest{RPCHeader: from("a"), Term: 2}, new(raft.AppendEntriesResponse)))
	if leader, _ := b.LeaderWithID(); leader != "a" || b.State() != raft.Candidate {
		t.Fatalf("state %v with leader %q, want a candidate with leader a", b.State(), leader)
	}

	var preVote raft.RequestPreVoteResponse
	asked := &raft.RequestPreVoteRequest{RPCHeader: from("c"), Term: 3, LastLogIndex: 2, LastLogTerm: 1}
	if check(peer.RequestPreVote("b", "b", asked, &preVote)); preVote.Granted {
		t.Fatal("raft now grants this pre-vote by itself; remove ignoreStaleLeader")
	}
	if check(peer.RequestPreVote("b", "b", ignoreStaleLeader(b, own, asked).(*raft.RequestPreVoteRequest), &preVote)); !preVote.Granted {
		t.Error("pre-vote refused")
	}
	var vote raft.RequestVoteResponse
	request := &raft.RequestVoteRequest{RPCHeader: from("c"), Term: 3, LastLogIndex: 2, LastLogTerm: 1}
	if check(peer.RequestVote("b", "b", ignoreStaleLeader(b, own, request).(*raft.RequestVoteRequest), &vote)); !vote.Granted {
		t.Error("vote refused")
	}

	check(peer.AppendEntries("b", "b", &raft.AppendEntriesRequest{RPCHeader: from("c"), Term: 3}, new(raft.AppendEntriesResponse)))
	rival := &raft.RequestVoteRequest{RPCHeader: from("a"), Term: 4, LastLogIndex: 2, LastLogTerm: 1}
	if check(peer.RequestVote("b", "b", ignoreStaleLeader(b, own, rival).(*raft.RequestVoteRequest), &vote)); vote.Granted {
		t.Error("a follower voted against its leader")
	}
}
