// A wholesaler's service, which may be killed at any moment. It registers the stones in stock.txt, sells one and then
// 20 more, and accepts a supplier's offers of goods without bad news. Its arguments are GENESIS KEY BUYER SUPPLIER.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func main() {
	ctx, dealer := context.Background(), must(client.Open(os.Args[1], os.Args[2]))
	buyer, supplier := must(ledger.ParsePartyID(os.Args[3])), must(ledger.ParsePartyID(os.Args[4]))
	outbox := must(dealer.OpenOutbox(ctx, "outbox", client.OutboxOptions{}))
	var stones []client.Recorded
	for _, line := range strings.Fields(string(must(os.ReadFile("stock.txt")))) {
		number, carats, _ := strings.Cut(line, ",")
		goods := must(dealer.NaturalDiamond(number, carats))
		goods.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
		register := func(author *client.Author) (ledger.SignedEvent, error) { return author.Register(goods) }
		stones = append(stones, must(outbox.Record(ctx, "register-"+number, register)))
	}
	sell := func(author *client.Author, stone client.Recorded) (ledger.SignedEvent, error) {
		return author.Offer(client.RegisteredRef(stone.Event), client.Sale(buyer))
	}
	must(outbox.RecordGroup(ctx, "invoice-1", stones[:1], sell))
	must(outbox.RecordGroup(ctx, "invoice-2", stones[1:21], sell))
	for item, err := range dealer.ListItems(ctx, client.ItemQuery{OfferedTo: new(dealer.Party())}, client.Linearizable) {
		for _, offer := range must(item, err).OpenOffers {
			isSale := ledger.PartyID(offer.From) == supplier && offer.Mode == custodyv1.Mode_MODE_SALE && offer.Part == nil
			if id := ledger.EventID(offer.EventId); isSale && !offer.Expired && !offer.Declined && item.News.GetCodes() == nil {
				accept := func(a *client.Author) (ledger.SignedEvent, error) { return a.Accept(client.RefOf(item), id, supplier) }
				must(outbox.Record(ctx, "accept-"+id.String(), accept))
			}
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
