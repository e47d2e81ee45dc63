package api

import (
	"net"
	"testing"

	"google.golang.org/grpc/peer"

	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/contract/login"
)

// A member who shows a login to a node with open reads is a reader there. Holding its stream
// against the login would find a member, and end the stream at the next check.
func TestOpenReadsKeepNoSession(t *testing.T) {
	ctx := peer.NewContext(t.Context(), &peer.Peer{Addr: &net.TCPAddr{}, AuthInfo: &connection{claim: &login.Claim{}}})
	for open, want := range map[bool]int{true: 0, false: 1} {
		s := sessions{guard: &guard{config: Config{OpenReads: open}.withDefaults()}, open: map[*session]struct{}{}}
		s.enter(ctx, caller{kind: access.Reader}, nil)
		if got := len(s.all()); got != want {
			t.Errorf("open reads %t: %d sessions, expected %d", open, got, want)
		}
	}
}
