package meter

import (
	"context"

	"golang.org/x/sync/errgroup"
)

// callsMax is the number of items that are asked for at a time.
const callsMax = 8

// Each calls do for each index, and shows the progress as what.
func Each(ctx context.Context, what string, count int, do func(context.Context, int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(callsMax)
	step := Begin(ctx, what, count)
	defer step.End()
	for i := range count {
		group.Go(func() error {
			defer step.Add(1)
			return do(ctx, i)
		})
	}
	return group.Wait()
}
