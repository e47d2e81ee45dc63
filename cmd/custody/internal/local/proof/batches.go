package proof

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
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
// An item that nodes refuse is omitted, and does not stop the others.
func Batches[T any](
	ctx context.Context, c *client.Client, ids []ledger.ItemID, keep func([]byte, *bundle.Report, []ledger.ItemID) (T, error),
) ([]T, []Omission, error) {
	chunks := slices.Collect(slices.Chunk(ids, proofItemsMax))
	kept := make([][]T, len(chunks))
	omitted := make([][]Omission, len(chunks))
	step := meter.Begin(ctx, "Checking the records of the goods", len(ids))
	defer step.End()
	fetchers, ctx := errgroup.WithContext(ctx)
	fetchers.SetLimit(fetchersCount)
	for i, chunk := range chunks {
		fetchers.Go(func() error {
			f := fetcher{client: c, found: func(file []byte, proved *bundle.Report, ids []ledger.ItemID) error {
				result, err := keep(file, proved, ids)
				if err == nil {
					kept[i] = append(kept[i], result)
					step.Add(len(ids))
				}
				return err
			}}
			err := f.chunk(ctx, chunk)
			omitted[i] = f.omitted
			return err
		})
	}
	if err := fetchers.Wait(); err != nil {
		return nil, nil, err
	}
	return slices.Concat(kept...), slices.Concat(omitted...), nil
}

// EachItem is Batches for a caller that wants each item in a graph with its advisories.
func EachItem(ctx context.Context, c *client.Client, ids []ledger.ItemID, keep func(*provenance.Item) error) ([]Omission, error) {
	_, omitted, err := Batches(ctx, c, ids, func(_ []byte, proved *bundle.Report, ids []ledger.ItemID) (none struct{}, err error) {
		lists, err := FetchAdvisories(ctx, c, proved)
		if err != nil {
			return none, err
		}
		g, err := provenance.OfBundleAdvised(proved, lists, ids...)
		for i := 0; err == nil && i < len(ids); i++ {
			err = keep(g.Item(ids[i]))
		}
		return none, err
	})
	return omitted, err
}

// fetcher fetches one chunk of items.
type fetcher struct {
	client  *client.Client
	found   func(file []byte, proved *bundle.Report, ids []ledger.ItemID) error
	omitted []Omission
}

func (f *fetcher) chunk(ctx context.Context, ids []ledger.ItemID) error {
	file, proved, err := f.client.Bundle(ctx, ids...)
	if err != nil {
		return f.isolate(ctx, ids, err)
	}
	g, err := provenance.OfBundle(proved, ids...)
	if err != nil {
		return err
	}
	if len(provenance.Upstream(g.Subjects...)) == len(ids) {
		return f.isolate(ctx, ids, f.found(file, proved, ids))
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
			if err := f.group(ctx, group, all); err != nil {
				return err
			}
			rest = rest[len(group):]
		}
	}
	return nil
}

// ownerOf returns, for a set stone, the owner of its piece.
func ownerOf(item *provenance.Item) rules.Holder { return item.Outermost().Owner() }

// isolate halves refused or unfit items until it finds those at fault. It returns any other err, nil included.
func (f *fetcher) isolate(ctx context.Context, ids []ledger.ItemID, err error) error {
	if _, unfit := errors.AsType[Unfit](err); !unfit && !refusesItem(err) {
		return err
	}
	if len(ids) == 1 {
		f.omitted = append(f.omitted, Omission{ids[0], nameOwners(ctx, f.client, ids, err)})
		return nil
	}
	if err := f.chunk(ctx, ids[:len(ids)/2]); err != nil {
		return err
	}
	return f.chunk(ctx, ids[len(ids)/2:])
}

// fitting returns the first items, at least one, that fit a bundle together with their subjects.
func fitting(items []*provenance.Item) (group, all []ledger.ItemID) {
	for _, item := range items {
		more := slices.Clone(all)
		for _, up := range subjectsFor(item) {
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

// subjectsFor returns an item with all that is upstream of it. If that fits no bundle, it leaves out the mere steps,
// so that the goods of a large lot share bundles. The item's advisories cover bad news about those steps.
func subjectsFor(item *provenance.Item) []*provenance.Item {
	upstream := provenance.Upstream(item)
	if len(upstream) <= proofItemsMax {
		return upstream
	}
	return slices.DeleteFunc(upstream, func(up *provenance.Item) bool { return up != item && priority(up) == 0 })
}

func (f *fetcher) group(ctx context.Context, group, all []ledger.ItemID) error {
	if len(all) <= proofItemsMax {
		file, proved, err := f.client.Bundle(ctx, all...)
		if err == nil {
			return f.isolate(ctx, group, f.found(file, proved, group))
		}
		if len(group) > 1 || !refusesItem(err) {
			return f.isolate(ctx, group, err)
		}
	}
	with, err := UpstreamBundle(ctx, f.client, group)
	if err != nil {
		return f.isolate(ctx, group, err)
	}
	return f.isolate(ctx, group, f.found(with.File, with.Report, group))
}
