package api

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
)

// sightOf says what the caller sees of an item. Of one that does not exist nobody sees
// anything.
func sightOf(ctx context.Context, snapshot *store.Snapshot, item ledger.ItemID) (access.Sight, error) {
	c := callerOf(ctx)
	if c.kind == access.Reader {
		if _, ok := snapshot.Item(item); !ok {
			return access.Sight{}, snapshot.Err()
		}
		return access.Decide(c.kind, access.Items), nil
	}
	ancestors, _ := ctx.Value(ancestorsKey{}).(map[ledger.ItemID]access.Standing)
	if standing, ok := ancestors[item]; ok {
		return sightOfParty(snapshot, c, item, standing)
	}
	return sightOfParty(snapshot, c, item)
}

type ancestorsKey struct{}

// withAncestors lets sightOf show those items of a request that the caller's other items in it were made of.
func withAncestors(ctx context.Context, snapshot *store.Snapshot, items []ledger.ItemID) (context.Context, error) {
	c := callerOf(ctx)
	if c.kind != access.Member || len(items) < 2 {
		return ctx, nil
	}
	ancestors, err := access.Ancestors(c.cache.Past(snapshot), c.party, items)
	return context.WithValue(ctx, ancestorsKey{}, ancestors), retryIfFilling(err)
}

func sightOfParty(snapshot *store.Snapshot, c caller, item ledger.ItemID, more ...access.Standing) (access.Sight, error) {
	standings, err := access.Standings(c.cache.Past(snapshot), c.party, item)
	if err == nil {
		err = snapshot.Err()
	}
	if err != nil {
		return access.Sight{}, retryIfFilling(err)
	}
	return access.Decide(c.kind, access.Items, append(standings, more...)...), nil
}

// retryIfFilling turns store.ErrFilling into a fault that clients retry, and returns any other error unchanged.
func retryIfFilling(err error) error {
	if !errors.Is(err, store.ErrFilling) {
		return err
	}
	return &fault{
		code: codes.Unavailable, reason: contract.ReasonCatchingUp, retry: retryCatchUp,
		message: "the node is still finding out who had what before it was upgraded; ask another node, or try again",
	}
}

// mayProve refuses a caller who may not have the whole history of an item that it sees.
func mayProve(sight access.Sight) *fault {
	if sight.History > 0 {
		return nil
	}
	return &fault{
		code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, field: "items",
		message: "the history and its proof are for whoever owns the item, owned it, or is offered it for sale; ask the owner for a bundle",
	}
}

// seen is an item as a caller sees it.
type seen struct {
	rules.Item
	matter rules.Matter
	until  uint64 // index of the entry by which the caller lost it; 0: it is as of now
}

// seenItem gives an item within a sight of which there is any.
func (s *ledgerService) seenItem(snapshot *store.Snapshot, item rules.Item, sight access.Sight) (seen, error) {
	if item.LastIndex <= sight.State {
		matter, ok := snapshot.Matter(item.ID)
		if !ok {
			if err := snapshot.Err(); err != nil {
				return seen{}, err
			}
			return seen{}, damaged(item.Registered, errors.New("the item has no matter"))
		}
		now := seen{Item: item, matter: matter}
		if sight.State != access.Now {
			now.until = sight.State
		}
		return now, nil
	}
	last, err := lastUpTo(snapshot, item, sight.State)
	if err != nil {
		return seen{}, err
	}
	governance, err := snapshot.GovernanceEntries(last)
	if err != nil {
		return seen{}, err
	}
	then, matter, err := bundle.ReplayUnder(governance, snapshot.Entry, s.config.Genesis, s.config.Ledger, item.ID, last)
	if err != nil {
		return seen{}, fmt.Errorf("api: item %s as of entry %d: %w", item.ID, last, err)
	}
	return seen{then, matter, sight.State}, nil
}

// lastUpTo gives the last entry on an item up to an index. That is nearly always the
// entry at the index; for what was set in a piece, the piece's entry is there.
func lastUpTo(snapshot *store.Snapshot, item rules.Item, index uint64) (uint64, error) {
	last := item.Registered
	err := snapshot.ItemEntries(item.ID, index, func(found uint64, _ []byte) (bool, error) {
		if found == index {
			last = found
		}
		return false, nil
	})
	if err != nil || last == index {
		return last, err
	}
	err = snapshot.ItemEntries(item.ID, 0, func(found uint64, _ []byte) (bool, error) {
		if found <= index {
			last = found
		}
		return found <= index, nil
	})
	return last, err
}

// takesPartIn tells whether an event is the caller's own, or names it.
func (c caller) takesPartIn(event *ledger.Event) bool {
	return slices.Contains(event.Parties(), c.party) || event.Subject() == c.party
}

// eventOf decodes the event of an entry; nil for one that holds none.
func eventOf(index uint64, raw []byte) (*ledger.Event, error) {
	entry, err := ledger.DecodeEntry(raw)
	if err != nil {
		return nil, damaged(index, err)
	}
	if entry.Kind != ledger.KindEvent && entry.Kind != ledger.KindGovernance {
		return nil, nil
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
	if rejection != nil {
		return nil, damaged(index, rejection)
	}
	return event, nil
}
