package cli

import (
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/node/client"
)

// keepPromises saves what nodes promised about a write whose outcome is unknown. Without
// that, a leader could drop the write and leave no trace.
func (a *App) keepPromises(failure error) {
	unknown, ok := errors.AsType[*client.OutcomeUnknown](failure)
	if !ok {
		return
	}
	for _, p := range unknown.Promises {
		folder, err := a.Home()
		if err == nil {
			err = account.SavePromise(folder, unknown.Event, account.Promise{Payload: p.Payload, Signature: p.Signature})
		}
		if err != nil {
			fmt.Fprintf(a.Err, "warning: the promise of %s could not be saved: %v\n", p.Node, err)
		}
	}
}
