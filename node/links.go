package node

import (
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/access"
)

// answerLink is [web.Links].
func (n *Node) answerLink(ctx context.Context, link ledger.ShareLink) (*access.Shared, error) {
	server := n.links.Load()
	if server == nil {
		return nil, errors.New("the node is starting")
	}
	return server.AnswerLink(ctx, link)
}

func (n *Node) wasRecovered() bool { return n.store.Governance().Revision().Cluster > 1 }
