package client_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// Registers a stone, sends it and verifies the receipt: GENESIS KEY BUYER STOCK-NUMBER CARATS
func Example() {
	dealer := must(client.Open(os.Args[1], os.Args[2]))
	defer dealer.Close()
	sale := client.Sale(must(ledger.ParsePartyID(os.Args[3])))
	stone := must(dealer.Register(must(dealer.NaturalDiamond(os.Args[4], os.Args[5]))))
	must(dealer.Append(context.Background(), stone))
	offer := must(dealer.Offer(client.RegisteredRef(stone), sale))
	proof := must(dealer.Record(context.Background(), offer)) // verified against the genesis
	fmt.Println("item", client.RegisteredItem(stone), "is sent: entry", proof.Index, "is final")
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
