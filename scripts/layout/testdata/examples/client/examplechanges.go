package examples

import (
	"context"
	"fmt"
	"log"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// nextIndex is where a watch resumes. A program stores it on disk, and starts with 0.
var nextIndex uint64

// Wait for the next offer to you. An offer from the past may have ended, so read its item before you accept.
func ExampleClient_WatchMine() {
	for entry, err := range jeweler.WatchMine(context.Background(), nextIndex) {
		if err != nil {
			log.Fatal(err)
		}
		nextIndex = entry.Index + 1
		offer, isOffer := entry.Event.Body.(*custodyv1.Offer)
		if isOffer && ledger.PartyID(offer.To) == jeweler.Party() {
			fmt.Println(entry.Event.Party, "offers item", ledger.ItemID(offer.Item.Item))
			break // leave this out to go on watching
		}
	}
}

// List the offers that wait for your answer.
func ExampleClient_ListItems() {
	me := jeweler.Party()
	for view, err := range jeweler.ListItems(context.Background(), client.ItemQuery{OfferedTo: &me}, client.Linearizable) {
		if err != nil {
			log.Fatal(err)
		}
		for _, offer := range view.OpenOffers {
			if ledger.PartyID(offer.To) == me && !offer.Expired && !offer.Declined {
				fmt.Println(ledger.PartyID(offer.From), "offers item", ledger.ItemID(view.Item))
			}
		}
	}
}

// Correct the color grade of a loose stone that you bought.
func ExampleAuthor_Restate() {
	ctx := context.Background()
	view := must(jeweler.GetItem(ctx, stoneID, client.Linearizable)).Item
	// A restatement describes the goods in full, so start from the record. A view has no Registration if the item
	// was made from other goods, or if confidential trade hides it. In those cases, describe the goods yourself.
	goods := proto.CloneOf(view.Registration)
	goods.Description.Colour = "H"
	event := must(jeweler.Restate(client.RefOf(view), client.Restatement{Goods: goods}))
	must(jeweler.Append(ctx, event))
}

// Take back a restatement that was a mistake.
func ExampleAuthor_UndoRestatement() {
	ctx := context.Background()
	view := must(jeweler.GetItem(ctx, stoneID, client.Linearizable)).Item
	if view.Undoable {
		must(jeweler.Append(ctx, must(jeweler.UndoRestatement(client.RefOf(view)))))
	}
}
