package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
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

func TestExamplesFindEachOfferOnce(t *testing.T) {
	startExamples(t, ledgertest.OnVersion5)
	nextIndex = 0
	ExampleAuthor_Register()
	ExampleAuthor_Offer()
	want := fmt.Sprintln(wholesaler.Party(), "offers item", stoneID)
	if listed, watched := printed(t, ExampleClient_ListItems), printed(t, ExampleClient_WatchMine); listed != want || watched != want {
		t.Errorf("listed %q and watched %q, want %q", listed, watched, want)
	}
	ExampleAuthor_Accept()
	if listed := printed(t, ExampleClient_ListItems); listed != "" {
		t.Errorf("after the acceptance, listed %q", listed)
	}

	// A watch that resumes skips the first offer, and the jeweler's own acceptance.
	second := must(wholesaler.Register(apitest.Stone()))
	must(wholesaler.Append(t.Context(), second))
	stoneID = client.RegisteredItem(second)
	ExampleAuthor_Offer()
	want = fmt.Sprintln(wholesaler.Party(), "offers item", stoneID)
	if watched := printed(t, ExampleClient_WatchMine); watched != want {
		t.Errorf("after resuming, watched %q, want %q", watched, want)
	}

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var last error
	for _, last = range jeweler.WatchMine(ctx, nextIndex) {
	}
	if !errors.Is(last, context.Canceled) {
		t.Errorf("a canceled watch ended with %v", last)
	}
}

func TestExamplesRestateAndUndo(t *testing.T) {
	startExamples(t, ledgertest.OnVersion5)
	ExampleAuthor_Register()
	ExampleAuthor_Offer()
	ExampleAuthor_Accept()
	for _, step := range []struct {
		example func()
		color   string
	}{{ExampleAuthor_Restate, "H"}, {ExampleAuthor_UndoRestatement, "G"}} {
		step.example()
		view := must(jeweler.GetItem(t.Context(), stoneID, client.Linearizable)).Item
		if got := view.Registration.Description; got.Colour != step.color || got.Clarity != "VS1" {
			t.Errorf("the stone is %v, want the color %s and its old clarity", got, step.color)
		}
	}
}
