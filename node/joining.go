package node

import (
	"crypto/rand"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/backup"
	"github.com/custodyledger/custodyledger/node/joining"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// association gives the party that runs the node.
func (n *Node) association() ledger.PartyID {
	own, _ := n.own()
	member, _ := n.roster.State().InForce.Member(own.Association)
	return member.ID
}

// openJoining reads the invitations. A node that cannot read them does everything else.
func (n *Node) openJoining(genesis []byte, clock func() time.Time) custodyv1.JoinServiceServer {
	service, err := joining.Open(joining.Config{
		Dir: filepath.Join(n.config.DataDir, backup.RequestsFolder), Genesis: genesis, Clock: clock, Random: rand.Reader,
	})
	if err != nil {
		n.logger.Error("failed to load invitations; inviting and joining are disabled", "error", err)
		return joining.Unreadable()
	}
	return service
}
