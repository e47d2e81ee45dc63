// Package client talks to the nodes of one custody ledger. A whole program:
//
//	// Registers a stone, sends it and verifies the receipt: GENESIS KEY BUYER STOCK-NUMBER CARATS
//	package main
//
//	import (
//		"context"
//		"fmt"
//		"log"
//		"os"
//
//		"github.com/custodyledger/custodyledger/ledger"
//		"github.com/custodyledger/custodyledger/node/client"
//	)
//
//	func main() {
//		dealer := must(client.Open(os.Args[1], os.Args[2]))
//		defer dealer.Close()
//		sale := client.Sale(must(ledger.ParsePartyID(os.Args[3])))
//		stone := must(dealer.Register(must(dealer.NaturalDiamond(os.Args[4], os.Args[5]))))
//		must(dealer.Append(context.Background(), stone))
//		offer := must(dealer.Offer(client.RegisteredRef(stone), sale))
//		proof := must(dealer.Record(context.Background(), offer)) // verified against the genesis
//		fmt.Println("item", client.RegisteredItem(stone), "is sent: entry", proof.Index, "is final")
//	}
//
//	func must[T any](value T, err error) T {
//		if err != nil {
//			log.Fatal(err)
//		}
//		return value
//	}
//
// [StockReference] and [Carats] compute as 'custody import' does. [RefOf] and [PartyOf] lead
// from an item's view to the next event, and [CheckEvent] checks one without a node.
// scripts/first has this program in TypeScript and Python too.
//
// # Connecting
//
// A [Client] starts from the genesis file and nothing else: it names the nodes,
// their addresses and the TLS keys they must show, so that no certificate
// authority and no first contact has to be trusted. Calls go to any node, move
// on to the next one when it cannot answer, and check what comes back: a
// receipt must name the event that was sent, an entry must decode, carry
// signatures that hold and stand in its chain, a proof must lead to its root.
// The first address that answers is asked, and it alone learns who is calling, where
// [Config].Login says so.
// What a node says about current state (the holder of an item, a party's keys)
// is its own word until statements of several associations exist.
//
// # Writing
//
// A write has three ends: a receipt, [Refused] (nothing was recorded), or one
// of [Unreachable] (nothing was sent anywhere that could have recorded it) and
// [OutcomeUnknown]. The last is not a failure: [Client.Receipt] settles it, and
// sending the same event again is always safe, because an event is recorded
// once whatever the number of tries. [Client.Append] and [Stream] do so by
// themselves until their time is up.
//
// An [Author] builds and signs events; no node and no network is involved.
package client
