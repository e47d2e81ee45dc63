package main

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// sell registers and offers each stone of a list, whose lines have a stock number, a comma and a weight in carats.
func sell(ctx context.Context, dealer *client.Dealer, box *outbox, buyer ledger.PartyID, listPath string) error {
	list, err := os.ReadFile(listPath)
	if err != nil {
		return err
	}
	for line := range strings.Lines(string(list)) {
		if strings.TrimSpace(line) == "" {
			continue
		}
		number, carats, hasComma := strings.Cut(line, ",")
		if !hasComma {
			return fmt.Errorf("%s: expected a line such as A-17,1.01, got %q", listPath, line)
		}
		err := sellStone(ctx, dealer, box, buyer, strings.TrimSpace(number), strings.TrimSpace(carats))
		if err := box.skipRefusal(err); err != nil {
			return err
		}
	}
	return nil
}

func sellStone(ctx context.Context, dealer *client.Dealer, box *outbox, buyer ledger.PartyID, number, carats string) error {
	goods, err := dealer.NaturalDiamond(number, carats)
	if err != nil {
		return fmt.Errorf("stone %q: %w", number, err)
	}
	goods.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER // how the stone came to you
	// A step's name has all of its values. With another weight or buyer it is a new step, which the ledger judges.
	stone, err := box.record(ctx, fmt.Sprintf("register-%s-%sct", number, carats), func(author *client.Author) (ledger.SignedEvent, error) {
		return author.Register(goods)
	})
	if err != nil {
		return err
	}
	_, err = box.record(ctx, fmt.Sprintf("offer-%s-to-%s", number, buyer), func(author *client.Author) (ledger.SignedEvent, error) {
		return author.Offer(client.RegisteredRef(stone.Event), client.Sale(buyer))
	})
	return err
}
