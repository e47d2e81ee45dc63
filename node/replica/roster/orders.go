package roster

import (
	"bytes"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OrdersMax bounds the orders that a node holds and passes on.
const OrdersMax = 8

// orders set leaders aside. They travel beside the ledger, because a leader that censors
// would drop the votes.
type orders struct {
	mu   sync.RWMutex
	held []order
}

type order struct {
	*custodyv1.SetAside
	resolution []byte
}

// Hold verifies an order and keeps it until it ends.
func (r *Roster) Hold(resolution []byte, now time.Time) *ledger.Rejection {
	if slices.ContainsFunc(r.Orders(now), func(held []byte) bool { return bytes.Equal(held, resolution) }) {
		return nil
	}
	at := uint64(now.UnixMilli())
	snapshot := r.store.Snapshot()
	defer snapshot.Close()
	aside, rejection := rules.CheckSetAside(snapshot, r.store.LedgerID(), resolution, at)
	if rejection != nil {
		return rejection
	}
	o := &r.orders
	o.mu.Lock()
	defer o.mu.Unlock()
	o.held = slices.DeleteFunc(o.held, func(held order) bool { return at > held.UntilMs })
	switch {
	case slices.ContainsFunc(o.held, func(held order) bool { return proto.Equal(held.SetAside, aside) }):
	case len(o.held) == OrdersMax:
		return ledger.Reject(ledger.QuotaUsed, "the node holds %d orders; send this one when one of them has ended", OrdersMax)
	default:
		o.held = append(o.held, order{aside, resolution})
	}
	return nil
}

// Orders gives the resolutions of those that have not ended.
func (r *Roster) Orders(now time.Time) (resolutions [][]byte) {
	r.orders.mu.RLock()
	defer r.orders.mu.RUnlock()
	for _, held := range r.orders.held {
		if uint64(now.UnixMilli()) <= held.UntilMs {
			resolutions = append(resolutions, held.resolution)
		}
	}
	return resolutions
}

// AsideUntil gives the unix milliseconds until which a node is set aside; 0 if it is not.
func (r *Roster) AsideUntil(node string, now time.Time) (until uint64) {
	r.orders.mu.RLock()
	defer r.orders.mu.RUnlock()
	for _, held := range r.orders.held {
		if at := uint64(now.UnixMilli()); held.NodeId == node && held.FromMs <= at && at <= held.UntilMs {
			until = max(until, held.UntilMs)
		}
	}
	return until
}
