package main

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// watchTimeout keeps a node that has gone silent from hiding new offers for long.
const watchTimeout = time.Minute

// buy accepts the seller's open offers. With follow, it does so again whenever an entry concerns the dealer.
func buy(ctx context.Context, dealer *client.Dealer, box *outbox, seller ledger.PartyID, follow bool) error {
	// An acceptance that was recorded just before a crash has closed its offer, but still lacks its receipt.
	if err := box.resume(ctx); err != nil {
		return err
	}
	for {
		items, size, err := listOffered(ctx, dealer)
		if err != nil {
			return err
		}
		for _, item := range items {
			if err := box.skipRefusal(accept(ctx, dealer, box, seller, item)); err != nil {
				return err
			}
		}
		if !follow {
			return nil
		}
		if err := retry(ctx, func() error { return awaitEntry(ctx, dealer, size) }); err != nil {
			return err
		}
	}
}

// accept accepts the item if the seller offers all of it for sale. It leaves any other offer for a person to answer.
func accept(ctx context.Context, dealer *client.Dealer, box *outbox, seller ledger.PartyID, item *custodyv1.ItemView) error {
	buyer, ref := dealer.Party(), client.RefOf(item)
	for _, offer := range item.OpenOffers {
		isOurs := bytes.Equal(offer.From, seller[:]) && bytes.Equal(offer.To, buyer[:])
		isWholeSale := offer.Mode == custodyv1.Mode_MODE_SALE && offer.Part == nil
		if isOurs && isWholeSale && !offer.Expired && !offer.Declined {
			// If the item changes first, the ledger refuses this acceptance, and the next one gets a new name.
			name := fmt.Sprintf("accept-%s-%d", ref.Item, item.LastIndex)
			_, err := box.record(ctx, name, func() (ledger.SignedEvent, error) {
				return dealer.Accept(ref, ledger.EventID(offer.EventId), seller)
			})
			return err
		}
	}
	return nil
}

// listOffered returns the items that are offered to the dealer. An offer that the list lacks has an index of size or more.
func listOffered(ctx context.Context, dealer *client.Dealer) (items []*custodyv1.ItemView, size uint64, err error) {
	buyer := dealer.Party()
	err = retry(ctx, func() error {
		status, err := dealer.Status(ctx)
		if err != nil {
			return err
		}
		items, size = nil, status.Size
		for item, err := range dealer.ListItems(ctx, client.ItemQuery{OfferedTo: &buyer}, client.Linearizable) {
			if err != nil {
				return err
			}
			items = append(items, item)
		}
		return nil
	})
	return items, size, err
}

// awaitEntry returns when an entry from the index on concerns the dealer, or after watchTimeout.
func awaitEntry(ctx context.Context, dealer *client.Dealer, from uint64) error {
	ctx, cancel := context.WithTimeout(ctx, watchTimeout)
	defer cancel()
	var err error
	for _, err = range dealer.WatchMine(ctx, from) {
		break
	}
	if deadline, _ := ctx.Deadline(); !time.Now().Before(deadline) {
		return nil
	}
	return err
}
