package proof

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/meter"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
)

// fetchersCount is the number of bundles that are fetched at a time.
const fetchersCount = 4

// Batches fetches any number of items in as few bundles as nodes allow, each with what is upstream
// of its items as UpstreamBundle has it. It calls keep concurrently for each verified bundle, with
// those of ids that the bundle is for, and returns the results in a fixed order.
func Batches[T any](ctx context.Context, c *client.Client, ids []ledger.ItemID, keep func([]byte, *bundle.Report, []ledger.ItemID) (T, error)) ([]T, error) {
	chunks := slices.Collect(slices.Chunk(ids, proofItemsMax))
	kept := make([][]T, len(chunks))
	step := meter.Begin(ctx, "Checking the records of the goods", len(ids))
	defer step.End()
	fetchers, ctx := errgroup.WithContext(ctx)
	fetchers.SetLimit(fetchersCount)
	for i, chunk := range chunks {
		fetchers.Go(func() error {
			return fetchChunk(ctx, c, chunk, func(file []byte, proved *bundle.Report, ids []ledger.ItemID) error {
				result, err := keep(file, proved, ids)
				kept[i] = append(kept[i], result)
				step.Add(len(ids))
				return err
			})
		})
	}
	if err := fetchers.Wait(); err != nil {
		return nil, err
	}
	return slices.Concat(kept...), nil
}

type foundFunc func(file []byte, proved *bundle.Report, ids []ledger.ItemID) error

var errTooLarge = &client.Refused{Reason: ledger.TooLarge}

func fetchChunk(ctx context.Context, c *client.Client, ids []ledger.ItemID, found foundFunc) error {
	file, proved, err := ItemBundle(ctx, c, ids...)
	if errors.Is(err, errTooLarge) && len(ids) > 1 {
		return fetchHalves(ctx, c, ids, found)
	}
	if err != nil {
		return err
	}
	g, err := provenance.OfBundle(proved, ids...)
	if err != nil {
		return err
	}
	if len(provenance.Upstream(g.Subjects...)) == len(ids) {
		return found(file, proved, ids)
	}
	// One subject that belongs to somebody else deprives a whole bundle of its statements.
	var own, mixed []*provenance.Item
	for _, item := range g.Subjects {
		if slices.ContainsFunc(provenance.Upstream(item), func(up *provenance.Item) bool { return !ownerOf(up).Equal(ownerOf(item)) }) {
			mixed = append(mixed, item)
		} else {
			own = append(own, item)
		}
	}
	for _, rest := range [][]*provenance.Item{own, mixed} {
		for len(rest) > 0 {
			group, all := fitting(rest)
			if err := fetchGroup(ctx, c, group, all, found); err != nil {
				return err
			}
			rest = rest[len(group):]
		}
	}
	return nil
}

// ownerOf returns, for a set stone, the owner of its piece.
func ownerOf(item *provenance.Item) rules.Holder { return item.Outermost().Owner() }

func fetchHalves(ctx context.Context, c *client.Client, ids []ledger.ItemID, found foundFunc) error {
	if err := fetchChunk(ctx, c, ids[:len(ids)/2], found); err != nil {
		return err
	}
	return fetchChunk(ctx, c, ids[len(ids)/2:], found)
}

// fitting returns the first items, at least one, that fit a bundle together with all that is upstream of them.
func fitting(items []*provenance.Item) (group, all []ledger.ItemID) {
	for _, item := range items {
		more := slices.Clone(all)
		for _, up := range provenance.Upstream(item) {
			if !slices.Contains(all, up.ID) {
				more = append(more, up.ID)
			}
		}
		if len(more) > proofItemsMax && len(group) > 0 {
			break
		}
		group, all = append(group, item.ID), more
	}
	return group, all
}

func fetchGroup(ctx context.Context, c *client.Client, group, all []ledger.ItemID, found foundFunc) error {
	if len(all) <= proofItemsMax {
		file, proved, err := c.Bundle(ctx, all...)
		switch {
		case err == nil:
			return found(file, proved, group)
		case !errors.Is(err, errTooLarge):
			return err
		case len(group) > 1:
			return fetchHalves(ctx, c, group, found)
		}
	}
	with, err := UpstreamBundle(ctx, c, group)
	if err != nil {
		return err
	}
	return found(with.File, with.Report, group)
}
