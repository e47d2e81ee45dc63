package demo

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// audit has the program custody verify every node from the first entry on.
func (p *play) audit(ctx context.Context, act *story.Act) {
	p.final = must(p.client.TreeHead(ctx, 0, client.Linearizable))
	for _, node := range p.net.Nodes() {
		output := p.asAuditor(ctx, "audit", "--node", node.Member.Node+"="+node.ClientAddress)
		act.Details = append(act.Details, story.Detail{Output: output})
	}
	p.countTransfers(ctx)
	act.Sentence = fmt.Sprintf("An auditor with its own key and the genesis file reads all %s entries of every node, checks every signature, rule, link and hash again, and finds nothing wrong.", story.Count(p.final.Size))
}

// countTransfers counts the offers that were accepted.
func (p *play) countTransfers(ctx context.Context) {
	for _, b := range entriesOf(ctx, p.client, p.final.Size) {
		var event custodyv1.Event
		check(proto.Unmarshal(must(ledger.DecodeEntry(b)).Signed.Event, &event))
		if event.GetAccept() != nil {
			p.transfers++
		}
	}
}
