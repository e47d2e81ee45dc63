package proof

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// Omission is an item of a selection whose record could not be fetched.
type Omission struct {
	Item ledger.ItemID
	Err  error // nil if the item was not asked for, because it is known to have ended
}

// Unfit is an error of the function that Batches calls, if some of a bundle's items are at fault.
// Batches finds and omits them.
type Unfit struct{ Err error }

func (u Unfit) Error() string { return u.Err.Error() }
func (u Unfit) Unwrap() error { return u.Err }

// refusesItem reports whether a node refused a bundle because of its items, so that one of other items may succeed.
func refusesItem(err error) bool {
	refused, ok := errors.AsType[*client.Refused](err)
	return IsConfidential(err) ||
		ok && slices.Contains([]ledger.Reason{ledger.TooLarge, client.ReasonNotFound, client.ReasonNotPermitted}, refused.Reason)
}

// Select calls fetch with ids. If a node refuses some of them, it calls fetch again with the others.
func Select(ctx context.Context, c *client.Client, ids []ledger.ItemID, fetch func([]ledger.ItemID) error) ([]Omission, error) {
	refusal := fetch(ids)
	if !refusesItem(refusal) || len(ids) < 2 || len(ids) > proofItemsMax {
		return nil, refusal
	}
	var rest []ledger.ItemID
	var omitted []Omission
	for _, id := range ids {
		switch _, _, err := ItemBundle(ctx, c, id); {
		case err == nil:
			rest = append(rest, id)
		case refusesItem(err):
			omitted = append(omitted, Omission{id, err})
		default:
			return nil, err
		}
	}
	if len(rest) == 0 || len(omitted) == 0 {
		return nil, refusal
	}
	return omitted, fetch(rest)
}

// SplitConfidential explains the refusal of a bundle of items. It returns the items whose entries would show other
// businesses' trade, and the rest.
func SplitConfidential(ctx context.Context, c *client.Client, ids []ledger.ItemID, refusal error) (confidential, rest []ledger.ItemID) {
	if !refusesItem(refusal) || len(ids) > proofItemsMax {
		return nil, ids
	}
	for _, id := range ids {
		if len(ids) > 1 {
			_, _, refusal = c.Bundle(ctx, id)
		}
		if IsConfidential(refusal) {
			confidential = append(confidential, id)
		} else {
			rest = append(rest, id)
		}
	}
	return confidential, rest
}
