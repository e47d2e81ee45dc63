package cli

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/ledger"
)

// BuildOn says what an event builds on, instead of what the ledger says now.
// With it an event can be signed without reading, and only holds if nothing has
// happened since.
type BuildOn struct{ prev, offer, From string }

// Add adds --prev.
func (on *BuildOn) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&on.prev, "prev", "", "`event` id of the last event on the item that you know of; refused if something happened since")
}

// HasPrev reports whether --prev is given.
func (on BuildOn) HasPrev() bool { return on.prev != "" }

// AddOffer adds --offer.
func (on *BuildOn) AddOffer(cmd *cobra.Command) {
	cmd.Flags().StringVar(&on.offer, "offer", "", "`event` id of the sending that you answer; default: the open one")
}

// Target reads the flags, and the argument that names the item.
func (on BuildOn) Target(a *App, item string, prefer ...stock.State) (stock.Target, error) {
	t, err := a.Target(item, prefer...)
	return on.complete(a, t, err)
}

// TargetInLot is like Target, but calls App.TargetInLot.
func (on BuildOn) TargetInLot(a *App, item string, prefer ...stock.State) (stock.Target, error) {
	t, err := a.TargetInLot(item, prefer...)
	return on.complete(a, t, err)
}

// complete adds the flags to a target that was found.
func (on BuildOn) complete(a *App, t stock.Target, err error) (stock.Target, error) {
	if err == nil && on.prev != "" {
		t.Prev, err = ledger.ParseEventID(on.prev)
	}
	if err == nil && on.offer != "" {
		t.Offer, err = ledger.ParseEventID(on.offer)
	}
	if err == nil && on.From != "" {
		t.From, err = a.Party(on.From)
	}
	return t, err
}
