package main

import (
	"bytes"
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// buy accepts the seller's open offers. With follow, it does so again whenever the dealer's goods or offers change.
// The dealer refuses to accept goods with a stop, such as a recall or a ban on their import.
func buy(ctx context.Context, dealer *client.Dealer, box *outbox, seller ledger.PartyID, follow bool) error {
	var next uint64
	err := retry(ctx, func() error {
		status, err := dealer.Status(ctx)
		next = status.GetSize()
		return err
	})
	if err != nil {
		return err
	}
	for {
		items, err := listOffered(ctx, dealer)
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
		err = retry(ctx, func() (err error) {
			next, err = awaitChanges(ctx, dealer, next)
			return err
		})
		if err != nil {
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
			_, err := box.record(ctx, name, func(author *client.Author) (ledger.SignedEvent, error) {
				return author.Accept(ref, ledger.EventID(offer.EventId), seller)
			})
			return err
		}
	}
	return nil
}

// listOffered returns the items that are offered to the dealer.
func listOffered(ctx context.Context, dealer *client.Dealer) (items []*custodyv1.ItemView, err error) {
	buyer := dealer.Party()
	err = retry(ctx, func() error {
		items = nil
		for item, err := range dealer.ListItems(ctx, client.ItemQuery{OfferedTo: &buyer}, client.Linearizable) {
			if err != nil {
				return err
			}
			items = append(items, item)
		}
		return nil
	})
	return items, err
}

// awaitChanges waits until goods have changed from an index on, reports those with bad news, and returns the next index.
func awaitChanges(ctx context.Context, dealer *client.Dealer, from uint64) (next uint64, err error) {
	for changes, err := range dealer.WatchChanges(ctx, from) {
		if err != nil {
			return from, err
		}
		summaries, err := dealer.Summaries(ctx, changes.Items...)
		if err != nil {
			return from, err
		}
		for item, signed := range summaries {
			for _, concern := range signed.Body.Concerns.Adverse() {
				fmt.Printf("item %s has a %s: %s\n", item, concern.Rank, concern.Code)
			}
		}
		return changes.Next, nil
	}
	return from, ctx.Err()
}
