package api

import (
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
)

// A time from secondsFrom to below secondsBelow is in early 1970 if it counts milliseconds, and after 2001 if it counts seconds.
const (
	secondsFrom  = 1_000_000_000
	secondsBelow = 10_000_000_000
)

// refuseSeconds refuses a new event whose time was evidently given in seconds, because its entry would be dated 1970
// for good. This is no rule of the ledger, so the repeat of a recorded event still gets its receipt.
func (s *ledgerService) refuseSeconds(ctx context.Context, events []*ledger.Event) *fault {
	for at, event := range events {
		if event.OccurredAt < secondsFrom || event.OccurredAt >= secondsBelow {
			continue
		}
		snapshot, err := reader{s.backend}.read(ctx, nil)
		isRecorded := false
		if err == nil {
			err = closing(snapshot, func() error {
				_, isRecorded = snapshot.EventIndex(event.ID)
				return snapshot.Err()
			})
		}
		if err != nil {
			f, _ := infrastructureFault(err, false)
			return f
		}
		if !isRecorded {
			f := invalid(ledger.InvalidField, "occurred_at_ms", fmt.Sprintf(
				"%d is a time in 1970, so it was probably given in seconds; sign the event again with the time in milliseconds", event.OccurredAt))
			f.event = at
			return f
		}
	}
	return nil
}
