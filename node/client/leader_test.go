package client

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestLeaderThatDoesNotAnswer: writes do not wait again and again for a leader that
// other nodes reach and this client does not.
func TestLeaderThatDoesNotAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLeader()
		if l.index(2) != 2 || !l.named(1) || l.index(2) != 1 {
			t.Fatal("writes do not begin at the node that was named")
		}
		l.failed(0, false)
		if l.index(2) != 1 {
			t.Error("another node's failure made the leader forgotten")
		}
		l.failed(1, true)
		if l.index(2) != 2 || !l.named(1) {
			t.Error("a node that answered is not taken for the leader again")
		}
		l.failed(1, false)
		if l.named(1) || l.index(2) != 2 {
			t.Error("writes begin at a node that has just given no answer")
		}
		time.Sleep(leaderSilence)
		if !l.named(1) {
			t.Error("the node is not tried again after its silence")
		}
		l.failed(1, false)
		if !l.named(0) || !l.named(1) {
			t.Error("a new leader does not end the old one's silence")
		}
	})
}

// naming is a node that names a leader, or nobody, or gives no answer.
type naming struct {
	custodyv1.LedgerServiceClient
	leader string
	silent bool
}

func (n *naming) GetStatus(context.Context, *custodyv1.GetStatusRequest, ...grpc.CallOption) (*custodyv1.GetStatusResponse, error) {
	if n.silent {
		return nil, status.Error(codes.Unavailable, "no")
	}
	return &custodyv1.GetStatusResponse{LeaderNodeId: n.leader}, nil
}

// TestLeaderIsNotBelievedForEver: a former leader that goes on taking writes keeps its
// clients no longer than until their own node is asked again.
func TestLeaderIsNotBelievedForEver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		own := &naming{leader: "b"}
		c := &Client{toLeader: true, leader: newLeader()}
		c.reach([]address{{node: "a"}, {node: "b"}, {node: "c"}})
		conn, err := grpc.NewClient("passthrough:///a", grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		c.places.all()[0].open = []*node{{ledger: own, conn: conn, users: 1}}
		begins := func(want int, when string) {
			t.Helper()
			if at := c.begin(t.Context(), recording); at != want {
				t.Errorf("%s: a write begins at node %d, want %d", when, at, want)
			}
		}
		begins(0, "nobody is named")
		c.hearLeader("b")
		own.leader = "c"
		begins(1, "b is named")
		time.Sleep(leaderBelieved)
		begins(2, "a minute later c leads")
		own.silent = true
		time.Sleep(leaderBelieved)
		begins(2, "the own node gives no answer")
		own.silent, own.leader = false, ""
		begins(2, "c was not doubted for a minute")
		time.Sleep(leaderBelieved)
		begins(0, "the own node names nobody")
		if at := c.begin(t.Context(), entrusting); at != 0 {
			t.Errorf("a promise is asked of node %d", at)
		}
	})
}
