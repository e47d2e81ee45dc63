package client_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Registers a stone, offers it to a buyer, and verifies the receipt.
func Example() {
	if len(os.Args) != 6 {
		log.Fatal("expected the arguments GENESIS KEY BUYER STOCK-NUMBER CARATS")
	}
	seller := must(client.Open(os.Args[1], os.Args[2]))
	defer seller.Close()
	sale := client.Sale(must(ledger.ParsePartyID(os.Args[3])))
	diamond := must(seller.NaturalDiamond(os.Args[4], os.Args[5]))
	diamond.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER // how the stone came to you

	stone := must(seller.Register(diamond))          // signs on this computer
	must(seller.Append(context.Background(), stone)) // returns when a majority has stored it
	offer := must(seller.Offer(client.RegisteredRef(stone), sale))
	proof := must(seller.Record(context.Background(), offer)) // also verifies the nodes' signatures
	fmt.Println("item", client.RegisteredItem(stone), "is sent: entry", proof.Index, "is final")
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
