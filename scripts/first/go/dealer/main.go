// Dealer is a complete program for both sides of a sale. It can be killed at any moment and started again.
// docs/developer/clients.md explains it.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const usage = `usage:
  dealer sell   GENESIS KEY OUTBOX BUYER STOCK-LIST   register the listed stones and offer them
  dealer accept GENESIS KEY OUTBOX SELLER             accept the seller's open offers
  dealer follow GENESIS KEY OUTBOX SELLER             accept them, and keep accepting new offers`

func main() {
	log.SetFlags(0)
	if err := run(context.Background(), os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, args []string) error {
	sells := len(args) == 6 && args[0] == "sell"
	buys := len(args) == 5 && (args[0] == "accept" || args[0] == "follow")
	if !sells && !buys {
		return errors.New(usage)
	}
	command, genesisPath, keyPath, folder := args[0], args[1], args[2], args[3]
	partner, err := ledger.ParsePartyID(args[4])
	if err != nil {
		return err
	}
	dealer, err := openDealer(genesisPath, keyPath)
	if err != nil {
		return err
	}
	defer dealer.Close()
	box, err := openOutbox(ctx, folder, dealer)
	if err != nil {
		return err
	}

	if sells {
		err = sell(ctx, dealer, box, partner, args[5])
	} else {
		err = buy(ctx, dealer, box, partner, command == "follow")
	}
	if err == nil && box.refusals > 0 {
		return fmt.Errorf("refused events: %d", box.refusals)
	}
	return err
}

// openDealer is client.Open with shorter timeouts. The dealer logs in by itself when it first reads.
func openDealer(genesisPath, keyPath string) (*client.Dealer, error) {
	genesis, err := os.ReadFile(genesisPath)
	if err != nil {
		return nil, err
	}
	file, err := keyfile.Read(keyPath)
	if err != nil {
		return nil, err
	}
	passphrase, err := keyfile.Passphrase("", keyfile.TerminalPrompt)
	if err != nil {
		return nil, err
	}
	key, err := file.Open(passphrase)
	if err != nil {
		return nil, err
	}
	return client.NewDealer(client.Config{Genesis: genesis, AttemptTimeout: 3 * time.Second, Patience: 7 * time.Second}, key)
}
