package node

import (
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/web"
)

// answerLink is [web.Links].
func (n *Node) answerLink(ctx context.Context, link ledger.ShareLink, version uint8) ([]byte, error) {
	if host := n.memberSite(); host != "" {
		return nil, web.Moved(host)
	}
	server := n.api.Load()
	if server == nil {
		return nil, errors.New("the node is starting")
	}
	return server.AnswerLink(ctx, link, version)
}

// memberSite returns the name of another association with a node if this node is not a member, and otherwise "".
func (n *Node) memberSite() string {
	if n.config.Follow != "" || n.notMember() == "" {
		return ""
	}
	for _, member := range n.roster.State().InForce.Nodes {
		if member.Association != n.identity.Load().Part.Association.Name {
			return member.Association
		}
	}
	return ""
}

func (n *Node) wasRecovered() bool { return n.store.Governance().Revision().Cluster > 1 }
