package demo

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Files about the stone that is sold, in the folders of those who have them.
const (
	sellerDir  = "seller"
	buyerDir   = "buyer"
	bundleFile = "stone.custody"
	policyFile = "policy.txt"
	proofFile  = "sale.tlog-proof"
)

// finality sells the stone whose history is told once more and waits until the
// sale is final. Before that, the auditor writes a file about the stone for the seller.
func (p *play) finality(ctx context.Context, act *story.Act) {
	for _, name := range []string{sellerDir, buyerDir} {
		check(os.Mkdir(p.path(name), 0o700))
	}
	stone, seller := p.stoneAndOwner(ctx, p.stones[longest].Item)
	p.seller = seller
	p.waitFinal(ctx, client.ReceiptQuery{Event: stone.Prev})
	p.asAuditor(ctx, "bundle", stone.Item.String(), "-o", sellerDir+"/"+bundleFile)
	buyer := p.dealers[shop]
	check(p.append(ctx, must(stone.Send(seller, buyer, custodyv1.Mode_MODE_SALE))))
	accept := must(buyer.Accept(stone.ItemRef, stone.Offer, seller.Party()))
	check(p.append(ctx, accept))
	committed := time.Now()
	final := p.waitFinal(ctx, client.ReceiptQuery{Event: accept.ID(), Signed: &accept})
	took := time.Since(committed)
	receipt := p.custody(ctx, 0, "receipt", accept.ID().String(), "--proof", buyerDir+"/"+proofFile, "--key", keyPath(buyer))
	act.Sentence = fmt.Sprintf("%s sells the stone to %s; the sale is final %s after it was recorded, when %s had signed one checkpoint over it.",
		p.nameOf(seller.Party()), p.nameOf(buyer.Party()), story.Seconds(took), strings.Join(p.cosigners(final), ", "))
	act.Details = []story.Detail{
		story.Text("Recorded means that two of the three nodes have it on their disks. Final means more: each of these associations re-ran every rule by itself " +
			"and signed what the whole ledger comes to. None can take that back without signing a contradiction, and a contradiction is proof against it."),
		{Output: receipt},
	}
}

// stoneAndOwner gives an item as it stands, and the dealer who has it.
func (p *play) stoneAndOwner(ctx context.Context, item ledger.ItemID) (trade.Stone, trade.Dealer) {
	response := must(p.client.GetItem(ctx, item, client.Linearizable))
	view := response.Item
	for _, dealer := range p.dealers {
		if party := dealer.Party(); string(view.Custody.GetParty()) == string(party[:]) {
			return trade.Stone{ItemRef: ledger.ItemRef{Item: item, Prev: ledger.EventID(view.Prev)}}, dealer
		}
	}
	panic(failure{fmt.Errorf("no dealer of the story holds item %s", item)})
}

// waitFinal gives the checkpoint that an event is final under, verified.
func (p *play) waitFinal(ctx context.Context, query client.ReceiptQuery) *checkpoint.Final {
	query.WaitFinal = true
	state := must(p.client.ReceiptState(ctx, query))
	if state.Proof == nil {
		failf("an event did not become final")
	}
	return state.Proof.Final
}

// cosigners names the associations that signed a checkpoint.
func (p *play) cosigners(final *checkpoint.Final) []string {
	policy := p.client.Genesis().Policy()
	var names []string
	for _, n := range policy.Nodes {
		for _, c := range final.Cosigned {
			if c.Key == policy.CosignerKey(n) {
				names = append(names, strings.TrimSuffix(n.Association, ".example.org"))
			}
		}
	}
	return names
}
